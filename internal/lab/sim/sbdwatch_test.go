package sim

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"mainstay/engine"
	"mainstay/fence"
	"mainstay/internal/node/sbdwatch"
	"mainstay/sbd"
)

// sbdHost is an sbdwatch.Host.
type sbdHost struct {
	pid     int
	broken  bool   // the process cannot be started
	watched string // all fence devices write to "shared"
}

func (h *sbdHost) FindProcess() int     { return h.pid }
func (h *sbdHost) HasPIDFile() bool     { return h.pid != 0 }
func (h *sbdHost) HasDisks(int) bool    { return true }
func (h *sbdHost) LostDisks(int) string { return "" }

func (h *sbdHost) ReadDiskIDs(lists []string) fence.DiskIDs {
	ids := fence.DiskIDs{Watched: h.watched}
	for _, list := range lists {
		ids.AddWritten(list, "shared")
	}
	return ids
}

func (h *sbdHost) restart() error {
	if h.broken {
		return errors.New("cannot open the disks")
	}
	h.pid = 1
	return nil
}

func (h *sbdHost) supervise(s *nodeServices) {
	ctx, w := context.Background(), sbdwatch.New(s.program, h, s.bus.Log, true, sbd.Timeouts{}, h.restart)
	s.Go(func() { w.Supervise(ctx, func(state engine.SBDState) { s.inject(state) }) })
	s.Go(func() { w.ReportDiskIDs(ctx, s.cib, func(ids engine.SBDDisks) { s.inject(ids) }) })
}

// Writing to an SBD disk always succeeds. Resources may be recovered only if the target reads that disk.
func TestSimSBDWatcher(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		nodes, hosts := []string{"n1", "n2", "n3"}, map[string]*sbdHost{}
		for _, name := range nodes {
			hosts[name] = &sbdHost{pid: 1, watched: "shared"}
		}
		root := parse(strings.ReplaceAll(string(siteCIB(nodes, nil, "n2").AppendXML(nil, true)), "fence_sim", "fence_sbd"))
		s := startSiteWith(t, seed, Options{Nodes: 3, CIB: root, RebootTime: time.Hour,
			hostServices: func(d *nodeServices) { hosts[d.machine.Name].supervise(d) }})
		*hosts["n2"] = []sbdHost{{watched: "shared"}, {watched: "shared", broken: true}, {pid: 1, watched: "other"}}[seed%3]
		canFence := seed%3 == 0
		if !canFence {
			s.Agents.BreakDevice("fence-n2", DeviceFault{Times: -1, Lie: true})
		}
		s.Run(s.Now + s.drawDelay(3*time.Second))
		s.perform(action{name: "replace the daemon", run: (*site).replaceDaemon}, s.Machines[s.rng.IntN(3)])
		s.Inject(Fault{Kind: Freeze, Node: "n2"})
		s.Run(s.Now + time.Minute)
		requireLaws(t, s)
		if owners := s.Agents.Owners("app"); len(owners) != 1 || (owners[0] != "n2") != canFence {
			t.Errorf("with the watcher %+v, app runs on %v", *hosts["n2"], owners)
		}
	})
}
