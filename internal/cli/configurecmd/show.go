package configurecmd

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/pure/ownership"
	"mainstay/shell/crm"
)

type showOptions struct {
	format            string
	exact, intentOnly bool
}

func (o *showOptions) addFlags(c *cobra.Command) *cobra.Command {
	c.Flags().StringVarP(&o.format, "output", "o", "crm", "output format: crm, xml or json")
	c.Flags().BoolVar(&o.exact, "exact", false, "include the records of agents and of the cluster")
	c.Flags().BoolVar(&o.intentOnly, "intent-only", false, "also omit the operating state, such as standby and bans")
	c.MarkFlagsMutuallyExclusive("exact", "intent-only")
	return c
}

// export omits what does not belong in the output. Agents' records remain if one is named, and in
// XML, which is the input of simulations and of a return to Pacemaker.
func (o showOptions) export(root *cib.Elem, ids []string) (*cib.Elem, []ownership.Key) {
	switch {
	case o.exact:
		return root, nil
	case o.intentOnly:
		root, _ = ownership.Export(root, ownership.OperatingState)
		return cib.New("cib").With("validate-with", root.Get("validate-with")).
			Append(ownership.WithoutEmptySets(root.Child("configuration"))), nil
	}
	saved, omitted := ownership.Export(root, ownership.AgentRecord)
	if o.format == "xml" || slices.ContainsFunc(ids, func(id string) bool { return len(objects(saved, id)) == 0 }) {
		return ownership.Export(root, ownership.ClusterRecord)
	}
	return saved, omitted
}

func (a *app) configureShow() *cobra.Command {
	var o showOptions
	return o.addFlags(&cobra.Command{
		Use: "show [ID...]", Args: cobra.ArbitraryArgs, Short: "Print the configuration, or selected objects",
		Example: "  mainstay configure show\n  mainstay configure show p_mysql vip__public\n" +
			"  mainstay configure show -o xml > cib.xml",
		ValidArgsFunction: a.CompleteResources,
		RunE: func(c *cobra.Command, args []string) error {
			root, err := a.CIB(c.Context())
			if err != nil {
				return err
			}
			return a.show(root, args, o)
		},
	})
}

func (a *app) show(root *cib.Elem, ids []string, o showOptions) error {
	root, omitted := o.export(root, ids)
	err := a.printConfig(root, o.format, ids)
	omitted = slices.DeleteFunc(omitted, func(k ownership.Key) bool {
		return len(ids) > 0 && !slices.Contains(ids, k.Holder) && !slices.Contains(ids, k.Name)
	})
	if len(omitted) > 0 {
		a.Errorf("note: records of agents or of the cluster are omitted; --exact includes them\n")
	}
	return err
}

func (a *app) printConfig(root *cib.Elem, format string, ids []string) error {
	if format != "json" {
		text, err := showConfig(root, format, ids)
		a.Printf("%s", text)
		return err
	}
	if len(ids) == 0 {
		return a.PrintJSON(command.ConvertElement(root.Child("configuration")))
	}
	if err := checkObjects(root, ids); err != nil {
		return err
	}
	var list []command.Object
	for _, id := range ids {
		for _, e := range objects(root, id) {
			list = append(list, command.ConvertElement(e))
		}
	}
	return a.PrintJSON(list)
}

func checkObjects(root *cib.Elem, ids []string) error {
	for _, id := range ids {
		if len(objects(root, id)) == 0 {
			return face.Failf(face.NoSuch, "object %q not found in the configuration", id)
		}
	}
	return nil
}

// showConfig writes the configuration, or the objects with the given ids.
func showConfig(root *cib.Elem, format string, ids []string) (string, error) {
	if err := checkObjects(root, ids); err != nil {
		return "", err
	}
	switch {
	case format == "crm":
		text, _ := crm.FormatObjects(root, ids...)
		if len(ids) == 0 {
			text = crm.Format(root)
		}
		return text, nil
	case format != "xml":
		return "", face.Failf(face.Usage, "invalid output format %q: expected crm, xml or json", format)
	case len(ids) == 0:
		return root.String(), nil
	}
	var b strings.Builder
	for _, id := range ids {
		for _, e := range objects(root, id) {
			b.WriteString(e.String())
		}
	}
	return b.String(), nil
}

// objects finds the elements of the configuration with an id.
func objects(root *cib.Elem, id string) []*cib.Elem {
	var out []*cib.Elem
	root.Child("configuration").Walk(func(e *cib.Elem) bool {
		if e.ID() == id || e.Name() == "node" && e.Get("uname") == id {
			out = append(out, e)
		}
		return true
	})
	return out
}
