// Package resources creates, changes and deletes resources for users who write no configuration text.
// The results are ordinary CIB elements, so members of every version understand them.
package resources

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/intent"
	"mainstay/internal/api/failure"
)

// Definition describes a new primitive.
type Definition struct {
	ID       string
	Agent    agent.Name
	Metadata *agent.Metadata // nil if the agent provides none
	Settings
	Group             string // that it ends, and that is created if necessary
	Clone, Promotable bool
}

// Top returns the ID of the primitive's clone, or its own.
func (d Definition) Top() string {
	if d.Clone || d.Promotable {
		return d.ID + "-clone"
	}
	return d.ID
}

// NeedsCloneLimit reports whether d would run DRBD on more than two nodes without saying so.
func (d Definition) NeedsCloneLimit(root *cib.Elem) bool {
	isLimit := func(a cib.Attr) bool { return a.Name == string(option.CloneMax) }
	return d.Promotable && d.Agent.String() == "ocf:linbit:drbd" && len(intent.Nodes(root)) > 2 &&
		!slices.ContainsFunc(d.Meta, isLimit)
}

// Create returns root with a new resource.
func Create(root *cib.Elem, d Definition) (*cib.Elem, error) {
	ids := collectIDs(root)
	if err := ids.claim(d.ID); err != nil {
		return nil, err
	}
	if d.Promotable && d.Metadata != nil && d.Metadata.Action("promote") == nil {
		return nil, failure.Newf(failure.Invalid, "agent %s cannot promote", d.Agent).WithRemedy("use --clone")
	}
	e := cib.New("primitive").With("id", d.ID).With("class", d.Agent.Class)
	if d.Agent.Provider != "" {
		e = e.With("provider", d.Agent.Provider)
	}
	e = ids.addPairs(e.With("type", d.Agent.Type), intent.Params, d.Params)
	e, err := ids.setOperations(ids.addOperations(e, recommendOperations(d)), d.Operations)
	if err != nil {
		return nil, err
	}
	if d.Top() != d.ID {
		if err := ids.claim(d.Top()); err != nil {
			return nil, err
		}
		e = cib.New("clone").With("id", d.Top()).Append(e)
	}
	e = ids.addPairs(e, intent.Meta, d.listMeta())
	if d.Group == "" {
		return appendTo(root, "resources", e), nil
	}
	if group := intent.Resource(root, d.Group); group != nil && group.Elem.Name() == "group" {
		return group.Set(group.Elem.Append(e)), nil
	}
	if err := ids.claim(d.Group); err != nil {
		return nil, err
	}
	return appendTo(root, "resources", cib.New("group").With("id", d.Group).Append(e)), nil
}

// listMeta adds what a clone needs: agents that take notifications use them to set up replication.
func (d Definition) listMeta() []cib.Attr {
	var implied []cib.Attr
	if d.Promotable {
		implied = append(implied, cib.Attr{Name: "promotable", Value: "true"})
	}
	if d.Top() != d.ID && d.Metadata != nil && d.Metadata.Action("notify") != nil {
		implied = append(implied, cib.Attr{Name: "notify", Value: "true"})
	}
	return override(implied, d.Meta)
}

