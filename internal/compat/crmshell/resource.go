package crmshell

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/shell/crm"
	"mainstay/status"
)

// resolveResources returns the CIB and the resources that names, tags and patterns stand for.
// It fails if one of several is unknown, so that a misspelt list changes nothing. A single
// name is left to the tool, which also knows the implicit resources of bundles.
func (s *Shell) resolveResources(ctx context.Context, names []string) (*cib.Elem, []string, error) {
	root, err := s.CIB(ctx)
	if err != nil {
		return nil, nil, err
	}
	var ids []string
	tags := resolve.ReadTags(root.Child("configuration"))
	for _, name := range names {
		members := tags.Expand(name)
		if strings.ContainsAny(name, "*?[") {
			members = slices.DeleteFunc(intent.Resources(root), func(id string) bool { return !crm.MatchGlob(name, id) })
		}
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

func (s *Shell) locateResources(ctx context.Context, args crm.Arguments) error {
	_, ids, err := s.resolveResources(ctx, args["RESOURCE"])
	for i := 0; err == nil && i < len(ids); i++ {
		err = s.runTool(ctx, "crm_resource", "--locate", "--resource", ids[i])
	}
	return err
}

// restartResources restarts one resource after the other. As in crmsh, one that is not
// running is started.
func (s *Shell) restartResources(ctx context.Context, args crm.Arguments) error {
	root, ids, err := s.resolveResources(ctx, args["RESOURCE"])
	var inactive []string
	for i := 0; err == nil && i < len(ids); i++ {
		if intent.Resource(root, ids[i]) != nil && len(s.ActiveOn(root, ids[i])) == 0 {
			inactive = append(inactive, ids[i])
		} else {
			err = s.runTool(ctx, "crm_resource", "--restart", "--resource", ids[i])
		}
	}
	if err != nil || len(inactive) == 0 {
		return err
	}
	s.infof("not running, and therefore only started: %s", strings.Join(inactive, " "))
	return settingMeta("target-role", "Started")(s, ctx, crm.Arguments{"RESOURCE": inactive})
}

// settingMeta sets a meta-attribute of resources in one change, so that the scheduler
// orders their actions together.
func settingMeta(name, value string) action {
	return func(s *Shell, ctx context.Context, args crm.Arguments) error {
		root, ids, err := s.resolveResources(ctx, args["RESOURCE"])
		if err != nil {
			return err
		}
		if intent.Resource(root, ids[0]) == nil {
			return s.runTool(ctx, "crm_resource", "--meta", "--resource", ids[0], "--set-parameter", name, "--parameter-value", value)
		}
		answers := map[string]bool{} // a retry after a concurrent change must not ask again
		return s.Again(ctx, func(env *face.Env) error {
			if root, err = env.CIB(ctx); err != nil {
				return err
			}
			change := &metaChange{shell: s, root: root, name: name, value: value, named: ids, answers: answers}
			for _, id := range ids {
				if err := change.set(id); err != nil {
					return err
				}
			}
			if len(change.edits) == 0 {
				return nil
			}
			return env.Edit(ctx, root, change.edits)
		})
	}
}

// metaChange collects the edits that set a meta-attribute the way crmsh does.
type metaChange struct {
	shell       *Shell
	root        *cib.Elem // with the edits so far
	edits       []cib.Edit
	name, value string
	named       []string
	answers     map[string]bool
}

func (c *metaChange) apply(pair intent.Pair) (err error) {
	c.edits = append(c.edits, pair.Edits...)
	c.root, err = cib.Apply(c.root, pair.Edits)
	return err
}

// set changes a member of a group itself, and any other resource through its outermost parent.
// A different value further inside would override the change, and is removed. For members of
// a group, that depends on the option manage-children.
func (c *metaChange) set(id string) error {
	p, err := intent.NeedResource(c.root, id)
	if err != nil {
		return err
	}
	if !isGroupMember(p) {
		p = intent.Outermost(p)
	}
	id = p.Elem.ID()
	if err := c.apply(intent.SetResource(p, intent.Meta, c.name, c.value)); err != nil {
		return err
	}
	var inside []string
	p.Elem.Walk(func(e *cib.Elem) bool {
		if intent.IsResource(e) {
			inside = append(inside, e.ID())
		}
		return true
	})
	opposite := map[string]string{"maintenance": "is-managed", "is-managed": "maintenance"}[c.name]
	for _, rsc := range inside {
		if rsc != id {
			if err := c.remove(rsc, c.name); err != nil {
				return err
			}
		}
		if err := c.remove(rsc, opposite); err != nil {
			return err
		}
	}
	return nil
}

func isGroupMember(p *cib.Place) bool {
	parent := intent.Parent(p)
	return parent != nil && parent.Elem.Name() == "group"
}

// remove deletes a meta-attribute that competes with the one being set, if the user agrees.
func (c *metaChange) remove(id, name string) error {
	p := intent.Resource(c.root, id)
	own := intent.OfResource(p, intent.Meta).Own()
	old, found := own.Get(name)
	if !found || name == "" || name == c.name && isGroupMember(p) && slices.Contains(c.named, id) {
		return nil
	}
	if policy := c.shell.preference("core.manage_children"); name != c.name && !isGroupMember(p) || isGroupMember(p) && policy != "always" {
		setting := fmt.Sprintf("%s has %s=%s", id, name, old.Value)
		yes, asked := c.answers[setting]
		if !asked && (policy != "never" || !isGroupMember(p)) {
			var err error
			if yes, err = c.shell.confirm(setting+". Do you want to remove it", false); err != nil {
				return err
			}
		}
		if c.answers[setting] = yes; !yes {
			if !asked && name == c.name && !strings.EqualFold(old.Value, c.value) {
				c.shell.warnf("%s, which overrides the value of its group; use -F to remove it", setting)
			}
			return nil
		}
	}
	pair, _ := own.Unset(name)
	return c.apply(pair)
}

// settingRole promotes or demotes a promotable clone.
func settingRole(role string) action {
	return func(s *Shell, ctx context.Context, args crm.Arguments) error {
		root, ids, err := s.resolveResources(ctx, args["RESOURCE"])
		if err != nil {
			return err
		}
		config := resolve.New(root, s.Now())
		for _, id := range ids {
			p, err := intent.NeedResource(root, id)
			if err != nil {
				return err
			}
			outer := intent.Outermost(p).Elem
			if outer.Name() != "master" && outer.Name() != "bundle" && !option.Promotable.Get(config.Resource(outer.ID()).Meta()) {
				return face.Failf(face.Error, "%s is not a promotable resource", id)
			}
		}
		return settingMeta("target-role", role)(s, ctx, args)
	}
}

func (s *Shell) resourceMaintenance(ctx context.Context, args crm.Arguments) error {
	on, err := cib.ParseBool(cmp.Or(args.Get("BOOLEAN"), "on"))
	if err != nil {
		return face.Failf(face.Usage, "usage: maintenance RESOURCE [on|off]")
	}
	return settingMeta("maintenance", strconv.FormatBool(on))(s, ctx, args)
}

// useFailCount shows or deletes a fail count. crm_failcount succeeds even for an unknown node.
func (s *Shell) useFailCount(ctx context.Context, args crm.Arguments) error {
	cluster, err := s.ClusterStatus(ctx)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(cluster.Nodes, func(n status.Node) bool { return n.Name == args.Get("NODE") }) {
		return &intent.NotFound{Kind: "node", Name: args.Get("NODE")}
	}
	command := "--query"
	if args.Has("delete") {
		command = "--delete"
	}
	return s.runTool(ctx, "crm_failcount", "--resource="+args.Get("RESOURCE"), "--node="+args.Get("NODE"), command)
}

// setFailCount changes fail counts. They are kept per operation, so a value other than 0 needs
// exactly one that matches, or both the operation and its interval.
func (s *Shell) setFailCount(ctx context.Context, args crm.Arguments) error {
	count, err := cib.ParseScore(args.Get("VALUE"))
	if err != nil || count < 0 {
		return face.Failf(face.Usage, "failcount: invalid value %q: expected a non-negative number", args.Get("VALUE"))
	}
	prefix, interval := "fail-count-"+args.Get("RESOURCE")+"#", ""
	if args.Has("OPERATION") {
		prefix += args.Get("OPERATION") + "_"
	}
	if args.Has("INTERVAL") {
		d, err := cib.ParseDuration(args.Get("INTERVAL"))
		if err != nil {
			return face.Failf(face.Usage, "failcount: %v", err)
		}
		interval = strconv.FormatInt(d.Milliseconds(), 10)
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
	var names []string
	if interval != "" {
		names = []string{prefix + interval}
	} else if attributes, ok := intent.OfTransient(root, node); ok {
		for _, p := range attributes.All() {
			if strings.HasPrefix(p.Name, prefix) {
				names = append(names, p.Name)
			}
		}
	}
	if count != 0 && len(names) != 1 {
		return face.Failf(face.Error, "failcount: %d recorded fail counts match, but exactly one is required\n"+
			"  remedy: specify the operation and its interval", len(names))
	}
	for i := 0; err == nil && i < len(names); i++ {
		err = s.changeTransient(ctx, args["NODE"], names[i], "--update="+cib.FormatScore(count))
	}
	return err
}

// tracing starts or stops tracing. The arguments after the resource may come in any order.
func tracing(start bool) action {
	return func(s *Shell, ctx context.Context, args crm.Arguments) error {
		t := crm.Trace{Resource: args.Get("RESOURCE")}
		for _, word := range slices.Concat(args["OPERATION"], args["INTERVAL"], args["DIRECTORY"]) {
			field := &t.Operation
			if _, err := cib.ParseDuration(word); err == nil {
				field = &t.Interval
			} else if strings.HasPrefix(word, "/") && start {
				field = &t.Dir
			}
			if *field != "" {
				return face.Failf(face.Usage, "unexpected argument %q\n  usage: trace RESOURCE [OPERATION] [INTERVAL] [DIRECTORY]", word)
			}
			*field = word
		}
		if t.Operation == "" && t.Interval != "" {
			return face.Failf(face.Usage, "the interval %s needs an operation", t.Interval)
		}
		root, err := s.CIB(ctx)
		if err != nil {
			return err
		}
		t.Dir = cmp.Or(t.Dir, filepath.Join(s.preference("path.heartbeat_dir"), "trace_ra"))
		work, change := s.newSession(root), (*crm.Session).StopTrace
		if start {
			change = (*crm.Session).StartTrace
		}
		if err := s.handleReply(ctx, change(work, t)); err != nil {
			return err
		}
		if err = s.Carry(ctx, root, work.Edits()); err == nil && start {
			s.infof("the agent of %s writes its traces below %s", t.Resource, t.Dir)
		}
		return err
	}
}
