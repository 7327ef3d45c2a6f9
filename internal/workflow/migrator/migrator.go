// Package migrator executes the steps that package cutover decides. A Coordinator sends requests
// to all nodes, and an Agent on each node executes them.
package migrator

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/failure"
	"mainstay/migration"
	"mainstay/migration/cutover"
)

// The requests that are not steps of the procedure. Only record changes anything.
const (
	inspect cutover.Step = "inspect" // report the node's facts
	check   cutover.Step = "check"   // check the node and, if it is the first, the cluster
	record  cutover.Step = "record"  // store the journal
)

// Request is what a coordinator sends to an agent.
type Request struct {
	Step    cutover.Step     `json:"step"`
	Journal *cutover.Journal `json:"journal,omitempty"`
	// First marks the node that acts for the whole cluster.
	First bool `json:"first"`
	// Boots has the current boot of each node, by ID.
	Boots   map[string]string `json:"boots,omitempty"`
	Timeout time.Duration     `json:"timeout_ns"`
}

// Response is an agent's result.
type Response struct {
	Error    string              `json:"error,omitempty"`
	Facts    cutover.Facts       `json:"facts,omitzero"`
	Findings []migration.Finding `json:"findings,omitempty"`
	Original cutover.Original    `json:"original,omitzero"`
	Snapshot *cib.Elem           `json:"snapshot,omitempty"`
	Schema   string              `json:"schema,omitempty"`
	// Objections are the reasons not to leave maintenance mode.
	Objections []string `json:"objections,omitempty"`
}

// Coordinator takes a cluster from one manager to the other.
type Coordinator struct {
	// Call sends a request to the agent of a node. It is called concurrently.
	Call    func(ctx context.Context, node string, r Request) (Response, error)
	Now     func() time.Time
	Timeout time.Duration // of each step

	boots map[string]string
}

// Plan is what a command is going to do.
type Plan struct {
	Journal     *cutover.Journal
	Interrupted *cutover.Journal // of an earlier command, or nil
	Findings    []migration.Finding
}

// Options say where to take a cluster.
type Options struct {
	Target       cutover.Manager
	Nodes        []cutover.Node // the first one acts for the whole cluster
	KeepCorosync bool
	Owner        string // unique to this command
}

// Prepare checks all nodes and the cluster. It changes nothing.
func (c *Coordinator) Prepare(ctx context.Context, o Options) (*Plan, error) {
	responses, err := c.callNodes(ctx, o.Nodes, Request{Step: inspect})
	if err != nil {
		return nil, err
	}
	c.boots = map[string]string{}
	var facts []cutover.Facts
	for i, r := range responses {
		if r.Facts.Version != responses[0].Facts.Version {
			return nil, failure.Newf(failure.Failed, "%s has Mainstay %s, but %s has %s", o.Nodes[0].Name, responses[0].Facts.Version, o.Nodes[i].Name, r.Facts.Version).
				WithRemedy("install the same version on all nodes")
		}
		facts, c.boots[o.Nodes[i].ID] = append(facts, r.Facts), r.Facts.Boot
	}
	j := cutover.Begin(o.Target, o.Owner, o.Nodes, facts)
	p := &Plan{Journal: j}
	if old := cutover.Newest(facts); old.Unfinished() {
		p.Interrupted = old
	}
	if j.Next == cutover.Done {
		return p, nil
	}
	if o.KeepCorosync && !j.KeepCorosync && j.Next != cutover.Hold {
		return nil, failure.Newf(failure.Failed, "the interrupted migration replaces Corosync").
			WithRemedy("omit --keep-corosync, or run \"mainstay migrate rollback\" first")
	}
	j.KeepCorosync = j.KeepCorosync || o.KeepCorosync
	if responses, err = c.callNodes(ctx, j.Nodes, Request{Step: check, Journal: j}); err != nil {
		return nil, err
	}
	if j.Next == cutover.Hold {
		j.Adopt(responses[0].Original, p.Interrupted != nil)
	}
	for _, r := range responses {
		for _, f := range r.Findings {
			if !slices.Contains(p.Findings, f) {
				p.Findings = append(p.Findings, f)
			}
		}
	}
	return p, nil
}

// Execute runs the remaining steps, and reports each before it begins. It returns the objections
// to leaving maintenance mode; the journal then stays unfinished, unless the cluster was to remain
// in maintenance mode anyway.
func (c *Coordinator) Execute(ctx context.Context, j *cutover.Journal, report func(cutover.Step)) (objections []string, err error) {
	for {
		if _, err := c.callNodes(ctx, j.Nodes, Request{Step: record, Journal: j}); err != nil {
			return nil, fmt.Errorf("cannot store the journal: %w", err)
		}
		if j.Next == cutover.Done {
			return objections, nil
		}
		report(j.Next)
		nodes := j.Nodes[:1]
		if j.Next.OnAllNodes() {
			nodes = j.Nodes
		}
		responses, err := c.callNodes(ctx, nodes, Request{Step: j.Next, Journal: j})
		if err != nil {
			return nil, err
		}
		r := responses[0]
		if objections = append(objections, r.Objections...); len(objections) > 0 && !j.InMaintenance {
			return objections, nil
		}
		if j.Next == cutover.Save {
			j.Snapshot, j.Schema, j.SavedAt = r.Snapshot, r.Schema, c.Now()
			for i := range j.Nodes {
				j.Nodes[i].Boot = c.boots[j.Nodes[i].ID]
			}
		}
		j.Advance()
	}
}

// callNodes sends a request to the nodes concurrently, and waits for all of them.
func (c *Coordinator) callNodes(ctx context.Context, nodes []cutover.Node, r Request) ([]Response, error) {
	responses, errs := make([]Response, len(nodes)), make([]error, len(nodes))
	var calls sync.WaitGroup
	for i, n := range nodes {
		r := r
		r.First, r.Boots, r.Timeout = i == 0, c.boots, c.Timeout
		calls.Go(func() {
			if responses[i], errs[i] = c.Call(ctx, n.Name, r); errs[i] == nil && responses[i].Error != "" {
				errs[i] = fmt.Errorf("%s: %s", n.Name, responses[i].Error)
			}
		})
	}
	calls.Wait()
	return responses, errors.Join(errs...)
}
