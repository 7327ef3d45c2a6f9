package change

import (
	"fmt"

	"mainstay/cib"
	"mainstay/internal/api/failure"
	"mainstay/internal/pure/errlimit"
	"mainstay/internal/text/words"
	"mainstay/internal/workflow"
)

// ReviewOptions control Review.
type ReviewOptions struct {
	Force bool // accept errors, unless the text could not be parsed
	Quiet bool // omit warnings
}

// Review reports the problems of a change, and fails if one is an error. Messages refer to
// the text of the change by name.
func (ch *Change) Review(name string, o ReviewOptions, report func(workflow.Event)) error {
	errs := 0
	var limit errlimit.Counter
	for _, p := range ch.Problems {
		if p.Severity == cib.Error {
			errs++
			if !limit.Admit(p.Severity.String(), &p.Msg, &p.Remedy) {
				continue
			}
		} else if o.Quiet {
			continue
		}
		where := name
		if p.Line > 0 {
			where = fmt.Sprintf("%s:%d", name, p.Line)
		}
		report(workflow.Event{Level: workflow.Diagnostic, Subject: where, Text: p.Severity.String() + ": " + p.Msg, Remedy: p.Remedy})
	}
	if ch.Broken || errs > 0 && !o.Force {
		return failure.Newf(failure.Invalid, "%s: %s; nothing was changed", name, words.Plural(errs, "error"))
	}
	for _, note := range ch.Notes {
		if !o.Quiet {
			report(workflow.Event{Level: workflow.Diagnostic, Subject: name, Text: "note: " + note})
		}
	}
	return nil
}
