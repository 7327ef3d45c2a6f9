package audit

import (
	"testing"
	"testing/synctest"

	"mainstay/internal/check/bustest"
	"mainstay/internal/node/bus"
	"mainstay/internal/node/workqueue"
	"mainstay/ops"
	"mainstay/protocol"
)

func TestNodeThatReturnsAsDCCatchesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := bustest.NewNetwork(protocol.Latest, 1, 2)
		open := func(b *bus.Bus) *Log {
			return New(Config{Dir: t.TempDir(), Log: b.Log, Bus: b, Queue: &workqueue.Queue{}})
		}
		away, stayed := open(n.Buses[1]), open(n.Buses[2])
		n.State.Coordinator = 2
		n.Install(2)
		stayed.Record(ops.Deed{User: "ann"})
		stayed.EndSession("s")
		synctest.Wait()
		n.State.Coordinator = 1
		n.Install(1, 2)
		synctest.Wait()
		if entries := away.Read(ops.ReadLog{}); len(entries) != 1 || len(away.over) != 1 {
			t.Errorf("it has the entries %v, and knows that the sessions %v have ended", entries, away.over)
		}
	})
}
