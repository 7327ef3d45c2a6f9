package apiserver

import (
	"net/http"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/internal/text/redact"
	"mainstay/ops"
	"mainstay/status"
)

// redactor knows the secrets of the current CIB and of a request, which may be nil.
func (s *Server) redactor(asked ops.Request) *redact.Redactor {
	r := new(redact.Redactor)
	r.Learn(s.cluster.CIB())
	switch q := asked.(type) {
	case ops.Edit:
		for _, e := range q.Edits {
			r.Learn(e.Elem)
		}
	case ops.JoinWitness:
		r.AddValue(q.Token)
	case ops.AddCluster:
		r.AddValue(q.Share)
	}
	return r
}

// redactResponse removes the secrets that a client must not see. It works on copies, because
// responses share memory with the daemon's state. The current CIB is redacted earlier, by
// visible, so that an XPath cannot test a secret's value.
func (s *Server) redactResponse(req *http.Request, response any) any {
	if log, ok := response.([]ops.Deed); ok { // older releases recorded some passwords
		return redactEach(s.redactor(nil), log, redactDeed)
	}
	if !grantOf(req).IsViewOnly() {
		return response
	}
	switch v := response.(type) {
	case []ops.Attribute:
		return redactEach(s.redactor(nil), v, redactAttribute)
	case *ops.Transition:
		r, t := s.redactor(nil), *v
		t.Input = r.Document(t.Input)
		if t.Graph != nil {
			g := *t.Graph
			g.Actions, g.Never = redactEach(r, g.Actions, redactAction), redactEach(r, g.Never, redactAction)
			t.Graph = &g
		}
		return &t
	case ops.StoredVersion:
		v.Config = s.redactor(nil).Document(v.Config)
		return v
	case []ops.Procedure: // a command's output can contain anything
		return redactEach(nil, v, func(_ *redact.Redactor, p ops.Procedure) ops.Procedure {
			p.Steps = redactEach(s.redactor(nil), p.Steps, func(r *redact.Redactor, step ops.ProcedureStep) ops.ProcedureStep {
				step.Output, step.Detail = "", r.Text(step.Detail)
				return step
			})
			p.Summary = s.redactor(nil).Text(p.Summary)
			return p
		})
	case ops.Findings:
		return redactFindings(s.redactor(nil), v)
	case *ops.Facts:
		return redactFacts(s.redactor(nil), v)
	case ops.LostCIB:
		r := s.redactor(nil)
		v.Config, v.Base = r.Document(v.Config), r.Document(v.Base)
		return v
	}
	return response
}

func redactState(r *redact.Redactor, state ops.State) *ops.State {
	state.Attributes = redactEach(r, state.Attributes, redactAttribute)
	state.Fencing = redactEach(r, state.Fencing, func(r *redact.Redactor, f ops.Fencing) ops.Fencing {
		f.Output = r.Text(f.Output)
		return f
	})
	state.Alarms = redactEach(r, state.Alarms, func(r *redact.Redactor, a ops.Alarm) ops.Alarm {
		a.Text = r.Text(a.Text)
		return a
	})
	return &state
}

// redactNodeAttributes is for the metrics, which the exporter serves without authentication.
func redactNodeAttributes(c status.Cluster) *status.Cluster {
	c.Nodes = redactEach(new(redact.Redactor), c.Nodes, func(r *redact.Redactor, n status.Node) status.Node {
		n.Attributes = redactEach(r, n.Attributes, func(r *redact.Redactor, a status.Attribute) status.Attribute {
			a.Value = redactPair(r, cib.Attr{Name: a.Name, Value: a.Value}).Value
			return a
		})
		return n
	})
	return &c
}

func redactDeed(r *redact.Redactor, d ops.Deed) ops.Deed {
	d.Did, d.Changed, d.Result = r.Command(d.Did), r.Text(d.Changed), r.Text(d.Result)
	return d
}

func redactAttribute(r *redact.Redactor, a ops.Attribute) ops.Attribute {
	a.Value = redactPair(r, cib.Attr{Name: a.Name, Value: a.Value}).Value
	return a
}

func redactAction(r *redact.Redactor, a *graph.Action) *graph.Action {
	out := *a
	out.Attrs = redactEach(r, a.Attrs, redactPair)
	return &out
}

func redactPair(r *redact.Redactor, a cib.Attr) cib.Attr {
	if a.Value = r.Value(a.Name, a.Value); redact.IsDigest(a.Name) {
		a.Value = redact.Mask
	}
	return a
}

// redactEach returns a redacted copy of a list. A nil list stays nil and an empty one empty.
func redactEach[T any](r *redact.Redactor, list []T, f func(*redact.Redactor, T) T) []T {
	out := list[:0:0]
	for _, item := range list {
		out = append(out, f(r, item))
	}
	return out
}
