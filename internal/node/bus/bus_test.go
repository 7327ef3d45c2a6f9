package bus_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/engine"
	"mainstay/internal/check/bustest"
	"mainstay/internal/node/bus"
	"mainstay/member"
	"mainstay/protocol"
)

type message struct {
	ID       string
	Response bool
}

// Node n responds after n seconds, so the change falls before, between and after the responses.
func TestGatherAcrossMembershipChange(t *testing.T) {
	for _, members := range [][]member.NodeID{{1, 2}, {1, 3}, {1}, {1, 2, 3}, {1, 2, 3, 4}} {
		for at := time.Second / 2; at < 4*time.Second; at += time.Second {
			synctest.Test(t, func(t *testing.T) {
				n, topics := bustest.NewNetwork(protocol.Latest, 1, 2, 3, 4), map[member.NodeID]*bus.Topic[message]{}
				for id, b := range n.Buses {
					topics[id] = bus.Open(b, "test", func(_ member.NodeID, m message) {
						if !m.Response {
							b.AfterFunc(time.Duration(id)*time.Second, func() { topics[id].Send(message{m.ID, true}) })
						}
					})
				}
				n.Install(1, 2, 3)
				time.AfterFunc(at, func() { n.Install(members...) })
				var responses map[member.NodeID]message
				err := n.Buses[1].InOneMembership(t.Context(), func(ctx context.Context, s *engine.State) (err error) {
					id := n.Buses[1].NewID()
					responses, err = topics[1].Gather(ctx, bus.Request[message]{Message: message{ID: id},
						From: s.View.Members, IsResponse: func(m message) bool { return m == message{id, true} }})
					return err
				})
				got, want := slices.Sorted(maps.Keys(responses)), n.Buses[1].State().View.Members
				if err != nil || !slices.Equal(got, want) {
					t.Errorf("change to %v after %v: responses of %v, %v", members, at, got, err)
				}
			})
		}
	}
}

func TestCallAcrossMembershipChange(t *testing.T) {
	for name, c := range map[string]struct {
		before, during []member.NodeID
		requests       int
		want           error
	}{
		"the peer has left":  {[]member.NodeID{1, 3}, []member.NodeID{1, 3}, 0, bus.ErrLeft},
		"the peer leaves":    {[]member.NodeID{1, 2, 3}, []member.NodeID{1, 3}, 1, bus.ErrLeft},
		"a bystander leaves": {[]member.NodeID{1, 2, 3}, []member.NodeID{1, 2}, 1, nil},
		"a bystander joins":  {[]member.NodeID{1, 2}, []member.NodeID{1, 2, 3}, 1, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			n, requests := bustest.NewNetwork(protocol.Latest, 1, 2, 3), 0
			client := bus.OpenAddressed(n.Buses[1], "test", func(member.NodeID, message) {})
			var server *bus.Topic[message]
			server = bus.OpenAddressed(n.Buses[2], "test", func(from member.NodeID, _ message) {
				requests++
				time.AfterFunc(time.Minute, func() { server.SendTo(from, message{Response: true}) })
			})
			n.Install(c.before...)
			time.AfterFunc(time.Second, func() { n.Install(c.during...) })
			_, err := client.Call(t.Context(), 2, message{}, func(m message) bool { return m.Response })
			if !errors.Is(err, c.want) || requests != c.requests {
				t.Errorf("%s: %v after %d requests", name, err, requests)
			}
		})
	}
}

func TestRequestWaitsForSync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, began := bustest.NewBus(1, nil), time.Now()
		time.AfterFunc(time.Second, func() { b.Publish(&engine.State{Synced: true}) })
		err := b.InOneMembership(t.Context(), func(context.Context, *engine.State) error { return nil })
		if err != nil || time.Since(began) != time.Second {
			t.Errorf("%v after %v", err, time.Since(began))
		}
	})
}

func TestForeignMessagesAreIgnored(t *testing.T) {
	b := bustest.NewBus(1, nil)
	bus.OpenAddressed(b, "test", func(_ member.NodeID, m message) { t.Errorf("received %+v", m) })
	for _, payload := range []string{"", "test 1", "test 1\n{", "test 12\n{}", "test\n{}", "other 1\n{}"} {
		b.Deliver(2, []byte(payload))
	}
}

func TestArrivals(t *testing.T) {
	var arrivals bus.Arrivals
	var got []bool
	for i, members := range [][]member.NodeID{{1}, {1, 2, 3}, {1, 2, 3}, {1, 4}, {1}} {
		state := engine.State{Synced: true, View: member.View{Ring: member.RingID{Seq: uint64(i)}, Members: members}}
		got = append(got, arrivals.Observe(state))
		if arrivals.Observe(state) {
			t.Errorf("membership %d is reported twice", i)
		}
	}
	if want := "[true true true true false]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}
