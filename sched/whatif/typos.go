package whatif

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/editdist"
)

// similar returns the one candidate that word is probably a misspelling of, or "". It is stricter
// than cib.Nearest because its result goes into a command: node4 is not a misspelt node1.
func similar(word string, candidates []string) string {
	letters := func(s string) string {
		return strings.Map(func(r rune) rune {
			if r >= '0' && r <= '9' {
				return -1
			}
			return r
		}, s)
	}
	word = strings.ToLower(word)
	best, bestDistance, tie := "", min(len(word)/2+1, 3), false
	for _, c := range candidates {
		lower := strings.ToLower(c)
		if c == best || lower != word && letters(lower) == letters(word) {
			continue
		}
		switch d := editdist.Distance(word, lower, bestDistance+1); {
		case d < bestDistance:
			best, bestDistance, tie = c, d, false
		case d == bestDistance:
			tie = true
		}
	}
	if tie {
		return ""
	}
	return best
}

// typos finds names in the location constraints of a resource that match nothing in the cluster.
func (q *question) typos(of relation) []Obstacle {
	var out []Obstacle
	for _, l := range q.config().Resource(of.id).Locations() {
		if l.Rule == nil {
			out = append(out, q.unknownNode(l.Constraint, l.Constraint, "node")...)
			continue
		}
		l.Rule.Walk(func(e *cib.Elem) bool {
			switch op := e.Get("operation"); {
			case e.Get("score-attribute") != "":
				out = append(out, q.unknownAttribute(l.Constraint, e, "score-attribute")...)
			case e.Name() != "expression" || strings.Contains(e.Get("attribute")+e.Get("value"), "%") || cmp.Or(e.Get("value-source"), "literal") != "literal":
			case e.Get("attribute") == "#uname" && (op == "eq" || op == "ne"):
				out = append(out, q.unknownNode(l.Constraint, e, "value")...)
			case !strings.HasPrefix(e.Get("attribute"), "#"):
				out = append(out, slices.Concat(q.unknownAttribute(l.Constraint, e, "attribute"), q.unknownValue(l.Constraint, e))...)
			}
			return true
		})
	}
	return out
}

// correction proposes to change one XML attribute of element e in constraint c.
func correction(text string, c, e *cib.Elem, field, meant string) []Obstacle {
	o := Obstacle{Text: text, Source: c.ID(), First: "correct or delete the constraint", Harm: Repair, state: true, typo: true,
		remove: func(root *cib.Elem) *cib.Elem { return root }}
	if meant == "" {
		return []Obstacle{o}
	}
	o.First, o.Command = "if you meant "+meant, cibadminCommand("modify", e, cib.Attr{Name: field, Value: meant})
	o.remove = func(root *cib.Elem) *cib.Elem {
		return rewrite(root, func(x *cib.Elem) *cib.Elem {
			if x.Name() == e.Name() && x.ID() == e.ID() {
				return x.With(field, meant)
			}
			return x
		})
	}
	return []Obstacle{o}
}

func (q *question) unknownNode(c, e *cib.Elem, field string) []Obstacle {
	name := e.Get(field)
	host := func(s string) string { h, _, _ := strings.Cut(s, "."); return strings.ToLower(h) }
	var names, sameHost []string
	for _, n := range q.base.Status.Nodes {
		if strings.EqualFold(n.Name, name) {
			return nil
		}
		if names = append(names, n.Name); host(n.Name) == host(name) {
			sameHost = append(sameHost, n.Name)
		}
	}
	meant := similar(name, names)
	if len(sameHost) == 1 {
		meant = sameHost[0]
	}
	return correction(fmt.Sprintf("location constraint %s names node %q, which is not in the cluster", c.ID(), name), c, e, field, meant)
}

// attributeValues maps the nodes that have an attribute to its value.
func (q *question) attributeValues(name string) map[string]string {
	values := map[string]string{}
	for _, n := range q.base.Status.Nodes {
		for _, a := range n.Attributes {
			if a.Name == name {
				values[n.Name] = a.Value
			}
		}
	}
	return values
}

// unusedAttributes lists the attributes of a node, or of all, that no rule refers to.
func (q *question) unusedAttributes(node string) []string {
	used := attributesOf(q.in.CIB.Child("configuration"))
	var out []string
	for _, n := range q.base.Status.Nodes {
		for _, a := range n.Attributes {
			if (node == "" || n.Name == node) && !slices.Contains(used, a.Name) {
				out = append(out, a.Name)
			}
		}
	}
	return out
}

func (q *question) unknownAttribute(c, e *cib.Elem, field string) []Obstacle {
	name := e.Get(field)
	if values := q.attributeValues(name); len(values) > 0 {
		return q.misspeltOnNodes(c, name, values)
	}
	known, pinged := []string{"#uname"}, q.pingAttributes()
	if pinged[name] != "" {
		return nil
	}
	for _, n := range q.base.Status.Nodes {
		for _, a := range n.Attributes {
			known = append(known, a.Name)
		}
	}
	text := fmt.Sprintf("location constraint %s tests the attribute %q, which no node has", c.ID(), name)
	meant := similar(name, known)
	for _, other := range q.unusedAttributes("") {
		if pinged[other] != "" && (meant == other || meant == "" && strings.Contains(name, "ping")) {
			return correction(text+"; "+pinged[other]+" sets "+other, c, e, field, other)
		}
	}
	if meant == "" { // a rule may test an attribute that is set only at times
		return nil
	}
	return correction(text, c, e, field, meant)
}

