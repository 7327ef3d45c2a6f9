package audit

import (
	"fmt"
	"testing"
	"time"

	"mainstay/engine"
	"mainstay/internal/check/bustest"
	"mainstay/internal/node/workqueue"
	"mainstay/member"
	"mainstay/ops"
)

// circle is some logs whose messages reach all of them in one order.
type circle struct {
	all   []*Log
	queue [][]byte
	work  workqueue.Queue
}

func (c *circle) add(dir string) *Log {
	b := bustest.NewBus(member.NodeID(len(c.all)+1), func(payload []byte) { c.queue = append(c.queue, payload) })
	l := New(Config{Dir: dir, Log: b.Log, Queue: &c.work, Bus: b})
	c.all = append(c.all, l)
	return l
}

// deliver passes on what was sent, until nobody sends any more.
func (c *circle) deliver() {
	for len(c.queue) > 0 {
		next := c.queue[0]
		c.queue = c.queue[1:]
		for _, l := range c.all {
			l.bus.Deliver(1, next)
		}
	}
}

// Members keep the same record of what users did; one that joins gets what it missed, and a
// daemon that starts anew has what it had.
func TestReplication(t *testing.T) {
	c, dir := &circle{}, t.TempDir()
	a := c.add(dir)
	do := func(i int) {
		a.Record(ops.Deed{At: time.Unix(int64(i), 0).UTC(), User: "ann", Did: fmt.Sprintf("mainstay resource stop r%d", i)})
	}
	for i := range 10 {
		do(i)
	}
	a.OpenConsoles()
	a.EndSession("session-1")
	c.deliver()

	late, opened, ended := c.add(t.TempDir()), make(chan struct{}), ""
	late.OnConsoleOpened, late.OnSessionEnded = func() { close(opened) }, func(s string) { ended = s }
	for _, l := range c.all {
		l.follow(engine.State{Synced: true, Coordinator: 1, View: member.View{Members: []member.NodeID{1, 2}}})
	}
	c.deliver()
	<-opened
	if got := late.Read(ops.ReadLog{}); len(got) != 10 || got[0].Did != "mainstay resource stop r9" || ended != "session-1" {
		t.Errorf("the one that joined has %+v, and ended %q", got, ended)
	}
	if got := late.Read(ops.ReadLog{Resource: "r3"}); len(got) != 1 {
		t.Errorf("about r3: %+v", got)
	}
	if got := late.Read(ops.ReadLog{User: "joe"}); len(got) != 0 {
		t.Errorf("of joe: %+v", got)
	}
	for i := range 2*maxEntries + 10 { // the file begins anew in between
		do(i + 10)
		c.deliver()
	}
	c.work.Wait(t.Context())
	again := (&circle{}).add(dir)
	again.Load()
	if got := again.Read(ops.ReadLog{Limit: 5000}); len(got) != maxEntries || !again.isOpen || got[0] != a.Read(ops.ReadLog{})[0] {
		t.Errorf("after a start anew there are %d, the newest %+v; open: %t", len(got), got[0], again.isOpen)
	}
}
