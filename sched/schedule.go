package sched

import (
	"slices"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/sched/act"
	"mainstay/sched/agenda"
	"mainstay/sched/constraint"
	"mainstay/sched/emit"
	"mainstay/sched/model"
	"mainstay/sched/order"
	"mainstay/sched/place"
	"mainstay/sched/preference"
	"mainstay/sched/report"
	"mainstay/sched/setting"
	"mainstay/sched/show"
	"mainstay/sched/state"
	"mainstay/sched/unpack"
	"mainstay/status"
)

// planner is a plan in the making. Each phase is a type of its own that knows those
// before it, and nothing of those behind it.
type planner struct {
	*model.World
	in     Input
	memory *memory
	tour   tour

	adjusted adjustments // see trial.go

	settings *setting.Reader
	agenda   *agenda.Agenda
	prefs    *preference.Preferences
	unpacker *unpack.Unpacker
	judge    *state.Judge
	binder   *constraint.Binder
	placer   *place.Placer
	notifier *act.Notifier
	maker    *act.Maker
	solver   *order.Solver
	writer   *emit.Writer
	display  *show.Display
}

// memory is what is known from former plans.
type memory struct {
	settings setting.Memory
	archive  state.Archive
	written  emit.Memory

	cancelled func() bool // of the present call; may be nil
}

// newPlan is a plan of which nothing is known yet.
func newPlan(in Input, m *memory, s *model.Scratch) *planner {
	w := &model.World{Asked: in.Options, Unproven: in.Unproven, Now: in.Now, Root: in.CIB, Conf: m.settings.Conf, Scratch: s, Checkpoint: m.checkpoint}
	p := &planner{World: w, in: in, memory: m}
	p.tour = whole{p}
	p.settings = setting.New(w, &m.settings)
	p.agenda = agenda.New(w, p.settings)
	p.prefs = preference.New(w, p.agenda)
	p.unpacker = unpack.New(w, p.settings)
	p.judge = state.New(w, p.settings, p.agenda, p.prefs, p.unpacker, &m.archive)
	p.binder = constraint.New(w, p.settings, p.agenda, p.prefs, p.judge)
	p.placer = place.New(w, p.prefs, p.judge)
	p.notifier = act.NewNotifier(w, p.agenda)
	p.maker = act.New(w, p.settings, p.agenda, p.judge, p.notifier)
	p.solver = order.New(w, p.agenda, p.prefs, p.placer)
	p.writer = emit.New(w, p.settings, p.agenda, &m.written)
	p.display = show.New(w, p.agenda, p.judge)
	return p
}

// unpack reads configuration and status.
func (p *planner) unpack() {
	p.unpacker.ReadOptions()
	p.unpacker.ReadNodes()
	p.unpacker.FindFencing()
	p.unpacker.ReadResources(nil)
	p.unpackState()
}

// unpackState reads the status, once the resources are known.
func (p *planner) unpackState() {
	for _, r := range p.All {
		p.prefs.AllowTable(r)
		if want, ok := r.TargetRole(); ok {
			r.NextRole = want
		}
		r.Prio0 = r.Priority
	}
	p.judge.ReadStatus()
	p.judge.StopContainers()
}

// plan goes through the phases behind unpack.
func (p *planner) plan() *Result {
	res := &Result{Status: p.display.Status()}
	p.tour.status(res.Status)
	p.beforePlacement()
	res.Status.Bans = p.tour.bans()
	slices.Reverse(res.Status.Bans) // the last first, as Pacemaker tells them
	p.binder.LockToShutdown()
	p.binder.AvoidPendingFencing()
	p.placer.Prepare()
	p.tour.place(func(r *model.Resource) { p.placer.Place(r, nil, true) })
	p.placer.ShowCapacities("Remaining")
	p.afterPlacement()
	p.agenda.EachOrdering(p.solver.Apply)
	p.solver.Settle()
	p.eachTop(func(top *model.Resource) {
		top.Each(func(r *model.Resource) {
			if r.Kind == model.Clone {
				p.solver.SumUp(r)
				p.notifier.Notify(r)
			}
		})
	})
	p.display.Waits()
	res.Summary = p.tour.summary(p.display.NodeLines())
	res.Graph = p.tour.graph()
	if p.Asked.Dot {
		res.Dot = p.writer.Dot(p.Asked.All)
	}
	res.Perils = p.display.Perils()
	res.Scores, res.Reasons, res.Warnings = p.Scores, p.Reasons, p.Warnings
	res.RecheckAt = p.Recheck
	return res
}

// beforePlacement reads the constraints and lets preferences count.
func (p *planner) beforePlacement() {
	p.binder.ApplyHealth()
	p.tour.constraints(p.binder.Read)
	p.prefs.ApplyLocations()
	p.binder.MarkFailures()
	p.eachSpot(p.adjusted.avoided, p.avoid)
	p.eachSpot(p.adjusted.forgiven, p.forgive)
	p.binder.ApplyStickiness()
	p.eachTop(constraint.ApplyExclusive)
	p.eachTop(p.binder.Imply)
	p.judge.CheckChanged()
}

// afterPlacement makes the actions.
func (p *planner) afterPlacement() {
	p.judge.CheckPlaced()
	p.clearForRetries()
	p.maker.ProbeAll()
	p.maker.ForgetRemoved()
	p.eachTop(p.maker.Create)
	p.maker.UpdateWatches()
	p.maker.OrderRemote()
	p.maker.FenceAndShutDown()
	p.maker.TellMaintenance()
}

func (p *planner) eachTop(do func(*model.Resource)) {
	for _, r := range p.Top {
		p.Checkpoint()
		do(r)
	}
}

// whole is the tour through everything.
type whole struct{ p *planner }

func (w whole) status(c *status.Cluster) { w.p.display.Resources(c) }

func (w whole) constraints(read func(*cib.Elem)) {
	for _, e := range w.p.Conf.Child("constraints").Kids() {
		read(e)
	}
}

func (w whole) bans() []status.Ban { return slices.Clone(w.p.binder.Bans) }

func (w whole) place(put func(*model.Resource)) { w.p.eachTop(put) }

func (w whole) graph() *graph.Graph { return w.p.writer.Graph() }

func (w whole) summary(lines []report.SummaryLine) []report.SummaryLine {
	lines = slices.Grow(lines, len(w.p.All))
	for _, r := range w.p.Top {
		lines = w.p.display.Summarize(r, lines)
	}
	return lines
}
