package labcmd

import (
	"cmp"
	"context"
	"fmt"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"mainstay/internal/face"
	"mainstay/internal/lab/sim"
	"mainstay/internal/node/process"
	"mainstay/internal/text/words"
)

// simOptions are the flags of "sim".
type simOptions struct {
	seed     uint64
	like     uint64
	commit   string
	only     []int
	drop     []string
	minimise bool
	config   bool
	log      bool
	search   time.Duration
	from     uint64
	years    float64
	seeds    uint64
	goOn     bool
}

// simCommand plays simulated clusters: one seed again, or ever new ones.
func (a *app) simCommand() *cobra.Command {
	var o simOptions
	c := &cobra.Command{
		Use: "sim", Short: "Run the deterministic fault simulator (for developers)", Hidden: true, // a tool for developers
		Long: "A seed determines a complete run: the cluster, its configuration, the faults and\n" +
			"the operator actions. The same build always reproduces it exactly. The\n" +
			"invariants in ARCHITECTURE.md are checked throughout, and the exit code is 1 if\n" +
			"one is violated. With --search, new seeds are run until one violates an\n" +
			"invariant.\n\n" +
			"With --years, each cluster lives for ten simulated years, with faults, operator\n" +
			"actions and upgrades at realistic rates (internal/lab/sim/rates.go). Idle time\n" +
			"is skipped.",
		Example: "  mainstay sim --seed 1514\n  mainstay sim --seed 1514 --commit 722d603 --minimise\n" +
			"  mainstay sim --seed 1514 --only 2,5 --drop n3,g1-0 --log\n  mainstay sim --seeds 100\n  mainstay sim --search 10m\n" +
			"  mainstay sim --years 100\n  mainstay sim --years 10 --seed 7",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := a.sameBuild(o.commit); err != nil {
				return err
			}
			process.TuneGC(a.Getenv, sim.Growth, process.RehearsalLimit)
			if err := o.check(c.Flags().Changed); err != nil {
				return err
			}
			if o.years == 0 && o.search == 0 && o.seeds == 0 {
				return a.simSeed(o)
			}
			ctx, stop := signal.NotifyContext(c.Context(), syscall.SIGTERM, syscall.SIGINT) // figures are told all the same
			defer stop()
			context.AfterFunc(ctx, stop) // a second signal ends it at once
			if o.years > 0 {
				return a.simYears(ctx, o)
			}
			return a.simSearch(ctx, o)
		},
	}
	f := c.Flags()
	f.Uint64Var(&o.seed, "seed", 0, "seed to run")
	f.Uint64Var(&o.like, "like", 0, "use this seed's mix of faults, operator actions and resources (default: --seed)")
	f.StringVar(&o.commit, "commit", "", "commit of the build that found the seed; the same seed produces a different run in other builds")
	f.IntSliceVar(&o.only, "only", nil, "run only the steps with these numbers")
	f.StringSliceVar(&o.drop, "drop", nil, "omit these parts of the cluster (nodes, links, resources, constraints, properties) and their steps")
	f.BoolVar(&o.minimise, "minimise", false, "omit all steps and parts of the cluster that are not needed to reproduce the failure")
	f.BoolVar(&o.config, "config", false, "print the cluster configuration")
	f.BoolVar(&o.log, "log", false, "print the daemons' logs")
	f.DurationVar(&o.search, "search", 0, "run new seeds for this long, or until one violates an invariant")
	f.Uint64Var(&o.seeds, "seeds", 0, "run this many seeds, starting at --seed or --from, or until one violates an invariant")
	f.BoolVar(&o.goOn, "keep-going", false, "report each failing seed and continue the search")
	f.Uint64Var(&o.from, "from", 0, "first seed of a search (default: derived from the current time)")
	f.Float64Var(&o.years, "years", 0, "simulate this many cluster-years, starting at --seed; --search limits the real time")
	return c
}