// misspeltOnNodes finds nodes that have a similar attribute instead of the one that a rule tests.
func (q *question) misspeltOnNodes(c *cib.Elem, name string, values map[string]string) []Obstacle {
	var out []Obstacle
	for _, n := range q.base.Status.Nodes {
		if _, has := values[n.Name]; has {
			continue
		}
		wrong := similar(name, q.unusedAttributes(n.Name))
		if wrong == "" || len(q.attributeValues(wrong)) > len(values) {
			continue
		}
		value := q.attributeValues(wrong)[n.Name]
		out = append(out, Obstacle{Text: fmt.Sprintf("%s has the attribute %q, but location constraint %s tests %q", n.Name, wrong, c.ID(), name),
			Source: pairIn(q.nodeElem(n.Name), wrong).ID(), First: "if you meant " + name, Command: "mainstay node attribute " + n.Name + " " + quote(name+"="+value),
			Harm: Repair, state: true, typo: true, remove: func(root *cib.Elem) *cib.Elem { return withAttribute(root, n.Name, name, value) }})
	}
	return out
}

func (q *question) unknownValue(c, e *cib.Elem) []Obstacle {
	name, want := e.Get("attribute"), e.Get("value")
	if op := e.Get("operation"); op != "eq" && op != "ne" {
		return nil
	}
	var known []string
	for _, n := range q.base.Status.Nodes {
		// Agents change transient attributes, so a value that none has now is no sign of a mistake.
		if nv := pairIn(q.nodeElem(n.Name), name); nv != nil {
			known = append(known, nv.Get("value"))
		}
		if strings.EqualFold(q.attributeValues(name)[n.Name], want) {
			return nil
		}
	}
	meant := similar(want, known)
	if meant == "" || len(want) < 4 {
		return nil
	}
	return correction(fmt.Sprintf("location constraint %s compares %s with %q, a value that no node has", c.ID(), name, want), c, e, "value", meant)
}

// ignoredSettings finds meta-attributes that have no effect because they are misspelt, or are
// set as parameters or cluster options.
func (q *question) ignoredSettings(r *resolve.Resource) []Obstacle {
	conf := q.in.CIB.Child("configuration")
	own := func(name, value string) string {
		return "mainstay crm resource meta " + r.ID + " set " + name + " " + quote(value)
	}
	shared := func(name, value string) string { return "mainstay crm configure rsc_defaults " + quote(name+"="+value) }
	var out []Obstacle
	for _, place := range []struct {
		owner       *cib.Elem
		set, phrase string
		command     func(name, value string) string
	}{
		{r.Elem(), "meta_attributes", "the meta-attribute %s of " + r.ID + " has no effect because its name is unknown", own},
		{r.Elem(), "instance_attributes", "%s has no effect because it is a parameter of " + r.ID + " instead of a meta-attribute", own},
		{conf.Child("rsc_defaults"), "meta_attributes", "%s in rsc_defaults has no effect because its name is unknown", shared},
		{conf.Child("crm_config"), "cluster_property_set", "%s has no effect because it is a cluster option instead of a resource default", shared},
	} {
		for set := range place.owner.Named(place.set) {
			for nv := range set.Named("nvpair") {
				name, value := nv.Get("name"), nv.Get("value")
				meant := intendedMeta(name, place.set == "meta_attributes")
				if meant == "" || r.Meta()[meant] == value || place.owner != r.Elem() && pairIn(conf.Child("rsc_defaults"), meant) != nil {
					continue
				}
				out = append(out, Obstacle{Text: fmt.Sprintf(place.phrase, name), Source: nv.ID(), First: "if you meant the meta-attribute " + meant, Command: place.command(meant, value)})
			}
		}
	}
	return out
}

// intendedMeta returns the meta-attribute that a misspelt or misplaced name stands for, or "".
func intendedMeta(name string, amongMeta bool) string {
	_, known := option.Resource.Find(name)
	_, clusterOption := option.Cluster.Find(name)
	switch dashed := strings.ReplaceAll(name, "_", "-"); {
	case amongMeta && dashed != name && slices.Contains(cib.MetaOptionNames(), dashed):
		return dashed
	case amongMeta && !known && len(name) > 5:
		return similar(dashed, cib.MetaOptionNames())
	case !amongMeta && known && !clusterOption && strings.Contains(name, "-"): // agents have parameters such as "priority"
		return name
	}
	return ""
}

// pairIn returns the first nvpair with a name in the attribute sets of an element, or in a set.
func pairIn(owner *cib.Elem, name string) *cib.Elem {
	for _, k := range owner.Kids() {
		if k.Name() == "nvpair" && k.Get("name") == name {
			return k
		}
		if k.Name() == "utilization" {
			continue
		}
		for nv := range k.Named("nvpair") {
			if nv.Get("name") == name {
				return nv
			}
		}
	}
	return nil
}

// nodeElem returns the configuration of a node, or nil.
func (q *question) nodeElem(name string) *cib.Elem {
	for n := range q.in.CIB.Path("configuration", "nodes").Named("node") {
		if n.Get("uname") == name {
			return n
		}
	}
	return nil
}
