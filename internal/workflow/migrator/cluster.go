package migrator

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/internal/api/failure"
	"mainstay/migration/cutover"
	"mainstay/sched"
	"mainstay/status"
)

// scoreWait is how long promotion scores may take to settle after the probes.
const scoreWait = 15 * time.Second

// readStatus interprets a CIB of either manager.
func (a *Agent) readStatus(root *cib.Elem) *status.Cluster {
	return sched.Schedule(sched.Input{CIB: upgradeSchema(root), Now: a.Now()}).Status
}

// upgradeSchema converts a document of an older schema, which our scheduler cannot read. The
// blockers include a document that cannot be converted.
func upgradeSchema(root *cib.Elem) *cib.Elem {
	if doc, err := cib.UpgradeTo(root, cib.FreshVocabulary); err == nil {
		return doc
	}
	return root
}

// queryIdle returns the CIB if all nodes are online and the manager has nothing left to do.
func (a *Agent) queryIdle(ctx context.Context, m manager, nodes []cutover.Node) (*cib.Elem, error) {
	root, err := m.query(ctx)
	if err != nil {
		return nil, err
	}
	if why := cutover.Unsettled(a.readStatus(root), nodes); why != "" {
		return nil, errors.New(why)
	}
	if err := m.checkIdle(ctx, root); err != nil {
		return nil, err
	}
	return root, nil
}

func (a *Agent) awaitIdle(ctx context.Context, m manager, nodes []cutover.Node) (root *cib.Elem, err error) {
	err = await(ctx, func() error {
		root, err = a.queryIdle(ctx, m, nodes)
		return err
	})
	return root, err
}

func (a *Agent) isInMaintenance(root *cib.Elem) bool {
	return cutover.ReadOriginal(root, "", a.Now()).InMaintenance
}

func (a *Agent) hold(ctx context.Context, j *cutover.Journal) error {
	m := a.connect(j.Target.Other())
	// Maintenance mode would freeze a transition halfway.
	root, err := a.awaitIdle(ctx, m, j.Nodes)
	if err != nil || a.isInMaintenance(root) {
		return err
	}
	return m.setMaintenance(ctx, root, "true")
}

func (a *Agent) save(ctx context.Context, j *cutover.Journal, out *Response) error {
	root, err := a.awaitProbed(ctx, a.connect(j.Target.Other()), j.Nodes)
	if err != nil {
		return err
	}
	if !a.isInMaintenance(root) {
		return failure.Newf(failure.Failed, "maintenance mode is not in effect").
			WithRemedy("check whether a rule or another cluster_property_set overrides maintenance-mode")
	}
	if connected := cutover.ListConnected(a.readStatus(root)); !slices.Equal(connected, j.RemoteNames()) {
		return fmt.Errorf("the remote nodes %v were online during the check, and now %v are", j.RemoteNames(), connected)
	}
	if j.SelfFencing { // an interrupted command may have disabled fencing
		if root, err = cib.Apply(root, cutover.SetFencing(root, true, a.Now())); err != nil {
			return err
		}
	}
	if j.Target == cutover.Pacemaker {
		if root, err = (pacemaker{a.Host}).chooseSchema(ctx, root); err != nil {
			return err
		}
	}
	out.Snapshot, out.Schema = root, root.Get("validate-with")
	return nil
}

// awaitProbed waits until the manager is idle and knows the state of every resource. Pacemaker
// reports itself idle for a moment after a change, so its plan is checked as well.
func (a *Agent) awaitProbed(ctx context.Context, m manager, nodes []cutover.Node) (root *cib.Elem, err error) {
	err = await(ctx, func() error {
		if root, err = a.queryIdle(ctx, m, nodes); err != nil {
			return err
		}
		plan, err := m.schedule(ctx, root)
		if err == nil && slices.ContainsFunc(plan.Work(), func(a *graph.Action) bool { return a.Task == "monitor" }) {
			return errors.New("the resources have not been probed yet")
		}
		return err
	})
	return root, err
}

// disarm runs on all nodes, because the daemon of any one may be down. Their edits can conflict.
func (a *Agent) disarm(ctx context.Context) error {
	return await(ctx, func() error {
		if running, err := a.findRunning(ctx); err != nil || running != cutover.Mainstay {
			return err
		}
		return a.setFencing(ctx, cutover.Mainstay, false)
	})
}

func (a *Agent) setFencing(ctx context.Context, target cutover.Manager, enabled bool) error {
	m := a.connect(target)
	root, err := m.query(ctx)
	if err != nil {
		return err
	}
	return m.editOptions(ctx, root, cutover.SetFencing(root, enabled, a.Now()))
}

