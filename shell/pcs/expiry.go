package pcs

import (
	"slices"
	"strings"
	"time"

	"mainstay/cib"
)

// Clock is implemented by a Cluster that knows the time. Without it, no rule counts as expired.
type Clock interface{ CurrentTime() time.Time }

// The values of "in_effect" in JSON.
const (
	ruleUnknown  = "UNKNOWN"
	ruleInEffect = "IN_EFFECT"
	ruleExpired  = "EXPIRED"
	ruleNotYet   = "NOT_YET_IN_EFFECT"
)

// ruleStatus judges a rule by its date expression, as crm_rule does. The status of a rule
// with several date expressions, or with a recurring one, is unknown.
func (s *shell) ruleStatus(rule *cib.Elem) string {
	clock, ok := s.c.(Clock)
	var dates []*cib.Elem
	rule.Walk(func(e *cib.Elem) bool {
		if e.Name() == "date_expression" {
			dates = append(dates, e)
		}
		return true
	})
	if !ok || len(dates) != 1 || dates[0].Get("operation") == "date_spec" || s.opt.has("no-expire-check") || s.opt.has("no-check-expired") {
		return ruleUnknown
	}
	var next time.Time
	switch {
	case cib.EvalRule(cib.New("rule").Append(dates[0]), &cib.Facts{Now: clock.CurrentTime(), Next: &next}):
		return ruleInEffect
	case !next.IsZero():
		return ruleNotYet
	case hasAlternatives(rule): // another branch may still apply
		return ruleUnknown
	}
	return ruleExpired
}

func hasAlternatives(rule *cib.Elem) bool {
	return rule.Get("boolean-op") == "or" && len(rule.Kids()) > 1 || slices.ContainsFunc(rule.Kids(), hasAlternatives)
}

// hidden tells whether a listing omits a constraint or a set.
func (s *shell) hidden(e *cib.Elem) bool { return s.expired(e) && !s.opt.has("all") }

func (s *shell) expiredMark(e *cib.Elem) string {
	if s.expired(e) {
		return " (expired)"
	}
	return ""
}

// expired tells whether a constraint or a set has rules, and all of them have expired.
func (s *shell) expired(e *cib.Elem) bool {
	for rule := range e.Named("rule") {
		if s.ruleStatus(rule) != ruleExpired {
			return false
		}
	}
	return e.Child("rule") != nil
}

// ruleString returns a rule or an expression in the syntax that creates it.
func ruleString(e *cib.Elem) string {
	switch e.Name() {
	case "rule":
		var parts []string
		for _, k := range e.Kids() {
			if k.Name() == "rule" {
				parts = append(parts, "("+ruleString(k)+")")
			} else {
				parts = append(parts, ruleString(k))
			}
		}
		return strings.Join(parts, " "+orElse(e.Get("boolean-op"), "and")+" ")
	case "rsc_expression":
		return "resource " + e.Get("class") + ":" + e.Get("provider") + ":" + e.Get("type")
	case "op_expression":
		return strings.TrimSpace("op " + e.Get("name") + " " + joined(attrPairs(e, "interval")))
	case "date_expression":
		return dateString(e)
	}
	return exprWords(e)
}

func dateString(e *cib.Elem) string {
	compact := strings.NewReplacer(" +", "+", " -", "-", " Z", "Z", " ", "T") // a date must be one word
	start, end := compact.Replace(e.Get("start")), compact.Replace(e.Get("end"))
	switch op := e.Get("operation"); op {
	case "date_spec":
		return "date-spec " + allAttrs(e.Child("date_spec"))
	case "gt", "lt":
		return "date " + op + " " + start + end
	}
	if d := e.Child("duration"); d != nil && end == "" {
		end = "duration " + allAttrs(d)
	}
	if end == "" {
		return "date gt " + start
	}
	return strings.Join(strings.Fields("date in_range "+start+" to "+end), " ")
}
