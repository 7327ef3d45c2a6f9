// Package finisher makes a migrated cluster independent of the packages that Mainstay replaced. A
// Coordinator sends the same request to all nodes, and an Agent on each node executes it. A
// cluster works with any of its nodes finished, and every request can be repeated.
package finisher

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"mainstay/internal/api/client"
	"mainstay/internal/api/failure"
	"mainstay/migration/cutover"
	"mainstay/migration/removal"
)

// Request is what a coordinator sends to an agent.
type Request struct {
	// Apply makes the changes. Otherwise they are only reported.
	Apply bool `json:"apply"`
	// Cluster, Node and Remote say which host the coordinator expects. A Cluster of "" accepts any.
	Cluster string        `json:"cluster"`
	Node    string        `json:"node"`
	Remote  bool          `json:"remote"`
	Timeout time.Duration `json:"timeout_ns"`
}

// Report is an agent's result.
type Report struct {
	Error    string   `json:"error,omitempty"`
	Changes  []string `json:"changes,omitempty"`
	Warnings []string `json:"warnings,omitempty"`
	// Packages is nil on a host without dpkg and rpm.
	Packages *removal.Plan `json:"packages,omitempty"`
	// RemovalCommand removes packages. Release 0.1.0 knows only apt, and omits it.
	RemovalCommand string `json:"removal_command,omitempty"`
}

// Target is a node to finish.
type Target struct {
	Name string
	// Hosts are the names by which ssh may reach the node, in the order in which they are tried.
	Hosts  []string
	Remote bool
}

// Cluster lists the nodes of a running cluster.
type Cluster struct {
	Name    string
	Self    string // the node that was asked
	Targets []Target
	// Offline are the remote nodes that are not connected, and so are left out.
	Offline []string
}

// FindCluster asks the daemon for the cluster nodes and the remote nodes.
func FindCluster(ctx context.Context, api *client.Client) (Cluster, error) {
	state, err := api.Node(ctx)
	if err != nil {
		return Cluster{}, describeNoDaemon(err)
	}
	root, err := api.CIB(ctx)
	if err != nil {
		return Cluster{}, err
	}
	status, err := api.Status(ctx)
	if err != nil {
		return Cluster{}, err
	}
	c := Cluster{Name: state.Cluster, Self: state.Self}
	for _, n := range state.Peers {
		c.Targets = append(c.Targets, Target{Name: n.Name, Hosts: []string{n.Name}})
	}
	connected := cutover.ListConnected(status.Cluster)
	for _, r := range cutover.FindRemotes(root) {
		if slices.Contains(connected, r.Name) {
			c.Targets = append(c.Targets, Target{Name: r.Name, Hosts: slices.Compact([]string{r.Host, r.Name}), Remote: true})
		} else {
			c.Offline = append(c.Offline, r.Name)
		}
	}
	return c, nil
}

func describeNoDaemon(err error) error {
	if !errors.Is(err, client.ErrNoDaemon) {
		return err
	}
	return failure.Newf(failure.Failed, "the Mainstay daemon is not running").
		WithRemedy("migrate the cluster with \"mainstay migrate run\" first, or start the daemon")
}

// Coordinator finishes the migration on several nodes.
type Coordinator struct {
	// Call sends a request to the agent on a host. It is called concurrently.
	Call    func(ctx context.Context, host string, r Request) (Report, error)
	Cluster Cluster
	Timeout time.Duration
}

// Run sends a request to all nodes, and returns their reports in the order of the targets. The
// error names every node that failed.
func (c *Coordinator) Run(ctx context.Context, apply bool) ([]Report, error) {
	targets := c.Cluster.Targets
	reports, errs := make([]Report, len(targets)), make([]error, len(targets))
	var calls sync.WaitGroup
	for i, t := range targets {
		calls.Go(func() {
			reports[i], errs[i] = c.callTarget(ctx, t, Request{Apply: apply, Cluster: c.Cluster.Name, Node: t.Name, Remote: t.Remote, Timeout: c.Timeout})
		})
		if apply && i == 0 { // it may change the configuration of all nodes, which one must do alone
			calls.Wait()
		}
	}
	calls.Wait()
	return reports, errors.Join(errs...)
}

func (c *Coordinator) callTarget(ctx context.Context, t Target, r Request) (Report, error) {
	var errs []error
	for _, host := range t.Hosts {
		report, err := c.Call(ctx, host, r)
		switch {
		case err != nil:
			errs = append(errs, err)
		case report.Error != "":
			return report, fmt.Errorf("%s: %s", t.Name, report.Error)
		default:
			return report, nil
		}
	}
	return Report{}, errors.Join(errs...)
}
