package resourcecmd

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/intent"
	"mainstay/internal/plan"
	"mainstay/internal/text/redact"
	"mainstay/shell/crm"
	"mainstay/status"
)

// description is what "resource show" prints about a resource.
type description struct {
	ID          string              `json:"id"`
	Kind        string              `json:"kind"`
	Agent       string              `json:"agent,omitempty"`
	Parent      string              `json:"parent,omitempty"`
	State       string              `json:"state"`
	Nodes       []string            `json:"nodes"`
	Parameters  map[string]string   `json:"parameters"`
	Meta        map[string]string   `json:"meta"`
	HasRules    bool                `json:"has_rules"`
	Operations  []map[string]string `json:"operations"`
	Constraints []string            `json:"constraints"`
	Members     []description       `json:"members"`
}

func (a *app) showCommand() *cobra.Command {
	var secrets bool
	c := &cobra.Command{
		Use: "show [RESOURCE...]", Short: "Show the state, settings and constraints of resources",
		Args: cobra.ArbitraryArgs, ValidArgsFunction: a.CompleteResources,
		Example: "  mainstay resource show vip",
		RunE:    func(c *cobra.Command, args []string) error { return a.show(c.Context(), args, secrets) },
	}
	c.Flags().BoolVar(&secrets, "show-secrets", false, "do not mask passwords")
	return a.JSONFlag(c)
}

func (a *app) show(ctx context.Context, ids []string, secrets bool) error {
	root, err := a.CIB(ctx)
	if err != nil {
		return err
	}
	state, err := a.ClusterStatus(ctx)
	if err != nil {
		return err
	}
	if !secrets {
		root = new(redact.Redactor).Document(root)
	}
	d := describer{root, resolve.New(root, a.Now()), state}
	if len(ids) == 0 {
		ids = slices.DeleteFunc(intent.Resources(root), func(id string) bool {
			r := d.config.Resource(id)
			return r == nil || r.Parent != nil
		})
	}
	var list []description
	for _, id := range ids {
		r := d.config.Resource(id)
		if r == nil {
			return &intent.NotFound{Kind: "resource", Name: id, Near: cib.Nearest(id, intent.Resources(root))}
		}
		list = append(list, d.describe(r))
	}
	if a.JSON {
		return a.PrintJSON(list)
	}
	for _, r := range list {
		a.printDescription(r, "")
	}
	return nil
}

type describer struct {
	root   *cib.Elem
	config *resolve.Config
	state  *status.Cluster
}

func (d describer) describe(r *resolve.Resource) description {
	e := r.Elem()
	out := description{ID: r.ID, Kind: e.Name(), State: d.describeState(r.ID), HasRules: r.HasRules(),
		Nodes: append([]string{}, d.state.Active(r.ID, "")...), Constraints: d.listConstraints(r),
		Parameters: map[string]string{}, Meta: map[string]string{},
		Operations: []map[string]string{}, Members: []description{}}
	maps.Copy(out.Parameters, r.Params(nil))
	maps.Copy(out.Meta, d.config.OwnMeta(e))
	if e.Get("type") != "" {
		out.Agent = agent.Name{Class: e.Get("class"), Provider: e.Get("provider"), Type: e.Get("type")}.String()
	}
	if r.Parent != nil {
		out.Parent = r.Parent.ID
	}
	for op := range resolve.Deref(e.Child("operations"), cib.Finder(d.root.Child("configuration"))).Named("op") {
		options := map[string]string{}
		maps.Copy(options, d.config.InstanceAttributes(op))
		maps.Copy(options, d.config.OwnMeta(op))
		for _, attribute := range op.Without("id").Attrs() {
			options[attribute.Name] = attribute.Value
		}
		out.Operations = append(out.Operations, options)
	}
	for _, child := range e.Kids() {
		if member := d.config.Resource(child.ID()); member != nil && member.Parent == r {
			out.Members = append(out.Members, d.describe(member))
		}
	}
	return out
}

// describeState lists the different states of a resource's primitives and instances.
func (d describer) describeState(id string) string {
	var states []string
	d.state.Within(id, func(r *status.Resource) {
		words := []string{string(r.Role)}
		for _, p := range r.Places {
			words = append(words, "on", p.Node)
		}
		if r.Failed {
			words = append(words, "(failed)")
		}
		if !r.Managed && !r.Hidden {
			words = append(words, "(unmanaged)")
		}
		if text := strings.Join(words, " "); r.Kind == status.Primitive && !slices.Contains(states, text) {
			states = append(states, text)
		}
	})
	return cmp.Or(strings.Join(states, ", "), "Unknown")
}

// listConstraints returns the crm text of the constraints that reach a resource, also through a tag or pattern.
func (d describer) listConstraints(r *resolve.Resource) []string {
	list, locations := []string{}, r.Locations()
	for _, c := range d.root.Path("configuration", "constraints").Kids() {
		applies := slices.ContainsFunc(locations, func(l resolve.Location) bool { return l.Constraint == c })
		c.Walk(func(e *cib.Elem) bool {
			for _, name := range []string{"rsc", "with-rsc", "first", "then", "id"} {
				applies = applies || e.Get(name) != "" && slices.Contains(d.config.Expand(e.Get(name)), r.ID)
			}
			return !applies
		})
		if applies {
			text, _ := crm.FormatObjects(d.root, c.ID())
			list = append(list, strings.Join(strings.Fields(strings.ReplaceAll(text, "\\\n", "")), " "))
		}
	}
	return list
}

func (a *app) printDescription(r description, indent string) {
	a.Printf("%s%s (%s): %s\n", indent, r.ID, cmp.Or(r.Agent, r.Kind), r.State)
	field := func(label, text string) {
		if text != "" {
			a.Printf("%s  %-11s %s\n", indent, label+":", text)
		}
	}
	if indent == "" {
		field("member of", r.Parent)
	}
	field("parameters", formatPairs(r.Parameters))
	field("meta", formatPairs(r.Meta))
	if r.HasRules {
		field("rules", "values can differ by node or time; see \"mainstay configure show\"")
	}
	for _, op := range r.Operations {
		options := maps.Clone(op)
		delete(options, "name")
		field("operation", op["name"]+" "+formatPairs(options))
	}
	for _, text := range r.Constraints {
		field("constraint", text)
	}
	for _, member := range r.Members {
		a.printDescription(member, indent+"  ")
	}
}

func formatPairs(values map[string]string) string {
	var words []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		words = append(words, name+"="+plan.Line([]string{values[name]}))
	}
	return strings.Join(words, " ")
}
