package host

// Evidence is the state of the machine when a command failed, as lines of text. It is not redacted.
type Evidence struct {
	Unit       string
	UnitResult []string
	Journal    []string
	Processes  []string
	Pressure   []string
	Missing    []string // what could not be read, and why

	// Complete, if not nil, returns the evidence with what systemd and journald supply later. It can
	// take seconds, which is why the command's result does not wait for it.
	Complete func() Evidence `json:"-"`
}
