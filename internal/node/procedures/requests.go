package procedures

import (
	"context"
	"encoding/json"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mainstay/ops"
	"mainstay/procedure"
)

// lookupTimeout limits what a report fetches from other nodes.
const lookupTimeout = 3 * time.Second

// Start plans a procedure, and begins it unless the plan has obstacles or is a dry run.
func (s *Service) Start(ctx context.Context, user string, q ops.StartProcedure) (ops.Procedure, error) {
	if now := s.cfg.Bus.State(); now.CIB == nil || !now.Synced {
		return ops.Procedure{}, ops.Problemf(ops.Unavailable, "this node has not joined the cluster yet")
	} else if !now.Capabilities.Procedures {
		return ops.Procedure{}, &ops.Problem{Kind: ops.Failed, Msg: "a cluster node runs a release without drills and rolling maintenance", Remedy: "upgrade Mainstay on all nodes"}
	}
	findings, err := s.cfg.Do(ctx, user, ops.ReadFindings{})
	if err != nil {
		return ops.Procedure{}, err
	}
	now := s.cfg.Bus.Now().UTC()
	p := procedure.Proposal{StartProcedure: q, ID: now.Format("20060102T150405.000"), User: user, State: s.cfg.State(), Now: now,
		Findings: findings.(ops.Findings).Open(), Hosts: map[string]procedure.Result{}, Preparer: s.cfg.Preparer,
		Sources: s.readProbeSources(), HasOlderMember: !s.cfg.Bus.State().Capabilities.Verification}
	var tasks []procedure.Task
	s.cfg.Background(func() { tasks = procedure.ListInspections(p.State.CIB, now) })
	results := s.perform(ctx, tasks)
	for _, t := range tasks {
		p.Hosts[t.Node] = results[t.Key()]
	}
	s.cfg.Background(func() { tasks = procedure.ListAssessments(p) })
	p.Assessments = s.perform(ctx, tasks)
	var r *procedure.Record
	if s.cfg.Background(func() { r, err = procedure.Plan(p) }); err != nil {
		return ops.Procedure{}, err
	}
	if q.DryRun || !r.MayBegin(q.Force) {
		return r.Procedure, nil
	}
	if err := s.edit(ctx, user, p.State.CIB, r.Begin(p.State.CIB, now)); err != nil {
		return ops.Procedure{}, err
	}
	// The record comes first, because only one request can create it. The DC waits for the commands.
	if r.NeedsCommands() {
		if err := s.storeCommands(ctx, procedure.Commands{ID: r.ID, Command: q.Command, Reboot: q.Reboot, Probes: q.Probes}); err != nil {
			_ = s.end(context.WithoutCancel(ctx), user, r.ID) // it times out otherwise
			return ops.Procedure{}, err
		}
	}
	return r.Procedure, nil
}

func (s *Service) storeCommands(ctx context.Context, c procedure.Commands) error {
	text, err := json.Marshal(c)
	if err == nil {
		_, err = s.cfg.Do(ctx, "root", ops.KeepSecrets{Secrets: []ops.Secret{{Resource: secretResource, Parameter: secretParameter, Value: string(text)}}})
	}
	return err
}

// Cancel ends the running procedure, and on request the commands that are left.
func (s *Service) Cancel(ctx context.Context, user string, q ops.CancelProcedure) error {
	err := s.end(ctx, user, q.ID)
	var problem *ops.Problem
	hasEnded := err == nil || errors.As(err, &problem) && problem.Kind == ops.NotFound
	if !q.Kill || !hasEnded {
		return err
	}
	root := s.cfg.Bus.State().CIB
	if r, _ := procedure.Read(root); r != nil && r.ID != q.ID && r.State == ops.ProgressRunning {
		return ops.Problemf(ops.Failed, "another procedure is running; cancel that first")
	}
	var tasks []procedure.Task
	s.cfg.Background(func() { tasks = procedure.ListInspections(root, s.cfg.Bus.Now()) })
	for i, t := range tasks {
		tasks[i] = procedure.Task{Kind: procedure.Kill, Node: t.Node}
	}
	var failures []string
	results := s.perform(ctx, tasks)
	for _, t := range tasks {
		if why := results[t.Key()].Error; why != "" {
			failures = append(failures, t.Node+": "+why)
		}
	}
	if len(failures) > 0 {
		return &ops.Problem{Kind: ops.Failed, Msg: "cannot end the commands on " + strings.Join(failures, "; "),
			Remedy: `run "systemctl kill 'mainstay-job-*'" there`}
	}
	return nil
}

