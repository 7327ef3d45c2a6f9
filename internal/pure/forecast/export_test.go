package forecast

// CompletesRecovery is exported for the external tests.
var CompletesRecovery = completesRecovery
