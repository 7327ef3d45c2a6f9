package wire

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"

	"mainstay/member"
)

// pathMTUOf is what node 1 knows of its path to node 2 on a link.
func (l *lab) pathMTUOf(link int) int { return l.nodes[1].mux.Links()[link].MTU }

// wantMTU checks that the limit was found for packets of a size.
func (l *lab) wantMTU(link, packet int) {
	l.t.Helper()
	if got := l.pathMTUOf(link); got > packet-Overhead || got < packet-Overhead-exact {
		l.t.Errorf("link %d: payloads of %d bytes, want %d", link, got, packet-Overhead)
	}
}

func TestPathMTUIsFound(t *testing.T) {
	for _, packet := range []int{560, 900, 1232, 1300, 1440} {
		l := newLab(t, 61, 2, 1, nil)
		l.narrow = map[int]int{0: packet}
		l.run(6 * time.Second)
		l.wantMTU(0, packet)
		l.want(1, "alarm narrow-link", 1)
		l.narrow = nil
		l.run(15 * time.Second)
		l.wantMTU(0, DefaultMTU+Overhead)
		l.want(1, "up=false", 0)
	}
}

// TestPayloadsInPieces: whatever fits no packet of the path arrives in pieces, once.
func TestPayloadsInPieces(t *testing.T) {
	l := newLab(t, 62, 3, 2, func(c *Config) { c.Mode = Active })
	l.narrow = map[int]int{0: 700}
	l.run(6 * time.Second)
	sizes := []int{1, 499, 500, 651, 652, 653, 1400, 1401, 9000, MaxPayload}
	for _, n := range sizes {
		l.nodes[1].step(Outgoing{0, bytes.Repeat([]byte{byte(n)}, n)})
	}
	l.run(time.Second)
	for _, id := range []int{2, 3} {
		var got []int
		for _, g := range l.nodes[member.NodeID(id)].got {
			got = append(got, len(g.data))
			if bytes.Count([]byte(g.data), []byte{g.data[0]}) != len(g.data) {
				t.Errorf("node %d: a payload of %d bytes is damaged", id, len(g.data))
			}
		}
		if len(got) != len(sizes) {
			t.Errorf("node %d got payloads of %v bytes, want %v in any order", id, got, sizes)
		}
	}
	l.want(2, "alarm damaged", 0)
}

// TestPathShrinksUnderTraffic: a path that begins to lose large packets, silently,
// is found out long before the token is missed.
func TestPathShrinksUnderTraffic(t *testing.T) {
	l := newLab(t, 63, 2, 1, nil)
	l.run(5 * time.Second)
	sent := 0
	l.every(5*time.Millisecond, func() bool {
		sent++
		l.nodes[1].step(Outgoing{2, append(fmt.Appendf(nil, "%d ", sent), make([]byte, 1300)...)})
		return true
	})
	l.run(time.Second)
	l.narrow = map[int]int{0: 1000}
	cut := l.now
	l.run(3 * time.Second)
	longest, last := time.Duration(0), cut
	for _, g := range l.nodes[2].got {
		if g.at > cut {
			longest, last = max(longest, g.at-last), g.at
		}
	}
	if longest > 500*time.Millisecond || last < l.now-50*time.Millisecond {
		t.Errorf("nothing large arrived for %v", longest)
	}
	l.wantMTU(0, 1000)
	l.want(1, "silence", 0)
	l.want(1, "up=false", 0)
}

// TestNarrowLinkIsMended: the alarm about a narrow link ends with it, and when its peer
// starts anew, which the network may have been mended for.
func TestNarrowLinkIsMended(t *testing.T) {
	for _, restart := range []bool{false, true} {
		l := newLab(t, 66, 2, 1, nil)
		l.narrow = map[int]int{0: 1000}
		l.run(10 * time.Second)
		l.want(1, "alarm narrow-link", 1)
		l.want(1, "over narrow-link", 0)
		l.narrow = nil
		if restart {
			l.add(labConfig(2, 2, 1)).start()
		}
		l.run(10 * time.Minute)
		l.want(1, "over narrow-link", 1)
	}
}

