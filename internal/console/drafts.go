package console

import (
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/internal/plan"
	"mainstay/internal/pure/ownership"
	"mainstay/ops"
	"mainstay/shell/crm"
)

// draft is an edited configuration, with the one that editing started from and the current one.
// Only the differences between the first two are the user's changes.
type draft struct {
	base, edited, current *cib.Elem
}

// withConfiguration replaces the configuration section of a CIB.
func withConfiguration(root *cib.Elem, xml string) (*cib.Elem, error) {
	conf, err := cib.Parse([]byte(xml))
	if err != nil {
		return nil, ops.Problemf(ops.Invalid, "cannot parse the configuration: %v", err)
	}
	if conf.Name() != "configuration" {
		return nil, ops.Problemf(ops.Invalid, "invalid base: expected a configuration element")
	}
	return root.Put(conf), nil
}

// readDraft parses the text of a request against its base. If the text has a syntax error, the
// draft has no edited configuration.
func (s *server) readDraft(root *cib.Elem, q ops.Translate) (d draft, problems []ops.TextProblem, err error) {
	d = draft{base: root, current: root}
	if q.Base != "" {
		if d.base, err = withConfiguration(root, q.Base); err != nil {
			return d, nil, err
		}
	}
	if q.Text == "" {
		d.edited = d.base
		return d, nil, nil
	}
	t := s.cfg.Translate(d.base, ops.Translate{Text: q.Text, To: "xml", Replace: q.Replace, Base: q.Base})
	if t.Text == "" {
		return d, t.Problems, nil
	}
	if d.edited, err = withConfiguration(root, t.Text); err != nil {
		return d, nil, err
	}
	lines := strings.Split(q.Text, "\n")
	for _, a := range plan.InvalidAddresses(d.base, d.edited) {
		a.Line = 1 + slices.IndexFunc(lines, func(l string) bool { return strings.Contains(l, a.Value) })
		t.Problems = append(t.Problems, a.TextProblem)
	}
	return d, t.Problems, nil
}

func (d draft) isOutdated() bool {
	return !d.base.Child("configuration").Equal(d.current.Child("configuration"))
}

// merge applies the user's changes to the current configuration. Where both changed the same
// thing, the two results differ, and conflict shows how, as a diff of crm statements.
func (d draft) merge() (userWins, clusterWins *cib.Elem, conflict string) {
	if !d.isOutdated() {
		return d.edited, d.edited, ""
	}
	clusterWins, one := cib.MergeChanges(d.base, d.edited, d.current)
	userWins, other := cib.MergeChanges(d.base, d.current, d.edited)
	if len(one)+len(other) == 0 {
		return clusterWins, clusterWins, ""
	}
	cluster, user := statements(clusterWins), statements(userWins)
	lines := slices.Concat(onlyIn(cluster, user, "-"), onlyIn(user, cluster, "+"))
	if len(lines) == 0 { // crm syntax does not show the difference
		lines = append(one, other...)
	}
	return userWins, clusterWins, strings.Join(lines, "\n")
}

// statements returns a configuration in crm syntax, with each object on one line.
func statements(root *cib.Elem) []string {
	return strings.Split(strings.NewReplacer("\\\n", "", "\t", "").Replace(crm.Format(root)), "\n")
}

func onlyIn(list, other []string, prefix string) (out []string) {
	for _, line := range list {
		if !slices.Contains(other, line) {
			out = append(out, prefix+line)
		}
	}
	return out
}

// format returns the text for the editor.
func format(root *cib.Elem, language string) string {
	root, _ = ownership.Export(root, ownership.AgentRecord)
	if language == "xml" {
		return root.Child("configuration").String()
	}
	return crm.Format(root)
}

// translate answers POST /v1/text.
func (s *server) translate(root *cib.Elem, q ops.Translate) (ops.Translated, error) {
	d, problems, err := s.readDraft(root, q)
	out := ops.Translated{Problems: problems}
	if err != nil || d.edited == nil {
		return out, err
	}
	userWins, clusterWins, conflict := d.merge()
	switch q.Merge {
	case "":
		out.Text, out.Conflict = format(d.edited, q.To), conflict
	case "text":
		out.Text = format(userWins, q.To)
	case "cluster":
		out.Text = format(clusterWins, q.To)
	default:
		return out, ops.Problemf(ops.Invalid, "invalid merge %q: expected text or cluster", q.Merge)
	}
	if q.Merge != "" || q.Text == "" && q.Base == "" {
		out.Base = root.Child("configuration").String()
	}
	return out, nil
}

// mergeDraft returns the current CIB with the changes that a whole configuration makes to its base.
func (s *server) mergeDraft(root *cib.Elem, text, base string) (merged *cib.Elem, outdated bool, err error) {
	d, problems, err := s.readDraft(root, ops.Translate{Text: text, Base: base, Replace: true})
	if err != nil {
		return nil, false, err
	}
	if i := slices.IndexFunc(problems, func(p ops.TextProblem) bool { return p.Severity == "error" }); i >= 0 {
		return nil, false, &ops.Problem{Kind: ops.Invalid, Msg: problems[i].Text, Remedy: problems[i].Remedy, Line: problems[i].Line}
	}
	if d.edited == nil {
		return nil, false, ops.Problemf(ops.Invalid, "cannot parse the configuration")
	}
	_, merged, conflict := d.merge()
	if conflict != "" {
		return nil, false, &ops.Problem{Kind: ops.Stale, Msg: "your changes conflict with changes made since you started editing",
			Remedy: "choose which version to keep, then preview again", Details: strings.Split(conflict, "\n")}
	}
	return merged, d.isOutdated(), nil
}

// rebasePlan makes a request for a plan keep the changes that others made since its base.
func (s *server) rebasePlan(root *cib.Elem, q ops.MakePlan) (ops.MakePlan, error) {
	if q.Base == "" {
		return q, nil
	}
	if q.Text == "" || !q.Replace {
		return q, ops.Problemf(ops.Invalid, "base requires text and replace")
	}
	merged, outdated, err := s.mergeDraft(root, q.Text, q.Base)
	if err == nil && outdated {
		language := "crm"
		if strings.HasPrefix(strings.TrimSpace(q.Text), "<") {
			language = "xml"
		}
		q.Text = format(merged, language)
	}
	return q, err
}
