package crm

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
)

// IsStatement tells whether a line begins a statement, not a command of the level.
func IsStatement(line string) bool {
	word, rest := CutWord(line)
	_, isCommand := commands()[word]
	return !isCommand && kinds[word] != "" && (word != "property" || strings.TrimSpace(rest) != "")
}

// Define takes statements in as if each had been entered by itself, but that one may
// name what a later one defines: what is wrong is told and left out, the others hold.
func (s *Session) Define(text string) Reply {
	sts, problems := Parse(text)
	taken := s.taken(sts)
	problems = append(problems, taken...)
	sts = sound(sts, taken)
	notes := ""
	for len(sts) > 0 {
		root, found := judged(s.mergeNodes(sts), s.work, Update)
		if !cib.HasErrors(found) {
			s.work = root
			notes = s.redirectConstraints(sts)
			problems = append(problems, found...)
			break
		}
		found = slices.DeleteFunc(found, func(p cib.Problem) bool { return p.Severity != cib.Error })
		problems = append(problems, found...)
		left := sound(sts, found)
		if len(left) == len(sts) { // which statement is to blame is not known
			break
		}
		sts = left
	}
	slices.SortStableFunc(problems, func(a, b cib.Problem) int { return a.Line - b.Line })
	return Reply{Text: notes, Problems: problems}
}

// sound leaves out the statements that problems are about.
func sound(sts []Statement, problems []cib.Problem) []Statement {
	wrong := make(map[int]bool)
	for _, p := range problems {
		wrong[p.Line] = true
	}
	return slices.DeleteFunc(slices.Clone(sts), func(st Statement) bool { return wrong[st.Line] })
}

// taken tells of statements that define what is there already: on the command line
// that is a mistake, as in crmsh; in a file it is a change. Options and the attributes of
// nodes are added to what is there, and the fencing topology may only grow.
func (s *Session) taken(sts []Statement) []cib.Problem {
	there := make(map[string]*cib.Elem)
	for _, e := range Objects(s.work) {
		there[space(kindOfElem(e))+nameOf(e)] = e
	}
	var out []cib.Problem
	for _, st := range sts {
		if st.Kind == "fencing_topology" && s.dropsLevels(sts) {
			out = append(out, cib.Problem{Line: st.Line, Severity: cib.Error,
				Msg:    "fencing_topology: a topology already exists, and this one would delete levels of it",
				Remedy: `change it with "edit fencing_topology" or "load update FILE"`})
		}
		if slices.Contains([]string{"node", "property", "rsc_defaults", "op_defaults", "fencing_topology", "monitor", "delete"}, st.Kind) || st.ID == "" {
			continue
		}
		if old := there[space(st.Kind)+st.ID]; old != nil {
			out = append(out, cib.Problem{Line: st.Line, ID: st.ID, Severity: cib.Error, Msg: fmt.Sprintf("%s %s: a %s with that ID already exists", st.Kind, st.ID, kindOfElem(old)),
				Remedy: fmt.Sprintf("choose a different ID, or change the existing object with \"edit %s\", \"set %s.NAME VALUE\" or \"load update FILE\"", st.ID, st.ID)})
		}
	}
	return out
}

// Erasure tells what a text that defines nothing would take away in place of a
// configuration, nil if there is nothing to lose or the text has something to say. Such
// texts come from a full disk, a failed command before a pipe, an emptied editor.
func Erasure(before, after *cib.Elem) *cib.Problem {
	if defines(after) || !defines(before) {
		return nil
	}
	resources := 0
	before.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		if e.Name() == "primitive" {
			resources++
		}
		return true
	})
	loss := fmt.Sprintf("%d resources", resources)
	switch resources {
	case 0:
		loss = "the entire configuration"
	case 1:
		loss = "1 resource"
	}
	return &cib.Problem{Severity: cib.Error, Msg: "the input defines no objects; loading it would delete " + loss,
		Remedy: "check the input, or use --force to load it anyway"}
}

// defines tells whether a configuration says more than the cluster itself writes.
func defines(root *cib.Elem) bool {
	for _, section := range root.Child("configuration").Kids() {
		switch section.Name() {
		case "nodes", cib.CommentName:
			continue
		}
		for _, e := range section.Kids() {
			if e.Name() == cib.CommentName {
				continue
			}
			ours := func(k *cib.Elem) bool { return k.Name() == "nvpair" && slices.Contains(own, k.Get("name")) }
			if section.Name() != "crm_config" || slices.ContainsFunc(e.Kids(), func(k *cib.Elem) bool { return !ours(k) }) {
				return true
			}
		}
	}
	return false
}