func (s *Service) end(ctx context.Context, user, id string) error {
	for {
		root := s.cfg.Bus.State().CIB
		r, err := procedure.Read(root)
		if err != nil {
			return err
		}
		if r == nil || r.ID != id || r.State != ops.ProgressRunning {
			return ops.Problemf(ops.NotFound, "procedure %s is not running", id)
		}
		if err := s.edit(ctx, user, root, r.Cancel(root, user, s.cfg.Bus.Now())); !ops.IsStale(err) || ctx.Err() != nil {
			return err
		}
	}
}

// List returns the latest procedure of each kind, newest first.
func (s *Service) List(ctx context.Context) ([]ops.Procedure, error) {
	s.saveReports()
	list, err := s.reports.load()
	if err != nil {
		return nil, err
	}
	ctx, cancel := s.cfg.Bus.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	if r, _ := procedure.Read(s.cfg.Bus.State().CIB); r != nil {
		if r.State == ops.ProgressRunning {
			r.Summary = r.Progress(s.fetchActivity(ctx))
		}
		list = append(slices.DeleteFunc(list, func(p ops.Procedure) bool { return p.Kind == r.Kind }), r.Procedure)
	}
	for i, p := range list {
		if procedure.IsUnobserved(p) {
			list[i] = s.fetchReport(ctx, p)
		}
	}
	slices.SortFunc(list, func(a, b ops.Procedure) int { return b.Started.Compare(a.Started) })
	for _, p := range list {
		for i, step := range p.Steps {
			if step.State == ops.ProgressFailed && step.LogFile != "" { // the file remains if the node does not respond
				t := procedure.Task{Kind: procedure.Output, Node: step.Node, ID: filepath.Base(filepath.Dir(step.LogFile))}
				p.Steps[i].Output = s.perform(ctx, []procedure.Task{t})[t.Key()].Output
			}
		}
	}
	return list, nil
}

// fetchReport replaces the report of a procedure whose end this node has missed, if another member saw it.
func (s *Service) fetchReport(ctx context.Context, own ops.Procedure) ops.Procedure {
	state := s.cfg.State()
	var tasks []procedure.Task
	for _, n := range state.Peers {
		if n.Member && n.Name != state.Self {
			tasks = append(tasks, procedure.Task{Kind: procedure.Report, Node: n.Name, ID: own.ID})
		}
	}
	for _, r := range s.perform(ctx, tasks) {
		if r.Report != nil {
			if err := s.reports.adopt(*r.Report); err != nil {
				s.cfg.Log.Error("cannot save the report of a procedure", "error", err)
			}
			return *r.Report
		}
	}
	return own
}

// FindReport returns the report of a procedure whose end this node has seen, or nil.
func (s *Service) FindReport(id string) *ops.Procedure {
	list, _ := s.reports.load() // List reports the error on this node
	for _, p := range list {
		if p.ID == id && !procedure.IsUnobserved(p) {
			return &p
		}
	}
	return nil
}

// fetchActivity asks the DC what the procedure is waiting for. That changes too often for the CIB.
func (s *Service) fetchActivity(ctx context.Context) string {
	state := s.cfg.State()
	if state.Coordinator == state.Self {
		return s.Activity()
	}
	t := procedure.Task{Kind: procedure.Activity, Node: state.Coordinator}
	return s.perform(ctx, []procedure.Task{t})[t.Key()].Output
}

// Activity returns what the procedure is waiting for, if this node is the DC.
func (s *Service) Activity() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.activity
}

// ListFailedDrills returns the steps of drills that have not passed since they failed.
func (s *Service) ListFailedDrills() []ops.ProcedureStep {
	failed, err := s.reports.archive.loadFailures()
	if err != nil {
		return []ops.ProcedureStep{{Node: s.cfg.State().Self, Detail: "the results of drills are unknown: " + err.Error()}}
	}
	return failed
}

// ListEnded returns this node's latest report of each kind, without asking other members.
func (s *Service) ListEnded() ([]ops.Procedure, error) { return s.reports.load() }
