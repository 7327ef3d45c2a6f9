//go:build e2e && machines

package e2e

import (
	"context"
	"flag"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/drbd"
	"mainstay/internal/playground"
	"mainstay/ops"
	"mainstay/status"
)

var cuts = flag.Int("cuts", 6, "how often TestDRBDPowerCuts cuts the power")

// emulated bounds each wait for machines whose processors are emulated on a busy host.
const emulated = 10 * time.Minute

// openDRBD brings the guide's database up, with a client that writes rows.
func openDRBD(t *testing.T) *rig {
	t.Helper()
	g := &rig{Room: openIn(t, *dir+"-"+t.Name(), playground.Options{Scenario: playground.ScenarioDRBD}), ctx: t.Context()}
	var err error
	if g.writer, err = g.StartWriter(netip.AddrPortFrom(netip.MustParseAddr(playground.DRBDAddress), 3306), 100*time.Millisecond); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.writer.Stop)
	g.keepsRows(t, time.Now())
	return g
}

// keepsRows waits until the database takes a row after a moment, and checks that it has
// all that it ever acknowledged. It returns how long after the moment that row came.
func (g *rig) keepsRows(t *testing.T, after time.Time) time.Duration {
	t.Helper()
	ctx, cancel := context.WithTimeout(g.ctx, emulated)
	defer cancel()
	ack, err := g.writer.WaitAck(ctx, after)
	if err != nil {
		t.Fatalf("%v\n%s", err, g.describe())
	}
	var lost []playground.Ack
	g.eventually(t, emulated, "the rows to be read back", func() bool {
		lost, err = g.writer.Lost(ctx)
		return err == nil
	})
	if len(lost) > 0 {
		t.Fatalf("%d acknowledged rows are lost, first %+v\n%s", len(lost), lost[0], g.describe())
	}
	return ack.At.Sub(after).Round(time.Second)
}

// reaches waits for a state of the cluster, and returns it.
func (g *rig) reaches(t *testing.T, what string, ok func(*ops.Status) bool) (s *ops.Status) {
	t.Helper()
	g.cluster(t, emulated, what, func(now *ops.Status) bool { s = now; return ok(s) })
	return s
}

// mirrored waits until either node could take over, and returns the one with the database
// and the other.
func (g *rig) mirrored(t *testing.T) (primary, secondary string) {
	t.Helper()
	s := g.reaches(t, "both nodes to have the data", func(s *ops.Status) bool {
		if !calm(s) || !allOnline(s) || place(s, "p_mysql") == "" || len(in(s, "p_drbd_mysql", status.Unpromoted)) != 1 {
			return false
		}
		root := g.document(place(s, "p_mysql"))
		return drbd.Find(root, "mysql").Whole() && !strings.Contains(root.Path("configuration", "constraints").String(), drbd.BanPrefix)
	})
	primary = place(s, "p_mysql")
	return primary, g.others(primary)[0]
}

// document is the CIB of a node, nil if it does not answer.
func (g *rig) document(node string) *cib.Elem {
	c, err := g.Client(node)
	if err != nil {
		return nil
	}
	defer c.Close()
	root, _ := c.CIB(g.ctx)
	return root
}

// shows waits until a shell command in a machine prints all of some texts.
func (g *rig) shows(t *testing.T, node, command string, texts ...string) {
	t.Helper()
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for end := time.Now().Add(emulated); ; <-tick.C {
		ctx, cancel := context.WithDeadline(g.ctx, end)
		out, err := g.Exec(ctx, node, "sh", "-c", "exec 2>&1; "+command)
		cancel()
		if !slices.ContainsFunc(texts, func(s string) bool { return !strings.Contains(string(out), s) }) {
			return
		}
		if time.Until(end) < 10*time.Second {
			t.Fatalf("%s: %s: want %q, got %v:\n%s\n%s", node, command, texts, err, out, g.describe())
		}
	}
}

// TestDRBDPowerCuts cuts the power while a client writes: of the primary, of the secondary,
// or of both. No row that was acknowledged is missing afterwards.
func TestDRBDPowerCuts(t *testing.T) {
	g := openDRBD(t)
	for cut := 1; cut <= *cuts; cut++ {
		primary, secondary := g.mirrored(t)
		// A cut right after some row's answer finds the next one anywhere on its way.
		if _, err := g.writer.WaitAck(g.ctx, time.Now().Add(rand.N(time.Second))); err != nil {
			t.Fatal(err)
		}
		who, nodes := "the primary", []string{primary}
		switch cut % 6 {
		case 3:
			who, nodes = "the secondary", []string{secondary}
		case 0:
			who, nodes = "both", g.Nodes()
		}
		before := g.Cuts()
		g.cutPower(t, nodes...)
		at := time.Now()
		if len(nodes) == 1 {
			g.eventually(t, emulated, "the other node to fence it", func() bool { return g.Cuts() > before })
		}
		if who == "the primary" { // the rows must be on the survivor by itself
			g.reaches(t, "the other node to be promoted", func(s *ops.Status) bool {
				return slices.Equal(in(s, "p_drbd_mysql", status.Promoted), []string{secondary})
			})
		}
		g.restorePower(t, nodes...)
		away := g.keepsRows(t, at)
		acks, _, _ := g.writer.Acked()
		t.Logf("cut %d of %d, %s: rows again after %v; %d acknowledged, 0 lost", cut, *cuts, who, away, len(acks))
	}
}
