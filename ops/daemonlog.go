package ops

import "time"

type (
	// ReadDaemonLog asks for the end of the node daemon's log file.
	ReadDaemonLog struct {
		Level string `json:"-" query:"level" doc:"lowest level: debug, info, warn or error; default: debug"`
		Match string `json:"-" query:"match" doc:"only entries that contain this text, ignoring case"`
		Limit int    `json:"-" query:"limit" doc:"maximum number of entries; default: 200, at most 1000"`
	}
	// ReadNodeLog asks the console for the daemon log of any cluster node.
	ReadNodeLog struct {
		Node  string `json:"-" path:"name"`
		Level string `json:"-" query:"level" doc:"lowest level: debug, info, warn or error; default: debug"`
		Match string `json:"-" query:"match" doc:"only entries that contain this text, ignoring case"`
		Limit int    `json:"-" query:"limit" doc:"maximum number of entries; default: 200, at most 1000"`
	}
)

// LogEntry is one line of a node daemon's log, with known secrets redacted.
type LogEntry struct {
	At      time.Time `json:"at"`
	Level   string    `json:"level" doc:"DEBUG, INFO, WARN or ERROR"`
	Message string    `json:"message"`
	Details string    `json:"details" doc:"the other attributes, as key=value"`
}