// check refuses flags that do not go together, and values that mean nothing.
func (o simOptions) check(said func(string) bool) error {
	many := o.years > 0 || o.search > 0 || o.seeds > 0
	switch {
	case said("years") && !(o.years > 0):
		return face.Failf(face.Usage, "--years must be greater than 0, not %v", o.years)
	case said("search") && o.search <= 0:
		return face.Failf(face.Usage, "--search must be greater than 0, not %v", o.search)
	case said("seeds") && o.seeds == 0:
		return face.Failf(face.Usage, "--seeds must be at least 1")
	case o.years > 0 && o.seeds > 0:
		return face.Failf(face.Usage, "--seeds cannot be combined with --years, which runs as many seeds as it needs")
	case o.goOn && (!many || o.years > 0):
		return face.Failf(face.Usage, "--keep-going requires --seeds or --search, and cannot be combined with --years")
	case !many && !said("seed"):
		return face.Failf(face.Usage, "one of --seed, --seeds, --search or --years is required")
	}
	for _, one := range []string{"only", "drop", "minimise", "config", "like"} {
		if many && said(one) {
			return face.Failf(face.Usage, "--%s applies to a single run; use --seed without --seeds, --search or --years", one)
		}
	}
	return nil
}

// sameBuild refuses a finding of another build: it is a different history here.
func (a *app) sameBuild(commit string) error {
	if commit = commitOf(commit); strings.HasPrefix(commitOf(a.Version), commit) || strings.HasSuffix(a.Version, "-g"+commit) {
		return nil
	}
	return face.Failf(face.Usage, "this is build %s, but the seed was found with %s, where it produces a different run\n"+
		"  remedy: git checkout %s && make build, or omit --commit to run the seed with this build", a.Version, commit, commit)
}

// commitOf returns the commit in a version such as 0.1.0+722d603.dirty, and any other text as it is.
func commitOf(version string) string {
	if _, build, ok := strings.Cut(version, "+"); ok {
		return strings.TrimSuffix(build, ".dirty")
	}
	return version
}

// replay is the line that plays a scenario again.
func (a *app) replay(o simOptions) string {
	line := fmt.Sprintf("mainstay sim --seed %d --commit %s", o.seed, a.Version)
	if o.like != 0 && o.like != o.seed {
		line += fmt.Sprintf(" --like %d", o.like)
	}
	if o.only != nil {
		words := make([]string, len(o.only))
		for i, n := range o.only {
			words[i] = strconv.Itoa(n)
		}
		line += " --only " + strings.Join(words, ",")
	}
	if len(o.drop) > 0 {
		line += " --drop " + strings.Join(o.drop, ",")
	}
	return line
}

// smaller checks what is to be left out of a scenario, and leaves it out.
func smaller(s sim.Scenario, o simOptions) (sim.Scenario, error) {
	for _, n := range o.only {
		if n < 1 || n > len(s.Steps) {
			return s, face.Failf(face.Usage, "--only: step %d does not exist; seed %d has steps 1 to %d", n, o.seed, len(s.Steps))
		}
	}
	parts := s.Parts()
	for _, p := range o.drop {
		if !slices.Contains(parts, p) {
			return s, face.Failf(face.Usage, "--drop: seed %d has no part %q\n  remedy: choose from %s", o.seed, p, strings.Join(parts, ", "))
		}
	}
	if o.only != nil {
		s = s.Only(o.only)
	}
	return s.Drop(o.drop), nil
}

func (a *app) simSeed(o simOptions) error {
	s := sim.Draw(o.seed, sim.ForSeed(cmp.Or(o.like, o.seed)))
	s.Options.Log = o.log
	if o.minimise {
		if o.only != nil || o.drop != nil {
			return face.Failf(face.Usage, "--minimise cannot be combined with --only or --drop")
		}
		o.only, o.drop = s.Minimise(func(steps, parts int) { a.Errorf("%d steps and %d parts remain\n", steps, parts) })
	}
	s, err := smaller(s, o)
	if err != nil {
		return err
	}
	out := a.Stdout
	if o.config {
		fmt.Fprintf(out, "%s\n", s.Options.CIB.AppendXML(nil, true))
	}
	r := s.Play()
	fmt.Fprintf(out, "%s on %s, token %v; use --config for nodes, timings and resources\n\n", words.Plural(s.Nodes(), "node"), words.Plural(s.Options.Links, "link"), s.Options.Token)
	fmt.Fprintf(out, "Steps, timed from the end of start-up (at %.3f s):\n%s\n", r.Up.Seconds(), s.List())
	fmt.Fprintf(out, "Timeline, in seconds from the start:\n%s\n", r.Timeline)
	fmt.Fprintf(out, "%d events in %v of simulated time; run hash %s\nfaults injected: %s\n", r.Events, r.Virtual.Round(time.Millisecond), r.Hash, r.Struck)
	return a.simVerdict(o, r)
}

