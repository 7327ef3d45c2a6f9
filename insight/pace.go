package insight

import (
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/ops"
)

// Took is how long the operations of something take, by task.
type Took map[string]time.Duration

// Recorded is the longest successful run of each operation of each resource that a status
// section has recorded.
func Recorded(root *cib.Elem) map[string]Took {
	out := map[string]Took{}
	root.Child("status").Walk(func(e *cib.Elem) bool {
		if e.Name() != "lrm_resource" {
			return true
		}
		for op := range e.Named("lrm_rsc_op") {
			n, err := strconv.ParseInt(op.Get("exec-time"), 10, 64)
			rc := op.Get("rc-code")
			if err != nil || n <= 0 || rc != strconv.Itoa(int(agent.OK)) && rc != strconv.Itoa(int(agent.RunningPromoted)) {
				continue
			}
			id, task := plainID(e.ID()), op.Get("operation")
			if out[id] == nil {
				out[id] = Took{}
			}
			out[id][task] = max(out[id][task], time.Duration(n)*time.Millisecond)
		}
		return true
	})
	return out
}

// plainID is the id of an instance without its number.
func plainID(id string) string {
	name, _, _ := strings.Cut(id, ":")
	return name
}

// Pace is how long things take in a cluster.
type Pace struct {
	// Detection is how long it takes until the others know that a node is lost.
	Detection time.Duration
	// Fencing is how long a node's fencing takes; 0 if none was recorded.
	Fencing  time.Duration
	recorded map[string]Took
	replicas []ops.Replica // see WithReplicas
}

// usualFencing is how long a fence device takes where no fencing was recorded.
const usualFencing = 2 * time.Second

// PaceOf reads the times that a document has recorded.
func PaceOf(root *cib.Elem) *Pace {
	return &Pace{Detection: time.Second, recorded: Recorded(root)}
}

// Learn takes over how long fencing took: the longest time that worked. It is recorded in
// whole seconds, so what took less counts as half of one.
func (p *Pace) Learn(list []ops.Fencing) *Pace {
	for _, f := range list {
		if f.Done && f.OK && f.Action != "on" && !f.Started.IsZero() {
			p.Fencing = max(p.Fencing, f.Ended.Sub(f.Started), time.Second/2)
		}
	}
	return p
}

// of is how long a task of a resource takes, and whether that was recorded.
func (p *Pace) of(rsc, agentType, task string) (time.Duration, bool) {
	if took, ok := p.recorded[plainID(rsc)][task]; ok {
		return took, true
	}
	return agent.Usual(agentType)[task], false
}

// fencing is how long a node's fencing takes, and whether that was recorded.
func (p *Pace) fencing() (time.Duration, bool) {
	if p.Fencing > 0 {
		return p.Fencing, true
	}
	return usualFencing, false
}
