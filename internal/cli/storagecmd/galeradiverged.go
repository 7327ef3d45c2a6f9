package storagecmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/galera"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/ops"
	"mainstay/sched"
)

// divergence is a member that waits for an operator's decision, as one CIB shows it.
type divergence struct {
	galera.Divergence
	group galera.Group
	root  *cib.Elem
}

func (a *app) findDivergence(ctx context.Context, id, node string) (divergence, error) {
	root, err := a.CIB(ctx)
	if err != nil {
		return divergence{}, err
	}
	at := intent.Resource(root, id)
	if at == nil {
		return divergence{}, face.Failf(face.NoSuch, "resource %q not found\n  remedy: list the resources with \"mainstay status\"", id)
	}
	if _, err := intent.NeedNode(root, node); err != nil {
		return divergence{}, err
	}
	g, ok := galera.FindGroup(root, cmp.Or(at.Elem.Child("primitive"), at.Elem))
	if !ok {
		return divergence{}, face.Failf(face.Error, "%s does not use ocf:mainstay:galera", id)
	}
	for _, d := range g.Divergences() {
		if d.Node == node {
			return divergence{d, g, root}, nil
		}
	}
	if g.Records[node].Discard {
		return divergence{}, face.Failf(face.Error, "the data of %s on %s has already been given up\n  remedy: if the resource does not start there, run \"mainstay resource cleanup %[1]s\"", g.Resource, node)
	}
	return divergence{}, face.Failf(face.Error, "%s has not reported diverged data for %s\n  remedy: check the alarms in \"mainstay status\"", node, g.Resource)
}

// reread fails if the operator has decided on facts that no longer hold.
func (a *app) reread(ctx context.Context, seen divergence) (divergence, error) {
	now, err := a.findDivergence(ctx, seen.Resource, seen.Node)
	if err == nil && now.Divergence != seen.Divergence {
		err = face.Failf(face.Unsafe, "the data on %s changed in the meantime, so nothing was discarded\n  remedy: run the command again", seen.Node)
	}
	return now, err
}

// decisionCommand completes a command that decides about a diverged member.
func (a *app) decisionCommand(c *cobra.Command, describe func(divergence) (question string, err error), decide func(context.Context, divergence) error) *cobra.Command {
	var yes bool
	c.Args, c.ValidArgsFunction = cobra.ExactArgs(2), a.CompleteResourceNode
	c.RunE = func(c *cobra.Command, args []string) error {
		d, err := a.findDivergence(c.Context(), args[0], args[1])
		if err != nil {
			return err
		}
		a.Printf("%s has %s, which the cluster was started without\n", d.Node, d.Transactions())
		question, err := describe(d)
		if err == nil && !yes {
			err = a.Confirm(question)
		}
		if err == nil {
			d, err = a.reread(c.Context(), d)
		}
		if err != nil {
			return err
		}
		return decide(c.Context(), d)
	}
	c.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	return c
}

func (a *app) galeraDiscard() *cobra.Command {
	return a.decisionCommand(&cobra.Command{
		Use: "discard RESOURCE NODE", Short: "Overwrite a diverged Galera member with the cluster's data",
		Long: "A member that returns with transactions that the cluster was bootstrapped without\n" +
			"is kept out, and its data is not touched. This command overwrites all data on NODE\n" +
			"with the cluster's, by a full state transfer, so those transactions are lost\n" +
			"permanently. If you may need them, copy the data directory of NODE first.",
		Example: "  mainstay galera discard p_mysql node3",
	}, func(d divergence) (string, error) {
		return fmt.Sprintf("Permanently replace the data on %s with the cluster's?", d.Node), nil
	}, func(ctx context.Context, d divergence) error {
		if err := a.commitDecision(ctx, d, d.PlanDiscard(), ""); err != nil {
			return err
		}
		a.Printf("%s will join the cluster by a full state transfer\n", d.Node)
		return nil
	})
}

func (a *app) galeraAdopt() *cobra.Command {
	return a.decisionCommand(&cobra.Command{
		Use: "adopt RESOURCE NODE", Short: "Make the data of a diverged Galera member the cluster's",
		Long: "Stop all servers, bootstrap the cluster from the data on NODE, and overwrite the\n" +
			"other members by a full state transfer. Everything that the cluster has committed\n" +
			"since it was bootstrapped without NODE is lost. If the command is interrupted\n" +
			"while the servers stop, no data has changed; run it again, or start the resource.\n\n" +
			"If you may need the cluster's data, dump it or copy a member's data directory first.",
		Example: "  mainstay galera adopt p_mysql node3",
	}, func(d divergence) (string, error) {
		if _, err := a.planAdoption(d); err != nil {
			return "", err
		}
		for _, other := range d.group.Divergences() {
			if other.Node != d.Node {
				a.Printf("%s has %s, which will be lost too\n", other.Node, other.Transactions())
			}
		}
		others := slices.DeleteFunc(slices.Clone(d.group.Members), func(n string) bool { return n == d.Node })
		a.Printf("everything that was committed on %s since then will be lost permanently\n", strings.Join(others, ", "))
		return fmt.Sprintf("Stop %s, and restart it with the data on %s?", d.Resource, d.Node), nil
	}, a.adopt)
}