// TestHostsSayWhatFits: this host or a router refuses large packets and says so.
func TestHostsSayWhatFits(t *testing.T) {
	l := newLab(t, 64, 2, 2, nil)
	l.run(2 * time.Second)
	l.narrow = map[int]int{1: 1252}
	l.nodes[1].step(TooBig{Link: 1, Addr: labAddr(2, 1), Size: 1252})
	l.run(100 * time.Millisecond)
	if got := l.pathMTUOf(1); got != 1252-Overhead {
		t.Errorf("%d bytes after a word that 1252 fit", got)
	}
	// A forged word of this kind only makes us look.
	for _, size := range []int{0, -1, 40, 1 << 40} {
		l.nodes[1].step(TooBig{Link: 0, Addr: labAddr(2, 0), Size: size})
		l.nodes[1].step(TooBig{Link: 7, Addr: labAddr(2, 0), Size: size})
		l.nodes[1].step(TooBig{Link: 0, Addr: "192.0.2.1:9", Size: size})
	}
	l.run(10 * time.Second)
	l.wantMTU(0, DefaultMTU+Overhead)
	l.want(1, "up=false", 0)
}

// TestLossIsNoLimit: where packets of all sizes are lost there is no limit to be found.
func TestLossIsNoLimit(t *testing.T) {
	l := newLab(t, 65, 2, 1, nil)
	l.loss = 0.05
	l.every(20*time.Millisecond, func() bool {
		l.nodes[1].step(Outgoing{2, make([]byte, 1400)})
		return true
	})
	l.run(10 * time.Minute)
	l.want(1, "alarm narrow-link", 0)
	l.wantMTU(0, DefaultMTU+Overhead)
}

// TestPiecesOfTwoSizes: a payload that went in large pieces goes again in small ones,
// because another path takes no more.
func TestPiecesOfTwoSizes(t *testing.T) {
	l := newLab(t, 47, 2, 1, nil)
	l.run(time.Second)
	m := l.nodes[1].mux
	m.counter++
	key := m.keyFor(m.peer(2))
	whole := header{key: key.id, from: 1, to: 2, epoch: m.epoch, counter: m.counter}
	data := bytes.Repeat([]byte("payload "), 400)
	large, small := m.split(key, whole, data, 1300), m.split(key, whole, data, floor)
	for _, piece := range slices.Concat(large[:1], small, large[1:]) {
		l.nodes[2].step(Incoming{0, labAddr(1, 0), piece})
	}
	if got := l.nodes[2].got; len(got) != 1 || got[0].data != string(data) {
		t.Errorf("%d payloads came, want one", len(got))
	}
	l.want(2, "alarm", 0)
}

// Two links with different limits that need as many pieces carry pieces that fit each other.
func TestPiecesOfTwoLinksMix(t *testing.T) {
	l := newLab(t, 64, 2, 2, func(c *Config) { c.Mode = Active })
	l.narrow = map[int]int{0: 1200, 1: 900}
	l.run(6 * time.Second)
	l.loss = 0.3
	var payload []byte
	for i := range 1400 {
		payload = append(payload, byte(i))
	}
	for range 50 {
		l.nodes[1].step(Outgoing{2, payload})
		l.run(2 * time.Millisecond)
	}
	if len(l.nodes[2].got) == 0 {
		t.Fatal("nothing arrived")
	}
	for _, g := range l.nodes[2].got {
		if g.data != string(payload) {
			t.Fatalf("a payload of %d bytes arrived as one of %d", len(payload), len(g.data))
		}
	}
}

// A link that carries nothing in one direction is not taken for a narrow one.
func TestOneWayCutIsNotNarrow(t *testing.T) {
	l := newLab(t, 65, 2, 1, nil)
	l.run(5 * time.Second)
	l.every(5*time.Millisecond, func() bool {
		l.nodes[1].step(Outgoing{2, make([]byte, 1300)})
		l.nodes[2].step(Outgoing{1, make([]byte, 10)})
		return true
	})
	l.cut(1, 2, 0, true)
	l.run(700 * time.Millisecond)
	l.cut(1, 2, 0, false)
	l.run(3 * time.Second)
	l.want(1, "alarm narrow-link", 0)
}
