package background

import "testing"

func TestWasteful(t *testing.T) {
	const mib = 1 << 20
	for name, c := range map[string]struct {
		now  heap
		want bool
	}{
		"large and at rest": {heap{live: 100 * mib, held: 200 * mib, allocated: mib}, true},
		"large and busy":    {heap{live: 100 * mib, held: 200 * mib, allocated: 500 * mib}, false},
		"trimmed":           {heap{live: 100 * mib, held: 105 * mib, allocated: mib}, false},
		"small":             {heap{live: 2 * mib, held: 8 * mib}, false},
	} {
		if c.now.wasteful(heap{}) != c.want {
			t.Errorf("%s: %t", name, !c.want)
		}
	}
	if small, large := (heap{live: 8 * mib}).growth(heap{}), (heap{live: 80 * mib}).growth(heap{}); small != 100 || large >= small {
		t.Errorf("a small heap grows by %d %%, a large one by %d %%", small, large)
	}
	for live, want := range map[uint64]int{0: busyGrowth, 24 * mib: 200, 200 * mib: largeGrowth} {
		if got := (heap{live: live, allocated: 500 * mib}).growth(heap{}); got != want {
			t.Errorf("a busy heap of %d MiB grows by %d %%, want %d", live/mib, got, want)
		}
	}
	if h := readHeap(); h.held == 0 || h.allocated == 0 {
		t.Errorf("this process has %+v", h)
	}
}
