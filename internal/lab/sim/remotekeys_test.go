package sim

import (
	"testing"
	"time"

	"mainstay/ops"
)

// startSiteWith boots whole nodes whose remote nodes have keys.
func startSiteWith(t *testing.T, seed uint64, o Options) *site {
	t.Helper()
	o.Services, o.Token, o.Tolerance, o.Log = true, time.Second, 15*time.Second, *logs
	c := newTest(t, seed, o)
	t.Cleanup(c.tasks.close)
	for _, remote := range c.outposts {
		remote.disk.files[keyFile] = c.Machines[0].disk.files[keyFile]
	}
	c.Boot()
	c.site.judge()
	requireLaws(t, c.site)
	return c.site
}

func (s *site) drawDelay(limit time.Duration) time.Duration {
	return time.Duration(s.rng.Int64N(int64(limit)))
}

// However a rotation ends, a remote node that runs resources must accept the next connection.
func TestSimRemoteKeys(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		remotes := []string{"far"}
		s := startSiteWith(t, seed, Options{Nodes: 2, Remotes: remotes, CIB: siteCIB([]string{"n1", "n2"}, remotes, "far")})
		far, began := s.Machine("far"), s.Now
		rotate, first := action{name: "rotate the key", run: requesting(ops.Rekey{})}, far.storedKeys()[0]
		replace := action{name: "replace the daemon", run: (*site).replaceDaemon}
		if seed%2 == 0 {
			s.Inject(Fault{Kind: DiskFull, Node: "far"})
		}
		for _, victim := range s.Physical() {
			s.after(s.drawDelay(time.Second)>>s.rng.IntN(6), func() { _ = s.replaceDaemon(victim) })
			s.perform(rotate, s.Machines[s.rng.IntN(2)])
			s.perform(replace, far.Governor())
		}
		far.disk.fault = diskWell
		s.perform(rotate, far)
		s.perform(replace, far)
		s.judge()
		s.checkUndisturbed(began, "after key rotations")
		if requireLaws(t, s); far.hasKey(first) || len(far.storedKeys()) != 1 {
			t.Errorf("the remote node has the keys %q", far.storedKeys())
		}
	})
}
