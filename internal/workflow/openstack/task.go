package openstack

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/ops"
)

// ServeTask reads another node's request from standard input, and writes the result to standard
// output. The node daemon runs it.
func (dep *Deployer) ServeTask(ctx context.Context) error {
	var q ops.DeployCloud
	if err := json.NewDecoder(dep.Stdin).Decode(&q); err != nil {
		return face.Failf(face.BadData, "read the request: %v", err)
	}
	var output, warnings strings.Builder
	stdout, stderr := dep.Stdout, dep.Stderr
	dep.Stdout, dep.Stderr, dep.inputs, dep.remote = &output, &warnings, q.Inputs, true
	result, err := dep.performTask(ctx, q)
	dep.Stdout, dep.Stderr = stdout, stderr
	result.Output, result.Warnings = output.String(), warnings.String()
	if err != nil {
		result.Error, result.Code = face.Describe(err), int(face.CodeOf(err))
	}
	return json.NewEncoder(stdout).Encode(result)
}

func (dep *Deployer) performTask(ctx context.Context, q ops.DeployCloud) (result ops.Deployed, err error) {
	if q.Task == ops.DeploySync {
		return result, dep.openKeys("").Sync(ctx)
	}
	o := Options{Force: q.Force, Prune: q.Prune}
	s, err := dep.loadSite(ctx, q.File, o, q.Task == ops.DeployApply)
	if err != nil {
		return result, err
	}
	switch q.Task {
	case ops.DeployPlan:
		result.Changes = dep.printNodeChanges(s)
		stale, err := dep.findStale(s)
		result.Stale = slices.Sorted(maps.Keys(stale))
		if refusal := cmp.Or(dep.checkNode(ctx, s, o), s.checkPasswords()); refusal != nil {
			dep.Errorf("warning: apply would fail: %v\n", refusal)
		}
		return result, err
	case ops.DeployCheck:
		return result, cmp.Or(dep.checkNode(ctx, s, o), s.checkPasswords())
	case ops.DeployApply:
		result.Stale, err = dep.applyNode(ctx, s)
		return result, err
	}
	return result, face.Failf(face.Usage, "unknown task %q", q.Task)
}

// runTask performs a task on each node in turn, and stops at the first failure. It prints the
// nodes' output, and returns the sum of their results.
func (dep *Deployer) runTask(ctx context.Context, nodes []string, q ops.DeployCloud) (ops.Deployed, error) {
	var sum ops.Deployed
	for _, q.Node = range nodes {
		result, err := client.Do[ops.Deployed](ctx, dep.Client(), q)
		if err != nil && face.CodeOf(err) == face.NoSuch {
			return sum, face.Failf(face.NoSuch, "%s has just left the cluster\n  remedy: wait until \"mainstay status\" shows it as offline or online, and run the command again", q.Node)
		}
		if err != nil {
			return sum, err
		}
		for line := range strings.Lines(result.Output) {
			dep.Printf("%s: %s", q.Node, line)
		}
		for line := range strings.Lines(result.Warnings) {
			dep.Errorf("%s: %s", q.Node, line)
		}
		if result.Error != "" {
			return sum, face.Failf(face.Code(result.Code), "%s: %s", q.Node, result.Error)
		}
		sum.Changes += result.Changes
		sum.Stale = slices.Compact(slices.Sorted(slices.Values(append(sum.Stale, result.Stale...))))
	}
	return sum, nil
}
