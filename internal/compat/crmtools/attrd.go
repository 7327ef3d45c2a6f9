package crmtools

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"

	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/ops"
)

// attrdOptions is the command line of attrd_updater.
type attrdOptions struct {
	change      ops.SetAttribute
	command     string // short name of the last command that changes something; "": query
	delay, wait string
	pattern     *regexp.Regexp
	all         bool
}

func (o *attrdOptions) declare(f *flags) {
	f.StringVarP(&o.change.Name, "name", "n", "", "attribute")
	f.FuncP("pattern", "P", "select all attributes whose names match this regular expression", func(text string) (err error) {
		o.pattern, err = regexp.Compile(text)
		return err
	})
	for _, c := range [][4]string{
		{"update", "U", "=", "set the attribute to this value"},
		{"old-update", "v", "=", ""},
		{"update-both", "B", "=", "set the attribute to this value and change its dampening delay (-d)"},
		{"update-delay", "Y", "", "change the attribute's dampening delay (-d)"},
		{"delete", "D", "", "delete the attribute"},
		{"refresh", "R", "", "write all dampened values to the CIB now"},
	} {
		f.command(c, func(value string) { o.command, o.change.Value = c[1], value })
	}
	f.BoolP("query", "Q", false, "print the attribute's value (default)") // scripts also use it for "quiet" in updates
	f.StringVarP(&o.delay, "delay", "d", "", "dampening delay; without -B or -Y, applies only if the attribute has no delay yet")
	f.StringVarP(&o.change.Set, "set", "s", "", "ID of the attribute set")
	f.StringVarP(&o.change.Node, "node", "N", "", "target node (default: the local node)")
	f.BoolVarP(&o.all, "all", "A", false, "show the values on all nodes (with -Q)")
	f.BoolVarP(&o.change.Private, "private", "p", false, "create the attribute as private, so that it is never written to the CIB")
	f.StringP("lifetime", "l", "", "ignored")
	f.BoolP("quiet", "q", false, "ignored")
	f.StringP("section", "S", "", "")
	f.StringVarP(&o.wait, "wait", "W", "no", "local or cluster: wait until all nodes have the value")
	f.hide("old-update", "section", "quiet")
}

// complete validates the options and fills in the request.
func (o *attrdOptions) complete(f *flags) face.Code {
	switch {
	case o.change.Name == "" && o.pattern == nil && o.command != "R":
		return f.usage("Command requires --name argument")
	case o.pattern != nil && o.change.Name != "":
		return f.usage("--name and --pattern cannot be used together")
	case o.pattern != nil && (o.command == "" || o.command == "R"):
		return f.usage("Error: pattern can only be used with delete or update")
	case !slices.Contains([]string{"no", "local", "cluster"}, o.wait):
		return f.usage("--wait= must be one of 'no', 'local', 'cluster'")
	}
	if o.delay != "" && o.command != "" {
		if d, ok := f.parseLooseDuration(o.delay); ok {
			o.change.Delay = new(ops.InMillis(d))
		} else {
			f.env.WarnTolerated("ignoring the invalid duration %q", o.delay)
		}
	} else if o.command == "B" || o.command == "Y" {
		f.out.note("Warning: '%s' command given without required --delay", o.command)
	}
	o.change.Delete, o.change.DelayOnly, o.change.Sync = o.command == "D", o.command == "Y", o.wait != "no"
	o.change.KeepDelay = o.command != "B" && o.command != "Y"
	return face.OK
}

// attrdUpdater is attrd_updater: transient attributes with dampening.
func attrdUpdater(ctx context.Context, env *face.Env, args []string) face.Code {
	var o attrdOptions
	f := newFlags(env, "query and update transient node attributes")
	out := f.withOutput(args)
	o.declare(f)
	if code, done := f.parse(args); done {
		return code
	}
	if code := o.complete(f); code != face.OK {
		return code
	}
	var err error
	switch o.command {
	case "":
		err = o.query(ctx, out)
	case "R":
		if err = env.Client().Tell(ctx, ops.FlushAttributes{}); face.CodeOf(err) == face.NoSuch {
			out.note("Warning: the daemon is too old to write dampened values early")
			err = nil
		}
	default:
		err = o.update(ctx, env)
	}
	switch {
	case !errors.Is(err, client.ErrNoDaemon):
		return out.finish(err)
	case o.command == "":
		out.note("%s: Could not connect to attrd: Connection refused", env.Name)
	default:
		value := o.change.Value
		if slices.Contains([]string{"D", "Y", "R"}, o.command) {
			value = "(null)"
		}
		out.note("%s: Could not update %s=%s: Connection refused (111)", env.Name, cmp.Or(o.change.Name, "(null)"), value)
	}
	return out.finish(face.Silent(face.Disconnected))
}

func (o *attrdOptions) update(ctx context.Context, env *face.Env) (err error) {
	change := o.change
	if change.Node, err = targetNode(ctx, env, change.Node); err != nil {
		return err
	}
	var known []ops.Attribute
	if o.pattern != nil || change.DelayOnly {
		if known, err = env.Client().Attributes(ctx, "", change.Name); err != nil {
			return err
		}
	}
	for _, name := range o.names(known) {
		if change.Name = name; isDiscarded(ctx, env, change) {
			continue
		}
		if change.DelayOnly { // an older daemon sets the value too
			i := slices.IndexFunc(known, func(a ops.Attribute) bool { return a.Node == change.Node && a.Name == name })
			if change.Delete = i < 0; i >= 0 {
				change.Value = known[i].Value
			}
		}
		if err := sendAttribute(ctx, env, change); err != nil {
			return err
		}
	}
	return nil
}

// names lists the attributes to change. A pattern also matches those that only other nodes have.
func (o *attrdOptions) names(known []ops.Attribute) []string {
	if o.pattern == nil {
		return []string{o.change.Name}
	}
	var names []string
	for _, a := range known {
		if o.pattern.MatchString(a.Name) && !slices.Contains(names, a.Name) {
			names = append(names, a.Name)
		}
	}
	return names
}

// query prints an empty value for a node that lacks an attribute which the cluster knows.
func (o *attrdOptions) query(ctx context.Context, out *reply) error {
	env, name := out.env, o.change.Name
	list, err := client.Do[[]ops.Attribute](ctx, env.Client(), ops.ReadAttributes{Name: name, Deleted: true})
	if err != nil {
		return err
	}
	if len(list) == 0 {
		out.note("%s: Could not query value of %s: attribute does not exist", env.Name, name)
		return face.Silent(face.BadConfig)
	}
	if !o.all {
		node, err := targetNode(ctx, env, o.change.Node)
		if err != nil {
			return err
		}
		list = slices.DeleteFunc(list, func(a ops.Attribute) bool { return !strings.EqualFold(a.Node, node) })
		if len(list) == 0 {
			list = []ops.Attribute{{Node: node, Name: name}}
		}
	}
	for _, a := range list {
		out.printf("name=\"%s\" host=\"%s\" value=\"%s\"\n", a.Name, a.Node, a.Value)
		out.add(element("attribute", "name", a.Name, "value", a.Value, "host", a.Node))
	}
	return nil
}
