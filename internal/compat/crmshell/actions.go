package crmshell

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/internal/plan/change"
	"mainstay/shell/crm"
)

// resolveResources returns the CIB and the resources that names stand for. It fails if one
// of several is unknown, so that a misspelt list changes nothing. A single name is left to
// the tool, which also knows the implicit resources of bundles.
func (s *Shell) resolveResources(ctx context.Context, names []string) (*cib.Elem, []string, error) {
	root, err := s.CIB(ctx)
	if err != nil {
		return nil, nil, err
	}
	var ids []string
	tags := resolve.ReadTags(root.Child("configuration"))
	for _, name := range names {
		members := tags.Expand(name)
		if len(members) == 0 {
			return nil, nil, &intent.NotFound{Kind: "resource", Name: name}
		}
		ids = append(ids, members...)
	}
	for _, id := range ids {
		if _, err := intent.NeedResource(root, id); err != nil && len(ids) > 1 {
			return nil, nil, err
		}
	}
	return root, ids, nil
}

// forEachResource runs a command of crm_resource for one resource after the other.
func forEachResource(command string) action {
	return func(s *Shell, ctx context.Context, args crm.Arguments) error {
		_, ids, err := s.resolveResources(ctx, args["RESOURCE"])
		for i := 0; err == nil && i < len(ids); i++ {
			err = s.runTool(ctx, "crm_resource", command, "--resource", ids[i])
		}
		return err
	}
}

// settingMeta sets a meta-attribute of resources in one change, so that the scheduler
// orders their actions together.
func settingMeta(name, value string) action {
	return func(s *Shell, ctx context.Context, args crm.Arguments) error {
		root, ids, err := s.resolveResources(ctx, args["RESOURCE"])
		if err != nil {
			return err
		}
		if len(ids) == 1 {
			return s.runTool(ctx, "crm_resource", "--meta", "--resource", ids[0], "--set-parameter", name, "--parameter-value", value)
		}
		edits, err := change.SetMeta(root, ids, name, value)
		if err != nil {
			return err
		}
		return s.Carry(ctx, root, edits)
	}
}

func (s *Shell) resourceMaintenance(ctx context.Context, args crm.Arguments) error {
	on, err := cib.ParseBool(cmp.Or(args.Get("BOOLEAN"), "on"))
	if err != nil {
		return face.Failf(face.Usage, "usage: maintenance RESOURCE [on|off]")
	}
	return settingMeta("maintenance", strconv.FormatBool(on))(s, ctx, args)
}

// settingNodeMode switches standby or maintenance of nodes. The attribute can exist both
// permanently and until reboot; the other one is removed afterwards, or it would outlast
// or override the one that was asked for.
func settingNodeMode(name, value string) action {
	return func(s *Shell, ctx context.Context, args crm.Arguments) error {
		root, err := s.CIB(ctx)
		if err != nil {
			return err
		}
		nodes, err := s.ChooseNodes(ctx, root, args["NODE"], args.Has("--all"))
		if err != nil {
			return err
		}
		permanent := cmp.Or(args.Get("off"), value)
		if args.Has("reboot") {
			permanent = ""
		}
		edits, err := change.SetNodeAttribute(root, nodes, name, permanent)
		if err != nil {
			return err
		}
		if args.Has("reboot") {
			if err := s.changeTransient(ctx, nodes, name, "--update="+value); err != nil {
				return err
			}
			return s.Carry(ctx, root, edits)
		}
		if err := s.Carry(ctx, root, edits); err != nil {
			return err
		}
		return s.changeTransient(ctx, slices.DeleteFunc(nodes, func(node string) bool {
			_, has := intent.GetTransient(root, intent.Node(root, node), name)
			return !has
		}), name, "--delete")
	}
}

func (s *Shell) changeTransient(ctx context.Context, nodes []string, name, command string) error {
	for _, node := range nodes {
		if err := s.runTool(ctx, "crm_attribute", "--quiet", "--type=status", "--node", node, "--name", name, command); err != nil {
			return err
		}
	}
	return nil
}

// showNode prints the line that "crm_node --list" has for one node.
func (s *Shell) showNode(ctx context.Context, args crm.Arguments) error {
	var list strings.Builder
	env := *s.Env
	env.Name, env.Stdout = "crm_node", &list
	if code := s.Program.Tool(env.Name)(ctx, &env, []string{"--list"}); code != face.OK {
		return face.Silent(code)
	}
	for line := range strings.Lines(list.String()) {
		if fields := strings.Fields(line); len(fields) > 1 && fields[1] == args.Get("NODE") {
			s.Printf("%s", line)
			return nil
		}
	}
	return &intent.NotFound{Kind: "node", Name: args.Get("NODE")}
}

