package playground

import (
	"errors"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

// TestCloudPackages reads the scenario's description, as its nodes do.
func TestCloudPackages(t *testing.T) {
	for _, full := range []bool{false, true} {
		got, err := newCloud(Options{Nodes: 3, Full: full}).packages()
		if err != nil || !slices.Contains(got, "keystone") || slices.Contains(got, "nova-api") != full {
			t.Errorf("full %t: %v, %v", full, got, err)
		}
	}
}

func TestCephHostIsRemoved(t *testing.T) {
	o := Options{Nodes: 3, Ceph: true}
	r := &Room{opts: o, cloud: newCloud(o), base: base{dir: t.TempDir()}}
	if err := r.rackCeph(nil); err != nil {
		t.Fatal(err)
	}
	defer removeGroup(r.ceph.group.dir)
	if !ours(filepath.Base(r.ceph.plan.Dir)) || ours("ceph") {
		t.Errorf("%s must be removed with the playground, and no other Ceph directory", r.ceph.plan.Dir)
	}
}

func TestServed(t *testing.T) {
	at := func(ms int) time.Time { return time.UnixMilli(int64(ms)) }
	lost := errors.New("connection refused")
	for _, c := range []struct {
		name string
		done []question
		want Service
	}{
		{"each at once", []question{{at(100), at(110), nil}, {at(200), at(230), nil}}, Service{30 * time.Millisecond, at(200), 2, 0, nil}},
		{"one hangs while others are answered", []question{{at(100), at(9000), nil}, {at(200), at(210), nil}}, Service{110 * time.Millisecond, at(100), 2, 0, nil}},
		{"refused for a while", []question{{at(100), at(101), lost}, {at(200), at(201), lost}, {at(300), at(320), nil}}, Service{220 * time.Millisecond, at(100), 1, 2, lost}},
		{"before the moment", []question{{at(50), at(5000), nil}, {at(100), at(105), nil}}, Service{5 * time.Millisecond, at(100), 1, 0, nil}},
		{"not yet served again", []question{{at(100), at(105), nil}, {at(200), at(205), lost}}, Service{5 * time.Millisecond, at(100), 1, 1, lost}},
	} {
		if got := served(c.done, at(100)); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestSteady(t *testing.T) {
	now, lost := time.Now(), errors.New("connection refused")
	good, bad, old := question{ended: now}, question{ended: now, err: lost}, question{ended: now.Add(-time.Hour), err: lost}
	for _, c := range []struct {
		name string
		done []question
		open map[time.Time]int
		want bool
	}{
		{"answers", []question{old, good, good, good}, map[time.Time]int{now: 1}, true},
		{"one failed", []question{good, good, bad, good}, nil, false},
		{"one hangs", []question{good, good, good}, map[time.Time]int{now.Add(-time.Hour): 1}, false},
		{"silence", []question{old, good}, nil, false},
	} {
		if got := (&Asker{done: c.done, open: c.open}).Steady(time.Minute); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}