// simVerdict tells what a history broke.
func (a *app) simVerdict(o simOptions, r sim.Result) error {
	if len(r.Problems) == 0 {
		fmt.Fprintln(a.Stdout, "all invariants held")
		return nil
	}
	for _, p := range r.Problems {
		fmt.Fprintln(a.Stdout, p)
	}
	remedy := ""
	if o.only == nil && o.drop == nil {
		remedy = "\n  minimise with: " + a.replay(o) + " --minimise"
	}
	return face.Failf(face.Error, "seed %d violates an invariant; reproduce with: %s%s", o.seed, a.replay(o), remedy)
}

// simSearch plays seeds until there were enough, the time is over, a law is broken, or
// it is interrupted; it tells in any case how much it played, and what struck.
func (a *app) simSearch(ctx context.Context, o simOptions) error {
	began := time.Now()
	seed := max(o.seed, o.from)
	switch {
	case seed == 0 && o.search > 0:
		seed = uint64(began.Unix()) * 1000
	case seed == 0:
		seed = 1
	}
	more := func(played int) bool {
		return ctx.Err() == nil && (o.search == 0 || time.Since(began) < o.search) && (o.seeds == 0 || uint64(played) < o.seeds)
	}
	mix := sim.NewMix()
	var guide sim.Guide
	var virtual time.Duration
	var found []error
	progress := a.everyMinute()
	for ; more(mix.Histories) && (found == nil || o.goOn); seed++ {
		like := guide.Next(seed)
		s := sim.Draw(seed, sim.ForSeed(like))
		r := s.Play()
		virtual += r.Virtual
		mix.Add(s, r)
		guide.Learn(like, r)
		if len(r.Problems) > 0 {
			one := simOptions{seed: seed, like: like}
			if o.goOn {
				fmt.Fprintf(a.Stdout, "== %s\n", a.replay(one))
			}
			found = append(found, a.simVerdict(one, r))
		}
		progress("%d runs up to seed %d, %d violated an invariant\n", mix.Histories, seed, len(found))
	}
	verdict, err := "all invariants held", cmp.Or(found...)
	if err != nil {
		verdict = fmt.Sprintf("%d violated an invariant", len(found))
	}
	fmt.Fprintf(a.Stdout, "%d runs, %d faults and operator actions, %.4f cluster-years of simulated time, %.0f times as fast as real time: %s\n"+
		"%s%s",
		mix.Histories, mix.Steps, float64(virtual)/float64(sim.Year), virtual.Seconds()/time.Since(began).Seconds(), verdict, mix, &guide)
	return err
}

// everyMinute returns a function that prints its line once a minute at most.
func (a *app) everyMinute() func(format string, args ...any) {
	last := time.Now()
	return func(format string, args ...any) {
		if time.Since(last) >= time.Minute {
			last = time.Now()
			a.Errorf(format, args...)
		}
	}
}

// simYears lets clusters live one after the other; it tells in any case how long
// they did and what befell them.
func (a *app) simYears(ctx context.Context, o simOptions) error {
	began := time.Now()
	ended := func() bool { return ctx.Err() != nil || o.search > 0 && time.Since(began) > o.search }
	var sum sim.Totals
	progress := a.everyMinute()
	var err error
	left := time.Duration(min(o.years, 290) * float64(sim.Year)) // one cluster lives for a generation at most
	for seed := max(o.seed, o.from, 1); left > 0 && err == nil && !ended(); seed++ {
		long := min(left, sim.Generation)
		r, t := sim.Live(seed, long, o.log, ended)
		sum.Add(t)
		progress("%.0f cluster-years up to seed %d\n", sum.Years, seed)
		o.years -= t.Years
		left = time.Duration(min(o.years, 290) * float64(sim.Year))
		if len(r.Problems) > 0 {
			err = a.lifeVerdict(seed, r, t)
		}
	}
	took := time.Since(began)
	fmt.Fprintf(a.Stdout, "%s%v of real time, %.0f years an hour\n", sum, took.Round(time.Second), sum.Years/took.Hours())
	if err == nil {
		fmt.Fprintln(a.Stdout, "all invariants held")
	}
	return err
}

// lifeVerdict tells how a life ended that broke a law.
func (a *app) lifeVerdict(seed uint64, r sim.Result, t sim.Totals) error {
	fmt.Fprintf(a.Stdout, "%s\n", r.Timeline)
	for _, p := range r.Problems {
		fmt.Fprintln(a.Stdout, p)
	}
	return face.Failf(face.Error, "seed %d violates an invariant after %.1f years; reproduce with: mainstay sim --years %d --seed %d --commit %s",
		seed, t.Years, sim.Generation/sim.Year, seed, a.Version)
}
