package ops

// Requests about reports for support, which the console answers.
type (
	// MakeReport asks for an archive of the cluster's configuration, state and history.
	MakeReport struct{}
	// OpenReport has the console read a report of any cluster.
	OpenReport struct {
		Archive []byte `json:"archive" doc:"tar, plain or compressed by gzip or bzip2, in base64"`
	}
	// ReadReport asks for the contents of a report that the same user opened.
	ReadReport struct {
		ID string `json:"-" path:"id" doc:"report"`
	}
)

// ReportFile is a report as a file.
type ReportFile struct {
	Name    string `json:"name"`
	Archive []byte `json:"archive" doc:"tar.gz in base64"`
}

// OpenedReport is a report that the console keeps in memory.
type OpenedReport struct {
	ID          string       `json:"id"`
	Name        string       `json:"name" doc:"name of the top-level directory in the archive"`
	Transitions []Transition `json:"transitions" doc:"transitions, newest first; the first entry is the state when the report was created, if the report includes it"`
}
