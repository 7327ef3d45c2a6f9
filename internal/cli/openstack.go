package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/insight"
	"mainstay/intent"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/ops"
	"mainstay/shell/crm"
)

// cloudOptions are the flags of "mainstay openstack …".
type cloudOptions struct {
	node string // whose files they are
	root string // folder that has a node's files, "" for the machine itself
}

func (o *cloudOptions) flags(c *cobra.Command) *cobra.Command {
	c.Flags().StringVar(&o.node, "node", "", "write the files of this node (default: the one that this machine is)")
	c.Flags().StringVar(&o.root, "root", "", "work on the files below this folder, and leave machine and cluster alone")
	return c
}

// openstackCommand is "mainstay openstack …".
func (a *app) openstackCommand() *cobra.Command {
	c := family("make", "openstack", "Make an OpenStack control plane of one short file", a.openstackPlan(), a.openstackApply(), a.openstackSetup(), a.openstackCheck())
	c.Long = "A short file describes the control plane:\n\n  " + strings.ReplaceAll(strings.TrimSpace(blueprint.Example), "\n", "\n  ") +
		"\n\nOf it, each node gets the cloud's lines in its services' files, and the cluster its\nresources. docs/openstack.md has all keys, and the way from three machines to a token."
	c.Example = "  mainstay openstack plan cloud.conf\n  mainstay openstack apply cloud.conf\n  mainstay openstack check"
	return c
}

func (a *app) openstackPlan() *cobra.Command {
	var o cloudOptions
	return o.flags(&cobra.Command{
		Use: "plan FILE", Short: "Show what apply would change: every file of this node, and the cluster", Args: cobra.ExactArgs(1),
		Example: "  mainstay openstack plan cloud.conf",
		RunE: func(c *cobra.Command, args []string) error {
			s, err := a.cloudSite(c.Context(), args[0], o, false)
			if err != nil {
				return err
			}
			changed := a.tellFiles(s)
			for _, u := range s.enabled {
				a.Printf("%s.service would no longer start at boot: the cluster starts it\n", u)
			}
			part, err := a.tellPart(s)
			if err != nil {
				return err
			}
			a.tellLeftovers(s)
			switch {
			case changed+part+len(s.enabled) == 0:
				a.Printf("node %s has everything as %s says\n", s.node.Name, args[0])
			case changed > 0:
				a.Printf("%s of node %s would change\n", counted(changed, "file"), s.node.Name)
			}
			return nil
		},
	})
}

func (a *app) openstackApply() *cobra.Command {
	var o cloudOptions
	return o.flags(&cobra.Command{
		Use: "apply FILE", Short: "Write the cloud's lines into this node's files, and its resources into the cluster", Args: cobra.ExactArgs(1),
		Long: "Runs on each node. Lines that are not the cloud's, comments, order, owner and mode of the\n" +
			"files stay. New resources wait for \"mainstay openstack setup\". Run again, it changes nothing.",
		Example: "  mainstay openstack apply cloud.conf",
		RunE: func(c *cobra.Command, args []string) error {
			s, err := a.cloudSite(c.Context(), args[0], o, true)
			if err != nil {
				return err
			}
			if err := s.missing(); err != nil {
				return err
			}
			if err := a.judgePart(s); err != nil {
				return err
			}
			if err := a.release(c.Context(), s); err != nil {
				return err
			}
			stale, err := a.writeFiles(c.Context(), s)
			if err != nil {
				return err
			}
			a.tellLeftovers(s)
			if o.root != "" {
				return nil
			}
			if err := a.loadPart(c.Context(), s); err != nil {
				return err
			}
			a.next(args[0], s, stale)
			return nil
		},
	})
}

// next tells what is left to do after apply.
func (a *app) next(file string, s *cloudSite, stale []string) {
	waits := func(step blueprint.Step) bool {
		return slices.ContainsFunc(step.Start, func(id string) bool { return !s.runs(id) })
	}
	var running []string
	for _, id := range stale {
		if s.runs(id) {
			running = append(running, id)
		}
	}
	if len(running) > 0 {
		a.Printf("these read their new settings when they start:\n")
	}
	for _, id := range running {
		a.Printf("  mainstay resource restart %s\n", id)
	}
	if slices.ContainsFunc(s.cloud.Setup(s.secrets), waits) {
		a.Printf("when every node has its files: mainstay openstack setup %s\n", file)
	}
}

// part is the configuration with the cloud's part in it, and that part's edits.
func (s *cloudSite) part() (*cib.Elem, []cib.Edit, error) {
	own := readChange(cib.Empty(), []byte(s.cloud.Cluster(true)), false)
	if own.broken {
		return nil, nil, fmt.Errorf("the cluster's part cannot be read: %v", own.problems)
	}
	after, problems := blueprint.Merge(s.root, own.after)
	for _, p := range problems {
		return nil, nil, face.Failf(face.Exists, "%s\n  remedy: %s", p.Msg, p.Remedy)
	}
	if d := cib.DiffUnversioned(s.root, after); d != nil {
		return after, []cib.Edit{{Op: cib.OpPatch, Elem: d}}, nil
	}
	return after, nil, nil
}

// tellPart shows what the cluster's configuration would get.
func (a *app) tellPart(s *cloudSite) (lines int, err error) {
	if s.root == nil {
		if s.below == "" {
			a.Printf("no node daemon answers on this machine, so the cluster's part is not compared\n")
		}
		return 0, nil
	}
	after, _, err := s.part()
	if err != nil {
		return 0, err
	}
	diff := insight.Diff(crm.Format(s.root), crm.Format(after))
	if len(diff) > 0 {
		a.Printf("the cluster's configuration\n")
	}
	for _, l := range diff {
		a.Printf("  %s\n", l)
	}
	return len(diff), nil
}

