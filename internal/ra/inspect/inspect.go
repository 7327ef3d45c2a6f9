// Package inspect examines a host for what resources need in order to start.
//
// It runs in a process of its own (Launcher), so that a hung file system cannot block the daemon,
// and so that it can be killed when a resource has to start or stop. It changes nothing: it only
// reads, and runs agents and configuration tests in a sandbox. The exception is the operator's check.
//
// Whatever cannot be seen from this node is left out and is never a problem: files on storage that
// is mounted elsewhere, and devices and networks that another resource would provide first.
package inspect

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mainstay/agent"
	"mainstay/doctor/inspection"
	"mainstay/internal/pure/exposure"
	"mainstay/ops"
)

// limits bound an inspection, so that it ends before "mainstay doctor --refresh" gives up.
type limits struct {
	mount    time.Duration // for a network file system to respond
	program  time.Duration // for one program
	programs time.Duration // after which no further program is started
	subject  time.Duration
	total    time.Duration
}

func defaultLimits() limits {
	return limits{mount: 5 * time.Second, program: 15 * time.Second, programs: 20 * time.Second, subject: 25 * time.Second, total: 38 * time.Second}
}

// round is what the examinations of one request share. One that was given up may still be running.
type round struct {
	inspection.Request
	limits  limits
	began   time.Time
	root    string // of units and OCF agents
	mounts  func() mountTable
	network func() network

	mu      sync.Mutex
	next    inspection.Memory
	answers map[string]any  // see remember
	claimed map[uint16]bool // ports of the active resources
}

// Inspect examines the subjects of a request, one after the other, and meanwhile its claims.
func Inspect(request inspection.Request) inspection.Response {
	units := make(chan []ops.ResourceProblem, 1)
	go func() { units <- checkClaims(request.Claims) }()
	gateway := make(chan []ops.ResourceProblem, 1)
	go func() { gateway <- checkGateway() }()
	response := newRound(request, "/", defaultLimits()).run()
	response.Listeners = checkExposure(exposure.PolicyFile)
	response.Units, response.Gateway = <-units, <-gateway
	return response
}

func newRound(request inspection.Request, root string, l limits) *round {
	return &round{Request: request, limits: l, began: time.Now(), root: root, mounts: sync.OnceValue(readMounts), network: sync.OnceValue(readNetwork),
		next: inspection.Memory{Digests: map[string]string{}, Runs: map[string]inspection.Outcome{}}, answers: map[string]any{}, claimed: map[uint16]bool{}}
}

