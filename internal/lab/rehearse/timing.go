package rehearse

import (
	"slices"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/lab/sim"
)

// operationLimit is the timeout of operations that set none (default-action-timeout).
const operationLimit = 20 * time.Second

// timings gives every resource its times: what the history says, else habits. An
// assumed time is at most half of the operation's timeout: an assumption must not
// be what fails.
func (s *Subject) timings(root *cib.Elem) {
	measured := insight.Recorded(root)
	s.Models = map[string]sim.Model{}
	told, assumed := 0, 0
	for _, v := range s.Services {
		took := agent.Usual(v.Agent.Type)
		if slices.Contains(s.contained, v.ID) {
			c := agent.Usual("podman")
			took["start"], took["stop"] = took["start"]+c["start"], took["stop"]+c["stop"]
		}
		for op, d := range took { //order: each operation by itself
			took[op] = min(d, s.limit(v.ID, op)/2)
		}
		known := false
		for op, d := range measured[v.ID] { //order: each operation by itself
			took[op], known = d, true
		}
		if known {
			told++
		} else {
			assumed++
		}
		s.Models[v.ID] = sim.Model{Took: took}
	}
	switch {
	case told == 0:
		s.assume("operations take the typical time for their agents; use a CIB with operation history (cibadmin --query) for measured times")
	case assumed > 0:
		s.assume("operation times come from the history of %s; typical times are used for %d without history and for operations that never ran", number(told, "resource"), assumed)
	default:
		s.assume("operation times come from the history; typical times are used for operations that never ran")
	}
}

// limit is the timeout of an operation.
func (s *Subject) limit(id, op string) time.Duration {
	least := operationLimit
	for _, e := range operations(s.CIB, id) {
		if d, err := cib.ParseDuration(e.Get("timeout")); e.Get("name") == op && err == nil && d > 0 {
			least = min(least, d)
		}
	}
	return least
}

// failing lists the services of which a status section has recorded a failure.
func (s *Subject) failing(root *cib.Elem) []string {
	var out []string
	root.Child("status").Walk(func(e *cib.Elem) bool {
		id := base(e.ID())
		failed := e.Name() == "lrm_resource" && slices.ContainsFunc(e.Kids(), func(op *cib.Elem) bool { return strings.HasSuffix(op.ID(), "_last_failure_0") })
		if failed && !slices.Contains(out, id) && slices.ContainsFunc(s.Services, func(v Service) bool { return v.ID == id }) {
			out = append(out, id)
		}
		return true
	})
	slices.Sort(out)
	return out
}
