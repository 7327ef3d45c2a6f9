package remote

import (
	"encoding/json"
	"net"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/internal/host"
)

// inertWatchdog is a real host whose watchdog never resets it.
type inertWatchdog struct{ host.Host }

func (inertWatchdog) WatchdogState() host.WatchdogState                     { return host.WatchdogState{Present: true} }
func (inertWatchdog) Arm(t, _ time.Duration, _ bool) (time.Duration, error) { return t, nil }

func TestStopDetaches(t *testing.T) {
	var records Records
	addr, _, _ := serveIn(t, t.TempDir(), "127.0.0.1:0", func(c *ServerConfig) {
		c.Host, c.Watchdog, records = inertWatchdog{c.Host}, true, c.Records
	})
	connect := func(id string) *member {
		m := newMember("a")
		m.start(addr, 1, id)
		await[Ended](t, m)
		return m
	}
	isAttachedAfterStop := func(m *member, params ...cib.Attr) bool {
		m.Run(2, agent.Call{Rsc: "far", Op: "stop", Params: params}, 1, "")
		if e := await[Ended](t, m); e.Tag != 2 || e.Result.RC != agent.OK {
			t.Fatalf("stop: %+v", e)
		}
		var k kept
		text, err := records.Load()
		if err != nil || json.Unmarshal(text, &k) != nil {
			t.Fatalf("stored state %q: %v", text, err)
		}
		return k.Attached
	}
	former, holder := connect("a"), connect("b")
	if !isAttachedAfterStop(former) {
		t.Error("a member that no longer has the connection detached the node")
	}
	if isAttachedAfterStop(holder) {
		t.Error("the node is still attached after the stop")
	}
	if !isAttachedAfterStop(connect("c"), cib.Attr{Name: agent.StayAttached, Value: "true"}) {
		t.Error("the target of a migration was detached")
	}
}

// greeter stands in for the loop: it accepts each greeting, and notes which link has ended.
type greeter struct {
	host.Host
	endedLink int
}

func (g *greeter) Inject(c host.Completion) {
	switch c := c.(type) {
	case greeting:
		c.hangUp()
		c.answer <- welcome{session: newSession(), link: 7}
	case ended:
		g.endedLink = c.link
	}
}

// A link that counted as up for ever would keep the watchdog fed.
func TestLinkBreaksDuringTheHandshake(t *testing.T) {
	member, node := net.Pipe()
	defer member.Close()
	go json.NewEncoder(member).Encode(frame{Hello: &hello{Node: "far"}})
	loop := &greeter{}
	if err := NewServer(ServerConfig{Host: loop}).speak(t.Context(), node); err == nil || loop.endedLink != 7 {
		t.Errorf("error %v; link %d has ended, want 7", err, loop.endedLink)
	}
}
