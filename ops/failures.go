package ops

import (
	"fmt"
	"time"
)

// ListFailures asks for the evidence of failed operations, newest first.
type ListFailures struct {
	Resource   string `json:"-" query:"resource" doc:"only failures of this resource, or of its members and instances"`
	Node       string `json:"-" query:"node" doc:"only failures on this node"`
	Transition string `json:"-" query:"transition" doc:"key of a transition: only its failures, and its cause"`
}

// FailureRecord is what a node recorded when an operation failed, with known secrets redacted.
type FailureRecord struct {
	At         time.Time `json:"at" doc:"end of the operation, by the clock of its node"`
	Node       string    `json:"node"`
	Resource   string    `json:"resource" doc:"without an instance number"`
	Operation  string    `json:"operation"`
	IntervalMS int64     `json:"interval_ms"`
	Result     string    `json:"result"`
	Unit       string    `json:"unit,omitempty" doc:"name of the systemd unit"`
	UnitResult []string  `json:"unit_result,omitempty" doc:"systemd's result, and the commands that failed"`
	Journal    []string  `json:"journal,omitempty" doc:"last journal lines of the unit"`
	Output     []string  `json:"output,omitempty" doc:"last output of the agent"`
	Processes  []string  `json:"processes,omitempty" doc:"process tree at the timeout, and what each process waited for"`
	Pressure   []string  `json:"pressure,omitempty" doc:"CPU, memory and I/O pressure of the host at the timeout"`
	Missing    []string  `json:"missing,omitempty" doc:"what could not be recorded, and why"`
	Pending    bool      `json:"pending,omitempty" doc:"the node has not yet sent the journal"`
}

// Key returns the operation key, as in the CIB.
func (f FailureRecord) Key() string {
	return fmt.Sprintf("%s_%s_%d", f.Resource, f.Operation, f.IntervalMS)
}

// MapText returns a copy in which a function has replaced each line of free text.
func (f FailureRecord) MapText(replace func(string) string) FailureRecord {
	f.Result = replace(f.Result)
	for _, section := range []*[]string{&f.UnitResult, &f.Journal, &f.Output, &f.Processes, &f.Pressure, &f.Missing} {
		var lines []string
		for _, line := range *section {
			lines = append(lines, replace(line))
		}
		*section = lines
	}
	return f
}