// statusWords maps the words of "status" to options of crm_mon.
var statusWords = map[string]string{"bynode": "-n", "inactive": "-r", "ops": "-o", "timing": "-t", "failcounts": "-f", "verbose": "-V",
	"quiet": "-Q", "html": "--output-as=html", "xml": "--output-as=xml", "simple": "-s", "tickets": "-c", "noheaders": "-D",
	"detail": "-R", "brief": "-b", "full": "-n -r -o -f -t -c -A"}

// showStatus runs crm_mon. Its own options, and their values, are passed on.
func (s *Shell) showStatus(ctx context.Context, args crm.Arguments) error {
	argv, words := []string{"crm_mon", "-1"}, args["OPTION"]
	if len(words) == 0 {
		words = []string{"inactive"}
	}
	for i, w := range words {
		switch {
		case statusWords[w] != "":
			argv = append(argv, strings.Fields(statusWords[w])...)
		case strings.HasPrefix(w, "-") || i > 0 && strings.HasPrefix(words[i-1], "-"):
			argv = append(argv, w)
		default:
			return face.Failf(face.Usage, "status: unexpected argument %q\n  remedy: use %s", w, strings.Join(s.fitting(ctx, "OPTION"), ", "))
		}
	}
	return s.runTool(ctx, argv...)
}

func (s *Shell) verify(ctx context.Context, args crm.Arguments) error {
	if err := s.runTool(ctx, "crm_verify", "-L", "-VV"); err != nil || !args.Has("scores") {
		return err
	}
	return s.runTool(ctx, "crm_simulate", "-sL")
}

// newShadow creates a shadow copy. It always has the status, as "withstatus" asks.
func (s *Shell) newShadow(ctx context.Context, args crm.Arguments) error {
	argv := []string{"crm_shadow", "--batch", "--create", args.Get("NAME")}
	if args.Has("empty") {
		argv[2] = "--create-empty"
	}
	if s.force || args.Has("force") || args.Has("--force") {
		argv = append(argv, "--force")
	}
	if err := s.runTool(ctx, argv...); err != nil {
		return err
	}
	return s.use(args["NAME"]) // the lines that follow are meant for the copy, not for the cluster
}

func (s *Shell) commitShadow(ctx context.Context, args crm.Arguments) error {
	name := cmp.Or(args.Get("NAME"), s.Getenv("CIB_shadow"))
	if name == "" {
		return face.Failf(face.Usage, "commit: no shadow CIB is in use\n  remedy: specify the name of a shadow CIB")
	}
	return s.runTool(ctx, "crm_shadow", "--batch", "--force", "--commit", name)
}

func (s *Shell) listAgents(ctx context.Context, args crm.Arguments) error {
	return s.runTool(ctx, "crm_resource", "--list-agents", strings.Trim(args.Get("CLASS")+":"+args.Get("PROVIDER"), ":"))
}

// setFailCount changes recorded fail counts. They are kept per operation, so, as in crmsh,
// a value other than 0 needs exactly one that matches.
func (s *Shell) setFailCount(ctx context.Context, args crm.Arguments) error {
	count, err := cib.ParseScore(args.Get("VALUE"))
	if err != nil || count < 0 {
		return face.Failf(face.Usage, "failcount: invalid value %q: expected a non-negative number", args.Get("VALUE"))
	}
	prefix, suffix := "fail-count-"+args.Get("RESOURCE")+"#", ""
	if args.Has("OPERATION") {
		prefix += args.Get("OPERATION") + "_"
	}
	if args.Has("INTERVAL") {
		interval, err := cib.ParseDuration(args.Get("INTERVAL"))
		if err != nil {
			return face.Failf(face.Usage, "failcount: %v", err)
		}
		suffix = "_" + strconv.FormatInt(interval.Milliseconds(), 10)
	}
	root, err := s.CIB(ctx)
	if err != nil {
		return err
	}
	if _, err := intent.NeedResource(root, args.Get("RESOURCE")); err != nil {
		return err
	}
	node, err := intent.NeedNode(root, args.Get("NODE"))
	if err != nil {
		return err
	}
	var matches []intent.Pair
	if attributes, ok := intent.OfTransient(root, node); ok {
		matches = slices.DeleteFunc(attributes.All(), func(p intent.Pair) bool {
			return !strings.HasPrefix(p.Name, prefix) || !strings.HasSuffix(p.Name, suffix)
		})
	}
	if count != 0 && len(matches) != 1 {
		return face.Failf(face.Error, "failcount: %d recorded fail counts match, but exactly one is required\n"+
			"  remedy: specify the operation and interval of a failure on this node", len(matches))
	}
	for i := 0; err == nil && i < len(matches); i++ {
		err = s.changeTransient(ctx, args["NODE"], matches[i].Name, "--update="+cib.FormatScore(count))
	}
	return err
}
