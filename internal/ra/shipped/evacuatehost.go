package shipped

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/internal/ra/nova"
)

const (
	// serviceDownTime is Nova's default for how long a report keeps a host up.
	serviceDownTime = time.Minute
	// stoppedAfter is the silence after which nova-compute, which reports every 10 s, has stopped.
	stoppedAfter = 25 * time.Second
	// restartTimeout is how long the cluster gets to stop nova-compute.
	restartTimeout = 5 * time.Minute
)

// downState is the value of forcedDownAttribute.
type downState struct {
	fenced    time.Time // identifies the fencing record
	updated   time.Time // of the host's record in Nova; a later time indicates a report
	uncleaned int       // evacuations that nova-compute had to clean up when it was last released
}

func (s downState) String() string {
	return fmt.Sprintf("%s %s %d", s.fenced.UTC().Format(time.RFC3339), s.updated.UTC().Format(time.RFC3339), s.uncleaned)
}

// parseDownState returns the zero state for a malformed value.
func parseDownState(text string) (s downState) {
	if words := strings.Fields(text); len(words) == 3 {
		s.fenced, _ = time.Parse(time.RFC3339, words[0])
		s.updated, _ = time.Parse(time.RFC3339, words[1])
		s.uncleaned, _ = strconv.Atoi(words[2])
	}
	return s
}

// recovery is the recovery of one node.
type recovery struct {
	*evacuator
	node  string
	host  nova.Host
	state downState
}

// nextStep continues a recovery, and returns its progress and any problem.
type nextStep func() (string, error)

func report(progress string, problem error) nextStep {
	return func() (string, error) { return progress, problem }
}

// prepare forces a fenced node's host down, and returns what to do next for the node.
func (e *evacuator) prepare(ctx context.Context, node string) nextStep {
	record := e.records[node]
	since, err := time.Parse(time.RFC3339, record)
	fenced := err == nil
	switch {
	case !fenced && record != "" && record != restartCompute:
		return report("", fmt.Errorf("the attribute %s=%s is not a fencing record; fence the node to evacuate it, or delete the attribute", evacuateAttribute, record))
	case slices.Contains(e.unclean, node):
		return report("waiting for fencing to be confirmed", nil)
	}
	r := &recovery{evacuator: e, node: node, state: parseDownState(e.forcedDown[node])}
	r.host, err = e.names.Find(e.hosts, node)
	switch {
	case errors.Is(err, nova.ErrNoHost) && record == "": // its service was deleted
		return report("", r.setAttribute(ctx, forcedDownAttribute, ""))
	case errors.Is(err, nova.ErrNoHost) && e.online[node] && !r.mayBeUnfinished(ctx):
		// Its nova-compute may never have run.
		return report("not evacuated: "+err.Error(), r.setAttribute(ctx, evacuateAttribute, ""))
	case err != nil:
		return report("", err)
	case !fenced:
		return func() (string, error) { return r.readmit(ctx) }
	}
	return r.forceHostDown(ctx, since)
}

// mayBeUnfinished reports whether an evacuation began while the node's host could still be
// identified, and may have left instances there.
func (r *recovery) mayBeUnfinished(ctx context.Context) bool {
	if r.forcedDown[r.node] == "" {
		return false
	}
	count, err := r.cloud.CountInstances(ctx, r.node)
	return err != nil || count > 0
}

func (r *recovery) setAttribute(ctx context.Context, name, value string) error {
	return r.Cluster.Note(ctx, r.node, name, value)
}

// forceHostDown first rules out that the host has run since it was fenced.
func (r *recovery) forceHostDown(ctx context.Context, since time.Time) nextStep {
	resumed := r.host.ForcedDown && r.state.fenced.Equal(since)
	changed := resumed && r.host.Updated.After(r.state.updated)
	switch {
	case r.host.Up && r.host.Updated.After(since.Add(serviceDownTime)), changed && r.online[r.node]:
		if err := r.release(ctx); err != nil {
			return report("the host's record in Nova changed; fence the node to resume its evacuation", err)
		}
		return report("nova-compute reported after the fencing; the remaining instances stay on this host", nil)
	case changed && time.Since(r.host.Updated) < serviceDownTime: // by an administrator, unless it changes again
		return report("", errors.New("the host's record in Nova changed after the fencing; waiting to see whether nova-compute is running"))
	case r.host.Up && !r.names.IsExact(r.host, r.node):
		return report("waiting for Nova to report "+r.host.Name+" as down, because the names differ", nil)
	}
	if !resumed || changed {
		err := r.cloud.ForceDown(ctx, r.host, true)
		if err == nil {
			r.host, err = r.cloud.Reload(ctx, r.host)
		}
		if err == nil {
			r.state = downState{fenced: since, updated: r.host.Updated}
			err = r.setAttribute(ctx, forcedDownAttribute, r.state.String())
		}
		if err != nil {
			return report("", err)
		}
	}
	r.fenced = append(r.fenced, r.host.Name)
	return func() (string, error) { return r.evacuateInstances(ctx, since) }
}