func (r *round) run() inspection.Response {
	r.resolveStorage()
	results := map[string]inspection.Result{}
	activeFirst := func(a, b inspection.Subject) int { return cmp.Compare(b.Role, a.Role) } // they claim their ports
	for _, s := range slices.SortedStableFunc(slices.Values(r.Subjects), activeFirst) {
		results[s.ID] = r.examineBounded(s)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return inspection.Response{Results: results, Memory: inspection.Memory{Digests: maps.Clone(r.next.Digests), Runs: maps.Clone(r.next.Runs)}}
}

func (r *round) examineBounded(s inspection.Subject) inspection.Result {
	left := r.limits.total - time.Since(r.began)
	if left <= 0 {
		return inspection.Result{Role: s.Role, Partial: true, Incomplete: "the inspection ran out of time"}
	}
	e := r.newExam(s)
	if result, ok := within(min(left, r.limits.subject), e.examine); ok {
		return result
	}
	why := "the inspection did not finish in time"
	if path := e.position.Load(); path != nil {
		why += "; it had reached " + *path
	}
	result := inspection.Result{Role: s.Role, Partial: true, Incomplete: why}
	if left >= r.limits.subject { // otherwise the other subjects are to blame
		result.Problems = []inspection.Problem{{Kind: ops.StartAtRisk, Name: s.ID, Detail: why}}
	}
	return result
}

// within abandons work that takes too long, because a system call on a hung mount cannot be interrupted.
func within[T any](limit time.Duration, work func() T) (result T, finished bool) {
	done := make(chan T, 1)
	go func() { done <- work() }()
	select {
	case result = <-done:
		return result, true
	case <-time.After(limit):
		return result, false
	}
}

// remember computes an answer once per round.
func remember[T any](r *round, question string, compute func() T) T {
	r.mu.Lock()
	known, ok := r.answers[question].(T)
	r.mu.Unlock()
	if ok {
		return known
	}
	answer := compute()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.answers[question] = answer
	return answer
}

// exam is the examination of one subject.
type exam struct {
	*round
	inspection.Subject
	result   inspection.Result
	position atomic.Pointer[string] // the path that is being looked at

	opaque, opaquePending bool     // a prerequisite may provide any file; and it is not active here
	sharesStorage         bool     // a prerequisite mounts a file system
	user                  account  // that the service runs as
	environment           []string // that it gets
	created               []string // directories that are created when it starts
	bound                 []string // paths at which it sees something else than this process does
	prepared              bool     // unknown commands run before it starts, and may create what is missing

	indirect    bool     // a file on shared storage is being read
	unseen      int      // paths that could not be examined
	usedStorage []string // mount points
	marks       []string // for the fingerprint
	stamps      []string // further inputs of the programs that are run
}

func (r *round) newExam(s inspection.Subject) *exam {
	e := &exam{round: r, Subject: s, result: inspection.Result{Role: s.Role}, user: account{name: "root"}}
	for _, p := range s.Prerequisites {
		if mayProvideAnything(p.Agent) {
			e.opaque, e.opaquePending = true, e.opaquePending || !p.Active
		}
		e.sharesStorage = e.sharesStorage || mountsStorage(p.Agent)
	}
	return e
}

func (e *exam) examine() inspection.Result {
	e.marks = append(e.marks, fmt.Sprintf("%s %q", e.Agent, e.Params))
	hasOwnCheck := e.findOwnCheck()
	known := e.examineAgent()
	e.examineReferenced()
	if hasOwnCheck {
		e.runOwnCheck()
	} else if !known {
		e.giveUp(fmt.Sprintf("what %s needs is not known; set readiness-validate=true or supply a check", e.Agent))
	}
	e.result.Fingerprint = digest(e.marks)
	return e.result
}

// examineAgent reports whether the needs of the agent are known.
func (e *exam) examineAgent() bool {
	call := agent.Call{Name: e.Agent, Rsc: e.ID, Op: "start"}
	cmd, err := e.newRunner().Command(call)
	switch {
	case err == nil && cmd.Unit != "":
		return e.examineUnit(cmd.Unit)
	case err == nil: // otherwise the agent is built in, or reported as missing
		e.noteProgram(cmd.Path, e.find(cmd.Path))
	}
	if e.Agent.Class != "ocf" {
		return e.examineInitScript()
	}
	known := e.examineParameters()
	return err == nil && e.validate(cmd.Path) || known
}

// examineReferenced looks at what only the active node could discover.
func (e *exam) examineReferenced() {
	if e.Role != inspection.Inactive {
		return
	}
	for _, t := range e.Referenced {
		switch t.Kind {
		case inspection.Port:
			e.needFreePort(t.Name)
		case inspection.File:
			if f := e.find(t.Name); f.state != unseen {
				e.addTrait(inspection.Trait{Kind: t.Kind, Name: t.Name, Value: f.presence()})
			}
		}
	}
}

// maxProblems and maxTraits bound the size of a report.
const maxProblems, maxTraits = 8, 500

func (e *exam) report(kind ops.ResourceProblemKind, name, format string, args ...any) {
	same := func(p inspection.Problem) bool { return p.Kind == kind && p.Name == name }
	if !slices.ContainsFunc(e.result.Problems, same) && len(e.result.Problems) < maxProblems {
		e.result.Problems = append(e.result.Problems, inspection.Problem{Kind: kind, Name: name, Detail: fmt.Sprintf(format, args...)})
	}
}

func (e *exam) lack(name, format string, args ...any) {
	e.report(ops.RequirementMissing, name, format, args...)
}

func (e *exam) cannotStart() bool {
	return slices.ContainsFunc(e.result.Problems, func(p inspection.Problem) bool { return ops.ResourceProblem{Kind: p.Kind}.PreventsStart() })
}

// giveUp records that a check has no result.
func (e *exam) giveUp(why string) { e.result.Incomplete = cmp.Or(e.result.Incomplete, why) }

func (e *exam) addTrait(t inspection.Trait) {
	switch {
	case slices.ContainsFunc(e.result.Traits, func(x inspection.Trait) bool { return x.Kind == t.Kind && x.Name == t.Name }):
	case len(e.result.Traits) < maxTraits:
		e.result.Traits = append(e.result.Traits, t)
	default:
		e.result.Partial = true
	}
}

// mark adds to the fingerprint, unless the node can see the fact only while the resource is active.
func (e *exam) mark(shared bool, parts ...any) {
	if text := fmt.Sprintln(parts...); shared || e.indirect {
		e.stamps = append(e.stamps, text)
	} else {
		e.marks = append(e.marks, text)
	}
}

func digest(parts ...any) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", parts))
	return fmt.Sprintf("%x", sum[:8])
}