// planAdoption refuses a member that could not bootstrap, because no other member could afterwards.
func (a *app) planAdoption(d divergence) ([]galera.Change, error) {
	changes, err := d.group.PlanAdoption(d.Divergence)
	if err != nil {
		return nil, face.Failf(face.Unsafe, "cannot adopt: %v", err)
	}
	for _, n := range sched.Unpack(sched.Input{CIB: d.root, Now: a.Now()}).Nodes {
		if n.Name == d.Node && (!n.Online || n.Unclean || n.Standby || n.Maintenance) {
			return nil, face.Failf(face.Unsafe, "cannot adopt: %s cannot start resources\n  remedy: bring it online, and take it out of standby and maintenance mode", d.Node)
		}
	}
	return changes, nil
}

func (a *app) adopt(ctx context.Context, d divergence) error {
	if err := a.Edit(ctx, d.root, setTargetRole(d.root, d.Resource, "Stopped")); err != nil {
		return err
	}
	a.Printf("stopping %s\n", d.Resource)
	d, changes, err := a.awaitStop(ctx, d)
	if err == nil {
		err = a.commitDecision(ctx, d, changes, "Started")
	}
	if err != nil {
		a.Errorf("the target role of %[1]s may still be Stopped; run this command again, or \"mainstay resource start %[1]s\"\n", d.Resource)
		return err
	}
	a.Printf("%s will bootstrap the cluster, and the other members will join it by a full state transfer\n", d.Node)
	return nil
}

// awaitStop returns the changes for an adoption once no server runs or is about to.
func (a *app) awaitStop(ctx context.Context, seen divergence) (divergence, []galera.Change, error) {
	if err := a.AwaitIdle(ctx); err != nil {
		return seen, nil, err
	}
	d, err := a.reread(ctx, seen)
	if err != nil {
		return seen, nil, err
	}
	if active := a.ActiveOn(d.root, d.Resource); len(active) > 0 {
		return d, nil, face.Failf(face.Unsafe, "%s did not stop on %s\n  remedy: find out why with \"mainstay explain %[1]s\"", d.Resource, strings.Join(active, ", "))
	}
	if len(setTargetRole(d.root, d.Resource, "Stopped")) > 0 {
		return d, nil, face.Failf(face.Unsafe, "%s was started again in the meantime", d.Resource)
	}
	changes, err := a.planAdoption(d)
	return d, changes, err
}

// commitDecision makes all changes in one update of the CIB in which they were checked, and then
// clears the failed start that keeps the member out.
func (a *app) commitDecision(ctx context.Context, d divergence, changes []galera.Change, role string) error {
	var edits []cib.Edit
	root := d.root
	for _, x := range changes {
		node, err := intent.NeedNode(root, x.Node)
		if err != nil {
			return err
		}
		pair := intent.SetNode(node, intent.Params, x.Name, x.Value)
		if x.Value == "" {
			pair, _ = intent.UnsetNode(node, intent.Params, x.Name)
		}
		if root, err = cib.Apply(root, pair.Edits); err != nil { // the next change may need the set that this one creates
			return err
		}
		edits = append(edits, pair.Edits...)
	}
	if role != "" {
		edits = append(edits, setTargetRole(root, d.Resource, role)...)
	}
	if err := a.Edit(ctx, d.root, edits); err != nil {
		return err
	}
	if err := a.Client().Tell(ctx, ops.Cleanup{Resource: d.Resource}); err != nil {
		return fmt.Errorf("the decision is recorded, but the failed start was not cleared; run \"mainstay resource cleanup %s\": %w", d.Resource, err)
	}
	return nil
}

// setTargetRole sets the role of a primitive's clone, and of the primitive if it has its own.
func setTargetRole(root *cib.Elem, id, role string) []cib.Edit {
	const name = "target-role"
	primitive := intent.Resource(root, id)
	clone := intent.Outermost(primitive)
	edits := intent.SetResource(clone, intent.Meta, name, role).Edits
	if _, has := intent.OfResource(primitive, intent.Meta).Get(name); has && primitive.Elem != clone.Elem {
		edits = append(edits, intent.SetResource(primitive, intent.Meta, name, role).Edits...)
	}
	return edits
}
