package apiserver

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"mainstay/cib/resolve"
	"mainstay/ops"
)

// listFailures returns the selected records, also without the passwords that were configured later.
func (s *Server) listFailures(r *http.Request, q ops.ListFailures) ([]ops.FailureRecord, error) {
	response, err := s.cluster.Do(r.Context(), UserOf(r), ops.ListFailures{})
	if err != nil {
		return nil, err
	}
	list, _ := response.([]ops.FailureRecord)
	if q.Transition != "" {
		if response, err = s.cluster.Do(r.Context(), UserOf(r), ops.ReadHistory{}); err != nil {
			return nil, err
		}
		history, _ := response.([]ops.Transition)
		at := slices.IndexFunc(history, func(t ops.Transition) bool { return t.Key == q.Transition })
		if at < 0 {
			return nil, ops.Problemf(ops.NotFound, "transition %s is not in the history", q.Transition)
		}
		list = selectFailuresOf(history[at], list)
	}
	out := []ops.FailureRecord{}
	if len(list) == 0 {
		return out, nil
	}
	config, secrets := resolve.AsWritten(s.cluster.CIB()), s.redactor(nil)
	resource, _, _ := strings.Cut(q.Resource, ":")
	for _, f := range list {
		selected := resource == "" || resource == f.Resource
		for part := config.Resource(f.Resource); part != nil && !selected; part = part.Parent {
			selected = part.ID == resource
		}
		if selected && (q.Node == "" || q.Node == f.Node) {
			out = append(out, f.MapText(secrets.Text))
		}
	}
	return out, nil
}

// failureSlack allows for the time that scheduling takes, and for the difference between two nodes' clocks.
const failureSlack = 30 * time.Second

// selectFailuresOf returns the record that is nearest in time for each failure that a transition names.
func selectFailuresOf(t ops.Transition, list []ops.FailureRecord) []ops.FailureRecord {
	chosen := map[int]bool{}
	choose := func(text string, from, to time.Time) {
		best, nearest := -1, failureSlack
		for i, f := range list {
			if distance := max(from.Sub(f.At), f.At.Sub(to)); distance < nearest && namesFailure(text, f) {
				best, nearest = i, distance
			}
		}
		chosen[best] = true
	}
	choose(t.Trigger, t.Started, t.Started)
	for _, text := range t.Failed {
		choose(text, t.Started, t.Ended)
	}
	var out []ops.FailureRecord
	for i, f := range list {
		if chosen[i] {
			out = append(out, f)
		}
	}
	return out
}

// namesFailure reports whether a text such as "db:1_start_0 on node2" has a record's operation and node.
func namesFailure(text string, f ops.FailureRecord) bool {
	words := strings.FieldsFunc(text, func(c rune) bool { return strings.ContainsRune(" ,;", c) })
	return slices.Contains(words, f.Node) && slices.ContainsFunc(words, func(word string) bool {
		resource, rest, _ := strings.Cut(word, ":")
		return resource+strings.TrimLeft(rest, "0123456789") == f.Key()
	})
}