// CreateForNodes is Create for a fence agent with parameters of the form NODE:NAME. Each node that they
// name gets a device of its own, which runs on the other nodes. It also returns the devices' IDs.
func CreateForNodes(root *cib.Elem, d Definition) (_ *cib.Elem, created []string, err error) {
	if d.Agent.Class != "stonith" || d.Group != "" || d.Top() != d.ID {
		return nil, nil, failure.Newf(failure.Usage,
			"NODE:PARAMETER=VALUE is only for fence devices that are not in a group or clone")
	}
	var shared []cib.Attr
	own := map[string][]cib.Attr{}
	for _, p := range d.Params {
		node, name, ok := strings.Cut(p.Name, ":")
		switch {
		case !ok && p.Name == "pcmk_host_list":
			return nil, nil, failure.Newf(failure.Usage, "a shared pcmk_host_list would fence the wrong nodes").
				WithRemedy("omit it; each device fences the node that its parameters name")
		case !ok:
			shared = append(shared, p)
		case !slices.Contains(intent.Nodes(root), node):
			return nil, nil, &intent.NotFound{Kind: "node", Name: node, Near: cib.Nearest(node, intent.Nodes(root))}
		default:
			own[node] = append(own[node], cib.Attr{Name: name, Value: p.Value})
		}
	}
	for _, node := range slices.DeleteFunc(intent.Nodes(root), func(n string) bool { return own[n] == nil }) {
		if i := slices.IndexFunc(created, func(id string) bool {
			return slices.Equal(own[strings.TrimPrefix(id, d.ID+"-")], own[node])
		}); i >= 0 {
			return nil, nil, failure.Newf(failure.Invalid, "%s has the same parameters as %s", node, created[i]).
				WithRemedy("correct them, or the wrong node may be fenced")
		}
		device := d
		device.ID = d.ID + "-" + node
		device.Params = override(override(shared, []cib.Attr{{Name: "pcmk_host_list", Value: node}}), own[node])
		if root, err = Create(root, device); err != nil {
			return nil, nil, err
		}
		ban := cib.New("rsc_location").With("id", collectIDs(root).generate(device.ID+"-elsewhere")).
			With("rsc", device.ID).With("node", node).With("score", "-INFINITY")
		root, created = appendTo(root, "constraints", ban), append(created, device.ID)
	}
	return root, created, nil
}

func appendTo(root *cib.Elem, section string, e *cib.Elem) *cib.Elem {
	conf := root.Child("configuration")
	return root.Put(conf.Put(cmp.Or(conf.Child(section), cib.New(section)).Append(e)))
}

// idSet maps the IDs of a configuration to the kinds of their elements.
type idSet map[string]string

func collectIDs(root *cib.Elem) idSet {
	ids := idSet{}
	root.Child("configuration").Walk(func(e *cib.Elem) bool {
		ids[e.ID()] = cmp.Or(ids[e.ID()], e.Name())
		return true
	})
	return ids
}

// claim reserves an ID that the user chose.
func (ids idSet) claim(id string) error {
	if id == "" || sanitizeID(id) != id || strings.HasPrefix(id, intent.ErrandID) {
		return failure.Newf(failure.Usage, "invalid name %q", id).
			WithRemedy("use letters, digits, _, - and ., begin with a letter, and not with %q", intent.ErrandID)
	}
	if kind := ids[id]; kind != "" {
		return failure.Newf(failure.Exists, "%s %q already exists", kind, id).
			WithRemedy("choose another name, or change the resource with \"mainstay resource set\"")
	}
	ids[id] = "resource"
	return nil
}

// generate reserves an unused ID that resembles a text.
func (ids idSet) generate(text string) string {
	id := sanitizeID(text)
	for n := 1; ids[id] != ""; n++ {
		id = sanitizeID(text) + "-" + strconv.Itoa(n)
	}
	ids[id] = "element"
	return id
}

func sanitizeID(text string) string {
	return regexp.MustCompile(`^[^A-Za-z_]|[^\w.-]`).ReplaceAllString(text, "_")
}

func (ids idSet) addPairs(e *cib.Elem, kind intent.Kind, pairs []cib.Attr) *cib.Elem {
	set := cib.New(string(kind)).With("id", ids.generate(e.ID()+"-"+string(kind)))
	for _, p := range pairs {
		if p.Value != "" {
			set = set.Append(cib.New("nvpair").With("id", ids.generate(set.ID()+"-"+p.Name)).
				With("name", p.Name).With("value", p.Value))
		}
	}
	if len(set.Kids()) == 0 {
		return e
	}
	return e.Append(set)
}
