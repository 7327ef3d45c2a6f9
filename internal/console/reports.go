package console

import (
	"context"
	"crypto/rand"
	"net/http"
	"slices"

	"mainstay/internal/console/archive"
	"mainstay/ops"
)

// opened is a report that a user has opened.
type opened struct {
	*archive.Report
	id, user string
}

// reportsKept bounds the memory of opened reports: a new one pushes the oldest out.
const reportsKept = 3

func (s *server) makeReport(r *http.Request, u *user) (any, error) {
	now, err := u.view.fresh(r.Context(), u.caller)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), 5*askTime)
	defer cancel()
	return archive.Collect(ctx, u.client(), *now.Node, now.Now)
}

func (s *server) openReport(r *http.Request, u *user) (any, error) {
	var q ops.OpenReport
	if err := read(r, &q); err != nil {
		return nil, err
	}
	report, err := archive.Open(r.Context(), q.Archive)
	if err != nil {
		return nil, err
	}
	o := opened{report, rand.Text(), u.me.User}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reports = append(slices.Delete(s.reports, 0, max(0, len(s.reports)+1-reportsKept)), o)
	return o.shown(), nil
}

func (o opened) shown() ops.OpenedReport {
	return ops.OpenedReport{ID: o.id, Name: o.Name, Transitions: o.Transitions}
}

func (s *server) readReport(r *http.Request, u *user) (any, error) {
	o, err := s.report(r.PathValue("id"), u)
	if err != nil {
		return nil, err
	}
	return o.shown(), nil
}

func (s *server) report(id string, u *user) (opened, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, o := range s.reports {
		if o.id == id && o.user == u.me.User {
			return o, nil
		}
	}
	return opened{}, &ops.Problem{Kind: ops.NotFound, Msg: "this report is not open on this node", Remedy: "open the report file again"}
}