// judgePart refuses what the cluster would refuse, before anything is written.
func (a *app) judgePart(s *cloudSite) error {
	if s.root == nil {
		return nil
	}
	after, edits, err := s.part()
	if err != nil || len(edits) == 0 {
		return err
	}
	ch := &change{after: after, lines: map[string]int{}}
	ch.judge(s.root, a.agents())
	if slices.ContainsFunc(ch.problems, func(p cib.Problem) bool { return strings.Contains(p.Msg, "is not installed") }) {
		a.Errorf("agents are linked by: mainstay install-agents /usr/lib/ocf/resource.d\n")
	}
	return a.report("the cluster's part", ch, loadOptions{})
}

// loadPart gives the cluster what it lacks. Of nodes that do so at once, the second finds
// nothing left to do.
func (a *app) loadPart(ctx context.Context, s *cloudSite) error {
	return a.Again(ctx, func(e *face.Env) error {
		root, err := e.CIB(ctx)
		if err != nil {
			return err
		}
		s.root = root
		_, edits, err := s.part()
		if err != nil || len(edits) == 0 {
			return err
		}
		e.Printf("the cluster has the cloud's resources\n")
		return e.Edit(ctx, root, edits)
	})
}

// runs tells whether the cluster is to run a resource.
func (s *cloudSite) runs(id string) bool {
	r := resolve.AsWritten(s.root).Resource(id)
	return r != nil && !r.Disabled()
}

func (a *app) openstackSetup() *cobra.Command {
	var o cloudOptions
	return &cobra.Command{
		Use: "setup FILE", Short: "Make databases, tables, users and the catalogue, and start the services: once, on one node", Args: cobra.ExactArgs(1),
		Long:    "Runs when every node has its files by \"mainstay openstack apply\". After a failure, run it\nagain: it goes on with what is missing.",
		Example: "  mainstay openstack setup cloud.conf",
		RunE: func(c *cobra.Command, args []string) error {
			s, err := a.cloudSite(c.Context(), args[0], o, false)
			if err != nil {
				return err
			}
			switch {
			case s.root == nil:
				return client.ErrNoDaemon
			case len(s.secrets.Seed) == 0 || intent.Resource(s.root, "vip") == nil:
				return face.Failf(face.NotConfigured, "the cluster does not know this cloud yet\n  remedy: run \"mainstay openstack apply %s\" on every node", args[0])
			}
			steps := s.cloud.Setup(s.secrets)
			if err := a.lookAgain(c.Context(), s, steps); err != nil {
				return err
			}
			for _, step := range steps {
				if err := a.step(c.Context(), s, step); err != nil {
					return err
				}
			}
			a.Printf("the cloud answers at %s; . /etc/mainstay/openrc has the login of its first user\n", s.cloud.PublicHost())
			return nil
		},
	}
}

// lookAgain has nodes asked again that had no packages when they were first asked.
func (a *app) lookAgain(ctx context.Context, s *cloudSite, steps []blueprint.Step) error {
	for _, step := range steps {
		for _, id := range step.Start {
			if s.runs(id) {
				continue
			}
			if err := a.Client().Tell(ctx, ops.Cleanup{Resource: id}); err != nil {
				return err
			}
		}
	}
	return nil
}

// step does one step of a cloud's first start.
func (a *app) step(ctx context.Context, s *cloudSite, step blueprint.Step) error {
	if step.Before != "" && s.runs(step.Before) {
		return nil
	}
	if len(step.Start) == 0 {
		a.Printf("%s\n", step.Title)
		err := runStep(ctx, step)
		for try := 1; try < step.Tries && err != nil && ctx.Err() == nil; try++ {
			a.Printf("%s, once more\n", step.Title)
			err = runStep(ctx, step)
		}
		return err
	}
	var waiting []string
	for _, id := range step.Start {
		if !s.runs(id) {
			waiting = append(waiting, id)
		}
	}
	if len(waiting) == 0 {
		return nil
	}
	a.Printf("start %s\n", step.Title)
	// Else a service starts where it was looked for already, and waits there for the others.
	a.wait, a.timeout = true, cloudWait
	if err := a.awaitIdle(ctx); err != nil {
		return err
	}
	root, err := a.CIB(ctx)
	if err != nil {
		return err
	}
	edits, err := setMeta(root, waiting, "target-role", "Started")
	if err != nil {
		return err
	}
	if err := a.change(ctx, edits, waiting...); err != nil {
		return err
	}
	return a.started(ctx, s, waiting)
}

// started fails if one of the resources runs nowhere, and names the nodes that lack one.
func (a *app) started(ctx context.Context, s *cloudSite, ids []string) error {
	var err error
	if s.root, err = a.CIB(ctx); err != nil {
		return err
	}
	for _, id := range ids {
		on := a.activeOn(s.root, id)
		if len(on) == 0 {
			return face.Failf(face.Error, "%s did not start\n  remedy: \"mainstay explain %s\" has the reason; when it is mended, run the command again", id, id)
		}
		if s.cloud.Passive && !slices.Contains(on, s.node.Name) {
			return face.Failf(face.Unsafe, "%s runs on %s, and the rest has to be done where it runs\n  remedy: run the same command there", id, strings.Join(on, " and "))
		}
		if at := intent.Resource(s.root, id); at.Elem.Name() == "clone" && len(on) < len(s.cloud.Nodes) {
			a.Errorf("warning: %s runs on %s only\n    remedy: \"mainstay explain %s\" has the reason\n", id, strings.Join(on, " and "), id)
		}
	}
	return nil
}
