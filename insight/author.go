package insight

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/ops"
)

// author says which recorded change last wrote a configuration element: when, by whom and with
// which command. It is empty if the audit log does not show that.
func (x *explainer) author(id string) string {
	own, enclosing := labels(x.in.CIB.Child("configuration"), id)
	if own == nil {
		return ""
	}
	doubt := ""
	for _, d := range x.live.Deeds {
		if d.Result != "ok" || d.At.After(x.in.Now) && x.live.Past {
			continue
		}
		switch wrote, may := effectOn(d, own, enclosing); {
		case wrote:
			return fmt.Sprintf("; last set at %s by %s on %s: %s%s", x.clock(d.At.Unix()), d.User, d.Node, cmp.Or(d.Did, d.Changed), doubt)
		case slices.Contains(strings.Split(d.Changed, "; "), "delete "+own[0]):
			return "" // the daemon has created it again, which the log does not show
		case may && doubt == "":
			doubt = fmt.Sprintf(" (a later change by %s at %s may also have set it)", d.User, x.clock(d.At.Unix()))
		}
	}
	return ""
}

// effectOn reports whether a change wrote one of the elements own, or may have: the log does not
// list what is inside an element that was replaced, and it shortens long entries.
func effectOn(d ops.Deed, own, enclosing []string) (wrote, may bool) {
	may = strings.HasSuffix(d.Changed, "…")
	for item := range strings.SplitSeq(d.Changed, "; ") {
		verb, rest, _ := strings.Cut(item, " ")
		object, inside, itemized := strings.Cut(rest, ": ")
		switch {
		case verb != "create" && verb != "modify" && verb != "replace":
		case slices.Contains(own, object), slices.ContainsFunc(strings.Split(inside, ", "), func(s string) bool { return slices.Contains(own, s) }):
			return true, false
		case !slices.Contains(enclosing, object):
		case verb == "create" && strings.Contains(object, " "): // not a section, which is merged
			return true, false
		case !itemized:
			may = true
		}
	}
	return false, may
}

// labels returns how the audit log names the element with an id and its descendants, and how it
// names the elements that enclose it.
func labels(e *cib.Elem, id string) (own, enclosing []string) {
	label := func(e *cib.Elem) string { return strings.TrimSpace(e.Name() + " " + e.ID()) }
	if id != "" && e.ID() == id && !strings.HasSuffix(e.Name(), "_ref") {
		e.Walk(func(k *cib.Elem) bool {
			if k.ID() != "" {
				own = append(own, label(k))
			}
			return true
		})
		return own, []string{"cib"}
	}
	for _, k := range e.Kids() {
		if own, enclosing = labels(k, id); own != nil {
			return own, append(enclosing, label(e))
		}
	}
	return nil, nil
}

// settingID returns the id of the nvpair that gives a resource a meta-attribute, or "".
func (x *explainer) settingID(id string, spec option.Spec) string {
	for r := resolve.New(x.in.CIB, x.in.Now).Resource(id); r != nil; r = r.Parent {
		s, _ := r.Setting(spec)
		for nv := range s.Set.Named("nvpair") {
			if nv.Get("name") == s.Name {
				return nv.ID()
			}
		}
	}
	return ""
}
