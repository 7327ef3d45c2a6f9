package engine

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/agent"
	"mainstay/engine/internal/remotes"
	"mainstay/lrm"
	"mainstay/replica"
)

// lrmIn feeds this node's executor. The journal is written before any operation begins.
func (e *Engine) lrmIn(in lrm.Input) {
	if e.cfg.Shared != nil {
		about, what := e.lrm.Doing(in)
		e.cfg.Shared.meet("lrm, "+about, what, in)
	}
	effects := e.lrm.Step(e.now.Mono, in)
	e.syncJournal()
	for _, x := range effects {
		switch x := x.(type) {
		case lrm.Run:
			e.apply(e.remotes.OperationBegins(x.Call))
			e.runAgent(x)
		case lrm.Kill:
			e.killAgent(x)
		default:
			e.executed(e.name, x)
			switch x := x.(type) {
			case lrm.Record:
				e.apply(e.remotes.OperationRecorded(x))
			case lrm.Erase:
				if len(x.Ops) == 0 {
					e.apply(remotes.RemoveIfDeleted(e.facts(), x.Rsc))
				}
			}
		}
	}
}

// executed adds a result of this node's executor, or of a remote one, to the batch.
func (e *Engine) executed(node string, x lrm.Effect) {
	switch x := x.(type) {
	case lrm.Record:
		e.record(node, x)
	case lrm.Erase:
		e.batch.Erasures = append(e.batch.Erasures,
			replica.Erasure{Node: node, Rsc: x.Rsc, Ops: x.Ops, KeepState: x.KeepState})
	case lrm.Answer:
		if x.Status == agent.Cancelled { // the DC must see the cause first
			e.flushBatch()
		}
		e.reportNotifyFailure(node, x)
		e.batch.Completes = append(e.batch.Completes, x.Key)
	default:
		panic(fmt.Sprintf("engine: unknown effect %T", x))
	}
}

func (e *Engine) record(node string, x lrm.Record) {
	r := replica.Record{Node: node, Rsc: x.Rsc, Op: string(x.Elem.AppendXML(nil, false))}
	for _, a := range x.Resource.Attrs() {
		if a.Name != "id" {
			r.Attrs = append(r.Attrs, a)
		}
	}
	if strings.HasSuffix(x.Elem.ID(), "_last_failure_0") {
		r.Last = x.Elem.ID()
	}
	if slices.ContainsFunc(e.batch.Erasures, func(old replica.Erasure) bool { return len(old.Ops) == 0 || slices.Contains(old.Ops, x.Elem.ID()) }) {
		e.flushBatch() // within an update, erasures follow records
	}
	e.batch.Records = append(e.batch.Records, r)
	if !x.Pending && r.Last == "" {
		e.operated(node, x)
	}
}

// flushBatch multicasts the collected results and attribute changes, and reports whether there were any.
func (e *Engine) flushBatch() bool {
	b := &e.batch
	if len(b.Records)+len(b.Erasures)+len(b.Attributes)+len(b.Completes) == 0 {
		return false
	}
	u := *b
	e.batch = replica.Update{}
	e.submit(u)
	return true
}

// submit multicasts an update that no client waits for.
func (e *Engine) submit(u replica.Update) {
	u.Wall = e.wall()
	e.replicaIn(replica.Submit{Update: u})
}