func (r *recovery) evacuateInstances(ctx context.Context, since time.Time) (string, error) {
	switch {
	case time.Since(since) < r.delay:
		return "waiting for evacuate_delay", nil
	case r.justTookOver(since):
		return "waiting for earlier requests to finish", nil
	}
	failure := nova.Failure{Host: r.host, Since: since, Hosts: r.hosts, Fenced: r.fenced, Scope: r.scope}
	p, err := r.cloud.Evacuate(ctx, failure)
	left := describeInstances(slices.Concat(p.Stuck, p.Left))
	problem := err
	if err == nil && left != "" {
		problem = errors.New(left)
	}
	switch {
	case !p.Done():
		return fmt.Sprintf("evacuating %d instances", p.Begun+p.Pending), problem
	case err != nil, left != "" && !r.online[r.node]: // only a host that is back can run what is left
		return left, problem
	case time.Since(since) < r.hold:
		return "waiting for evacuation_delay", problem
	}
	return left, r.release(ctx)
}

// describeInstances names some of the instances that were not evacuated.
func describeInstances(list []string) string {
	const some = 3
	switch {
	case len(list) == 0:
		return ""
	case len(list) > some:
		return fmt.Sprintf("%d instances were not evacuated, including %s", len(list), strings.Join(list[:some], ", "))
	}
	return "not evacuated: " + strings.Join(list, ", ")
}

// checkDisks fails unless nova-compute can start on the node without losing data.
func (r *recovery) checkDisks(ctx context.Context) error {
	if agent.IsTrue(r.param("shared_disks")) {
		return nil
	}
	names, err := r.cloud.FindEndangered(ctx, r.host)
	if err != nil || len(names) == 0 {
		return err
	}
	subject := names[0]
	if len(names) > 1 {
		subject += fmt.Sprintf(" and %d more", len(names)-1)
	}
	return fmt.Errorf(`held, because starting nova-compute may delete the only disks of %s; `+
		`close or finish the evacuation: see "Interrupted evacuations" in the manual`, subject)
}

// release lets nova-compute start on the node, if that is safe.
func (r *recovery) release(ctx context.Context) (err error) {
	if err := r.checkDisks(ctx); err != nil {
		return err
	}
	if r.host.ForcedDown {
		if r.state.uncleaned, err = r.cloud.CountUncleaned(ctx, r.host); err != nil {
			return err
		}
		r.state.updated = r.host.Updated
		if err := r.setAttribute(ctx, forcedDownAttribute, r.state.String()); err != nil {
			return err
		}
	}
	return r.setAttribute(ctx, evacuateAttribute, "")
}

// readmit clears forced_down once nova-compute runs again. If an instance needed several attempts,
// nova-compute is first restarted until it has closed all their records: Nova would refuse the
// host, or a later restart would destroy that instance if it had moved back.
func (r *recovery) readmit(ctx context.Context) (string, error) {
	restarting := r.records[r.node] == restartCompute
	if !r.host.ForcedDown {
		if restarting {
			return "", r.release(ctx)
		}
		return "", r.setAttribute(ctx, forcedDownAttribute, "")
	}
	silence := time.Since(r.host.Updated)
	if !restarting && (!r.host.Updated.After(r.state.updated) || silence > serviceDownTime) {
		return "waiting for nova-compute to start", nil
	}
	uncleaned, err := r.cloud.CountUncleaned(ctx, r.host)
	if err == nil && uncleaned > 0 {
		err = r.checkDisks(ctx)
	}
	const restart = "restarting nova-compute to clean up repeated evacuations"
	switch {
	case err != nil:
		return "", err
	case restarting && (silence > stoppedAfter || uncleaned < r.state.uncleaned):
		return restart, r.release(ctx)
	case restarting && time.Since(r.state.updated) > restartTimeout:
		return restart, errors.New("restart nova-compute, so that it cleans up the remaining evacuations")
	case restarting:
		return restart, nil
	case uncleaned > 0 && uncleaned < r.state.uncleaned:
		r.state.updated, r.state.uncleaned = r.host.Updated, uncleaned
		if err := r.setAttribute(ctx, evacuateAttribute, restartCompute); err != nil {
			return "", err
		}
		return restart, r.setAttribute(ctx, forcedDownAttribute, r.state.String())
	}
	if err := r.cloud.ForceDown(ctx, r.host, false); err != nil {
		return "", err
	}
	return "", r.setAttribute(ctx, forcedDownAttribute, "")
}
