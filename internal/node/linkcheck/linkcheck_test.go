package linkcheck

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"mainstay/internal/check/bustest"
	"mainstay/member"
	"mainstay/protocol"
)

// lab is three members with two links on loopback addresses. The "file" is a Table in JSON.
type lab struct {
	t        *testing.T
	current  Table
	checkers map[member.NodeID]*Checker
	port     int

	blocked string // the members' own sockets send nothing to endpoints that begin with this
	network *bustest.Network
	confuse func(self member.NodeID, next Table) error
}

func (l *lab) at(address string) string { return fmt.Sprintf("%s:%d", address, l.port) }

func newLab(t *testing.T) *lab {
	l := &lab{t: t, current: Table{}, checkers: map[member.NodeID]*Checker{}}
	l.network = bustest.NewNetwork(protocol.Latest, 1, 2, 3)
	for id := member.NodeID(1); id <= 3; id++ {
		var sockets []*net.UDPConn
		for link := range 2 {
			socket, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 2, byte(link), byte(id)), Port: l.port})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { socket.Close() })
			l.port, sockets = socket.LocalAddr().(*net.UDPAddr).Port, append(sockets, socket)
			l.current[id] = append(l.current[id], socket.LocalAddr().String())
		}
		c := New(Config{probeTimeout: time.Second, Name: func(n member.NodeID) string { return "n" + n.String() },
			Bus: l.network.Buses[id], Addresses: net.InterfaceAddrs,
			Resolve: func(text []byte, _ []member.NodeID) (Table, Table, error) { return l.resolve(id, text) },
			Send: func(link int, to string, data []byte) {
				if address, err := net.ResolveUDPAddr("udp", to); err == nil && (l.blocked == "" || !strings.HasPrefix(to, l.blocked)) {
					sockets[link].WriteToUDP(data, address)
				}
			}})
		l.checkers[id] = c
		t.Cleanup(c.Cancel)
		for link, socket := range sockets {
			go func() {
				for buffer := make([]byte, 256); ; {
					n, from, err := socket.ReadFromUDP(buffer)
					if err != nil {
						return
					}
					c.Receive(link, from.String(), buffer[:n])
				}
			}()
		}
	}
	return l
}

func (l *lab) resolve(self member.NodeID, text []byte) (current, next Table, err error) {
	if err = json.Unmarshal(text, &next); err == nil && l.confuse != nil {
		err = l.confuse(self, next)
	}
	return l.current, next, err
}

func (l *lab) verify(ctx context.Context, change func(*lab, Table)) string {
	next := Table{}
	for id, links := range l.current {
		next[id] = append([]string{}, links...)
	}
	change(l, next)
	text, err := json.Marshal(next)
	if err != nil {
		l.t.Fatal(err)
	}
	problems := l.checkers[1].Verify(ctx, text, []member.NodeID{1, 2, 3}, l.current.Differs(next))
	return strings.ReplaceAll(strings.Join(problems, "; "), fmt.Sprintf(":%d", l.port), "")
}

func moveN2(l *lab, next Table) { next[2][0] = l.at("127.2.0.22") }

func dropLink0(_ *lab, next Table) {
	for id := range next {
		next[id][0] = ""
	}
}

func TestVerify(t *testing.T) {
	for _, c := range []struct {
		name, blocked string
		change        func(*lab, Table)
		want          string
	}{
		{"nothing changes while all links are down", "127.", func(*lab, Table) {}, ""},
		{"new address", "", moveN2, ""},
		{"new address while the other link is down", "127.2.1.", moveN2, ""},
		{"new link", "", func(l *lab, next Table) {
			for id := range next {
				next[id] = append(next[id], l.at("127.2.2."+id.String()))
			}
		}, ""},
		{"link removed", "", dropLink0, ""},
		{"typo", "", func(l *lab, next Table) { next[2][0] = l.at("203.0.113.222") }, "n2 does not have the address 203.0.113.222 (link 0)"},
		{"address of another link", "", func(_ *lab, next Table) { next[2][0], next[2][1] = next[2][1], "" },
			"n2 cannot bind to 127.2.1.2 (link 0): another link or program uses it"},
		{"firewall", "127.2.0.22", moveN2, "n2 receives nothing from n1 on link 0 (UDP from 127.2.0.1 to 127.2.0.22); n2 receives nothing from n3 on link 0 (UDP from 127.2.0.3 to 127.2.0.22)"},
		{"last working link removed", "127.2.1.3", dropLink0, "n3 would have no working link to n1; n3 would have no working link to n2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t)
			l.blocked = c.blocked
			for range 2 { // the first check must release its sockets
				if got := l.verify(t.Context(), c.change); got != c.want {
					t.Errorf("got  %q\nwant %q", got, c.want)
				}
			}
		})
	}
}

func TestMembersResolveNamesDifferently(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.confuse = func(self member.NodeID, next Table) error {
		if self == 3 {
			moveN2(l, next)
		}
		return nil
	}
	if got := l.verify(t.Context(), func(*lab, Table) {}); !strings.Contains(got, "n3 receives nothing from n2 on link 0") {
		t.Errorf("got %q", got)
	}
}

func TestUnknownIsAProblem(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.network.Deaf.Store(member.NodeID(3), true)
	l.confuse = func(self member.NodeID, _ Table) error {
		if self == 2 {
			return errors.New("no such host")
		}
		return nil
	}
	if got, want := l.verify(t.Context(), moveN2), "n2 cannot use the file: no such host; n3 did not respond"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFailedLookupMattersOnlyForAChange(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.confuse = func(_ member.NodeID, next Table) error {
		next[2] = l.current[2]
		return errors.New("timeout")
	}
	if got := l.verify(t.Context(), func(*lab, Table) {}); got != "" {
		t.Errorf("without a change: %q", got)
	}
	if got := l.verify(t.Context(), moveN2); !strings.Contains(got, "n3 cannot use the file: timeout") {
		t.Errorf("with a change: %q", got)
	}
}

// A reload that overtakes a check must be able to bind the addresses that the check holds.
func TestCancelReleasesSockets(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.network.Deaf.Store(member.NodeID(3), true) // keeps the check in its first round
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan string)
	go func() { done <- l.verify(ctx, moveN2) }()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for bound := false; !bound; {
		select {
		case got := <-done:
			t.Fatalf("the check ended with %q", got)
		case <-tick.C:
		}
		if trial := l.checkers[2].current(); trial != nil {
			trial.mu.Lock()
			bound = len(trial.sockets) > 0
			trial.mu.Unlock()
		}
	}
	l.checkers[2].Cancel()
	if socket, err := net.ListenPacket("udp", l.at("127.2.0.22")); err != nil {
		t.Error(err)
	} else {
		socket.Close()
	}
	cancel()
	if <-done == "" {
		t.Error("a cancelled check has succeeded")
	}
}
