package shipped

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/internal/ra/nova"
)

// A compute node's recovery has four steps. Each can be repeated, on any cluster node.
//
//  1. fence_compute records the time of the fencing in evacuateAttribute. While that attribute
//     exists, the cluster does not start nova-compute on the node.
//  2. NovaEvacuate forces the host down in Nova, sets forcedDownAttribute and evacuates the instances.
//  3. It deletes evacuateAttribute, and nova-compute starts when the node is online. This step
//     waits while that start would delete the disks of an instance that has not moved.
//  4. When nova-compute has cleaned up and reports to Nova, NovaEvacuate clears forced_down and
//     deletes forcedDownAttribute. Nova refuses this step before step 3.
const (
	evacuateAttribute   = "evacuate"
	forcedDownAttribute = "nova-forced-down"
	progressNote        = "evacuation" // transient attribute of the node that runs NovaEvacuate
)

// Values of evacuateAttribute that are not fencing records.
const (
	noEvacuation   = "no"      // as in the upstream agents
	restartCompute = "restart" // stops nova-compute, which has to start once more
)

const (
	// accountCheckInterval limits the logins while there is nothing to do.
	accountCheckInterval = time.Minute
	// outageTolerance keeps a failover of the idle cloud from raising an alarm.
	outageTolerance = 3 * time.Minute
	// handover is how long Nova gets to finish the last request of a node that died. Until then,
	// that instance looks untouched and would be evacuated twice.
	handover = 5 * time.Second
)

func evacuationAgents() []definition {
	return []definition{defineComputeWait(), defineNovaCompute(), {names: []string{"openstack/NovaEvacuate"},
		open: func(r *resource) driver { return duty{presence{r}, evacuation{r}, progressNote} },
		description: description{title: "Evacuates instances from fenced compute hosts",
			params:  selectParams(cloudAccount + "evacuate_delay evacuation_delay=120 evacuation_scope shared_disks verbose"),
			renamed: accountNames(),
			actions: timing{start: 20, stop: 20, monitor: 60, interval: 10}.listActions()}}}
}

// accountNames are the names that agents have for the parameters of an account.
func accountNames() map[string]string {
	return map[string]string{"cloud_user": "username", "cloud_password": "password"}
}

// account reads the parameters of an account.
func (r *resource) account() (nova.Account, error) {
	for _, name := range []string{"auth_url", "cloud_user", "cloud_password", "tenant_name"} {
		if r.param(name) == "" {
			return nova.Account{}, failf(agent.NotConfigured, "%s is required: the agent needs OpenStack administrator credentials to call Nova", r.description.called(name))
		}
	}
	return nova.Account{URL: r.param("auth_url"), User: r.param("cloud_user"), Password: r.param("cloud_password"), Project: r.param("tenant_name"),
		UserDomain: r.param("user_domain"), ProjectDomain: r.param("project_domain"), Region: r.param("region_name"),
		Endpoint: r.param("endpoint_type"), Insecure: agent.IsTrue(r.param("insecure"))}, nil
}

// openCloud logs in and lists the compute hosts.
func (r *resource) openCloud(ctx context.Context) (*nova.Cloud, []nova.Host, error) {
	account, err := r.account()
	if err != nil {
		return nil, nil, err
	}
	cloud, err := nova.Open(ctx, account)
	if err != nil {
		return nil, nil, err
	}
	hosts, err := cloud.Hosts(ctx)
	return cloud, hosts, err
}

// asDegraded reports an error without failing the resource, because a restart would not fix it.
func asDegraded(err error) error {
	if codeOf(err) != agent.GenericError {
		return err
	}
	return failf(agent.Degraded, "%s", strings.ReplaceAll(err.Error(), "\n", "; "))
}

// readDelays returns how long after the fencing the evacuation starts, and how long the host is held.
func (e evacuation) readDelays() (evacuate, hold time.Duration, err error) {
	for name, d := range map[string]*time.Duration{"evacuate_delay": &evacuate, "evacuation_delay": &hold} {
		n, err := strconv.Atoi(e.param(name))
		if err != nil || n < 0 {
			return 0, 0, failf(agent.NotConfigured, "invalid %s %q: expected a number of seconds", name, e.param(name))
		}
		*d = time.Duration(n) * time.Second
	}
	return evacuate, hold, nil
}

func (e evacuation) readScope() (nova.Scope, error) {
	scope := nova.Scope(e.param("evacuation_scope"))
	if !slices.Contains([]nova.Scope{nova.ScopeAuto, nova.ScopeAll, nova.ScopeMarked}, scope) {
		return "", failf(agent.NotConfigured, "invalid evacuation_scope %q: expected auto, all or marked", scope)
	}
	return scope, nil
}

// evacuator is one run of NovaEvacuate's monitor.
type evacuator struct {
	evacuation
	delay, hold time.Duration
	scope       nova.Scope

	records    map[string]string // evacuateAttribute by node
	forcedDown map[string]string // forcedDownAttribute by node
	unclean    []string
	online     map[string]bool

	cloud  *nova.Cloud
	hosts  []nova.Host
	names  nova.Naming
	fenced []string // the hosts on which nothing has run since they were fenced
}

// evacuation is the task of NovaEvacuate.
type evacuation struct{ *resource }

func (e evacuation) validate() error {
	_, _, err := e.readDelays()
	if err == nil {
		_, err = e.readScope()
	}
	if err == nil {
		_, err = e.account()
	}
	return err
}

// perform advances the recovery of every fenced compute node.
func (e evacuation) perform(ctx context.Context) error {
	return asDegraded((&evacuator{evacuation: e}).recoverNodes(ctx))
}

