package rehearse

// DefaultAlike is the default of Options.Alike: how many resources that differ only in name
// are simulated per fault.
const DefaultAlike = 3