// load restores the status before the configuration, because agents read their attributes when
// they are probed. A manager that has the resources is therefore completely loaded.
func (a *Agent) load(ctx context.Context, j *cutover.Journal, boots map[string]string) error {
	m := a.connect(j.Target)
	root, err := a.awaitIdle(ctx, m, j.Nodes)
	switch {
	case err != nil:
		return err
	case j.Snapshot == nil && j.SelfFencing:
		return a.setFencing(ctx, j.Target, true)
	case j.Snapshot == nil || cutover.IsLoaded(root):
		return nil
	}
	if len(j.Remotes) > 0 { // a restored standby or fail count must not stop a connection
		if err := errors.Join(describeUnconnected(j, a.readStatus(root)), m.setMaintenance(ctx, root, "true")); err != nil {
			return err
		}
	}
	if err := await(ctx, func() error {
		if root, err = m.query(ctx); err != nil {
			return err
		}
		return a.restoreStatus(ctx, m, j, root, boots)
	}); err != nil {
		return err
	}
	doc, err := j.Document(root)
	if err != nil {
		return err
	}
	return m.replaceConfiguration(ctx, root, doc)
}

// restoreStatus sets the attributes, tickets and node states that root lacks, and fails unless it lacks none.
func (a *Agent) restoreStatus(ctx context.Context, m manager, j *cutover.Journal, root *cib.Elem, boots map[string]string) error {
	var missing error
	for _, attribute := range j.MissingAttributes(root, boots) {
		missing = fmt.Errorf("the attribute %s of %s has not reached the CIB", attribute.Name, attribute.Node)
		if err := m.setAttribute(ctx, attribute); err != nil {
			return fmt.Errorf("%w: %w", missing, err)
		}
	}
	if tickets := j.MissingTickets(root, a.Now()); tickets != nil {
		return errors.Join(errors.New("the tickets have not reached the CIB"), m.addStatus(ctx, tickets))
	}
	if states := j.MissingRemoteStates(root); len(states) > 0 {
		return errors.Join(errors.New("the states of offline remote nodes have not reached the CIB"), m.addStatus(ctx, states...))
	}
	return missing
}

// findObjections returns the CIB, and what speaks against disabling maintenance mode. If it is
// disabled already, the operator has accepted the plan.
func (a *Agent) findObjections(ctx context.Context, j *cutover.Journal) (*cib.Elem, []string, error) {
	m := a.connect(j.Target)
	root, err := a.awaitProbed(ctx, m, j.Nodes)
	if err != nil || !a.isInMaintenance(root) {
		return root, nil, err
	}
	changes, err := predictChanges(ctx, m, root)
	var before *status.Cluster
	if j.Snapshot != nil {
		before = a.readStatus(j.Snapshot)
	}
	return root, cutover.Objections(changes, before, a.readStatus(root)), err
}

// predictChanges lists what a manager would do with a CIB outside of maintenance mode.
func predictChanges(ctx context.Context, m manager, root *cib.Elem) ([]string, error) {
	managed, err := cutover.WithoutMaintenance(root)
	if err != nil {
		return nil, err
	}
	plan, err := m.schedule(ctx, managed)
	if err != nil {
		return nil, err
	}
	return cutover.Changes(plan), nil
}

func (a *Agent) verify(ctx context.Context, j *cutover.Journal, out *Response) (err error) {
	if _, err := a.awaitProbed(ctx, a.connect(j.Target), j.Nodes); err != nil {
		return err
	}
	// The objections that remain at the limit are the result.
	_ = awaitBriefly(ctx, scoreWait, func() error {
		if _, out.Objections, err = a.findObjections(ctx, j); err == nil && len(out.Objections) > 0 && !j.InMaintenance {
			return errors.New("the plan is not empty")
		}
		return nil
	})
	return err
}

// release verifies the plan once more, so that no time passes between the check and the change.
func (a *Agent) release(ctx context.Context, j *cutover.Journal, out *Response) error {
	root, objections, err := a.findObjections(ctx, j)
	if out.Objections = objections; err != nil || len(objections) > 0 || !a.isInMaintenance(root) {
		return err
	}
	m := a.connect(j.Target)
	if err := m.setMaintenance(ctx, root, j.Maintenance); err != nil {
		return err
	}
	if root, err = a.awaitProbed(ctx, m, j.Nodes); err == nil && a.isInMaintenance(root) {
		return failure.Newf(failure.Failed, "maintenance mode is still in effect").
			WithRemedy("check whether a rule or another cluster_property_set sets maintenance-mode")
	}
	return err
}