func (e *evacuator) recoverNodes(ctx context.Context) (err error) {
	if e.delay, e.hold, err = e.readDelays(); err != nil {
		return err
	}
	if e.scope, err = e.readScope(); err != nil {
		return err
	}
	if e.records, err = e.Cluster.Noted(ctx, evacuateAttribute); err != nil {
		return err
	}
	if e.forcedDown, err = e.Cluster.Noted(ctx, forcedDownAttribute); err != nil {
		return err
	}
	maps.DeleteFunc(e.records, func(_, value string) bool { return value == "" || strings.EqualFold(value, noEvacuation) })
	nodes := slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Collect(maps.Keys(e.records)), maps.Keys(e.forcedDown)))))
	if len(nodes) == 0 {
		return e.checkAccount(ctx)
	}
	deadline, _ := ctx.Deadline()
	work, cancel := context.WithTimeout(ctx, time.Until(deadline)*3/4) // leaves time to publish the progress
	defer cancel()
	if err := e.load(work); err != nil {
		return fmt.Errorf("cannot recover %s: %w", strings.Join(nodes, ", "), err)
	}
	// All fenced hosts are forced down first, so that none receives the instances of another.
	var progress []string
	steps := map[string]nextStep{}
	for _, node := range nodes {
		steps[node] = e.prepare(work, node)
	}
	for i, node := range nodes {
		if i > 0 && work.Err() != nil {
			progress = append(progress, "more nodes are queued")
			break
		}
		state, problem := steps[node]()
		if state != "" {
			progress = append(progress, node+": "+state)
		}
		if problem != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", node, problem))
		}
	}
	return errors.Join(err, e.Cluster.Say(ctx, progressNote, strings.Join(progress, "; ")))
}

// load reads the state of the cluster's nodes and of Nova's hosts.
func (e *evacuator) load(ctx context.Context) (err error) {
	if e.unclean, err = e.Cluster.Unclean(ctx); err != nil {
		return err
	}
	if e.online, err = e.Cluster.Online(ctx); err != nil {
		return err
	}
	e.names = nova.Naming{Domain: e.param("domain"), Nodes: slices.Sorted(maps.Keys(e.online))}
	e.cloud, e.hosts, err = e.openCloud(ctx)
	return err
}

// checkAccount verifies the credentials before a host fails. The state file's content is the time
// of the last success, and the result of checkScope, which is reported until the next one. Its
// modification time remains that of the resource's start.
func (e *evacuator) checkAccount(ctx context.Context) error {
	file, err := os.Stat(e.pidFile())
	if err != nil {
		return fmt.Errorf("resource state file: %w", err)
	}
	text, _ := os.ReadFile(e.pidFile()) // if it is unreadable, the account is checked now
	success, image, _ := strings.Cut(string(text), " ")
	checked, err := time.Parse(time.RFC3339, success)
	if err != nil {
		checked = file.ModTime()
	} else if time.Since(checked).Abs() < accountCheckInterval {
		return e.reportIgnoredImage(image)
	}
	// An evacuation that becomes necessary meanwhile waits for this run to end.
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	switch e.cloud, _, err = e.openCloud(ctx); {
	case err == nil:
		image = e.checkScope(ctx, image)
		state := strings.TrimSpace(time.Now().UTC().Format(time.RFC3339) + " " + image)
		return errors.Join(os.WriteFile(e.pidFile(), []byte(state), 0o644),
			os.Chtimes(e.pidFile(), time.Time{}, file.ModTime()), e.reportIgnoredImage(image))
	case nova.IsRejected(err) || time.Since(checked) > outageTolerance:
		return fmt.Errorf("instances could not be evacuated if a host failed now: %w", err)
	}
	return e.reportIgnoredImage(image)
}

// checkScope returns a public image whose tag is ignored, or "". If the cloud does not respond, the
// previous result stands.
func (e *evacuator) checkScope(ctx context.Context, previous string) string {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second) // advice must not delay an evacuation
	defer cancel()
	ignored, err := e.cloud.FindIgnoredImages(ctx, e.scope)
	if err != nil {
		e.logError(err)
		return previous
	}
	e.logError(e.showUnpublishedImage(ctx, ignored.Unpublished))
	return ignored.Public
}

// showUnpublishedImage sets or clears a warning in progressNote. Any tenant can cause it, so it
// neither degrades the resource nor replaces the result of an evacuation.
func (e *evacuator) showUnpublishedImage(ctx context.Context, image string) error {
	const prefix = "all instances would be evacuated, because the tagged image "
	warning := ""
	if image != "" {
		warning = prefix + image + " is not public; set evacuation_scope to all or marked"
	}
	node, err := e.Cluster.Node(ctx)
	if err != nil {
		return err
	}
	notes, err := e.Cluster.Said(ctx, progressNote)
	if shown := notes[node]; err != nil || shown == warning || shown != "" && !strings.HasPrefix(shown, prefix) {
		return err
	}
	return e.Cluster.Say(ctx, progressNote, warning)
}

// reportIgnoredImage asks for a decision before a host fails, if it is unclear who has tagged an image.
func (e *evacuator) reportIgnoredImage(image string) error {
	if image == "" || e.scope != nova.ScopeAuto {
		return nil
	}
	return fmt.Errorf("all instances would be evacuated, because a tenant may have set the tag %s of the public "+
		"image %s; set evacuation_scope to all or marked", nova.Evacuable, image)
}

// justTookOver reports whether the agent has just started, during an evacuation that began at since.
func (e *evacuator) justTookOver(since time.Time) bool {
	file, err := os.Stat(e.pidFile())
	return err == nil && file.ModTime().Truncate(time.Second).After(since) && time.Since(file.ModTime()).Abs() < handover
}
