package versions

import (
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/node/platform"
	"mainstay/ops"
	"mainstay/replica"
)

// state has a configuration with one resource, changed by user, in the membership ring.
func state(t *testing.T, ring uint64, epoch int, user, resource string, quorum int) engine.State {
	t.Helper()
	root, err := cib.ParseString(fmt.Sprintf(`<cib admin_epoch="0" epoch="%d" num_updates="3" have-quorum="%d" update-user="%s" update-origin="node2"
update-client="crm" cib-last-written="Wed Mar  4 05:06:07 2026"><configuration><resources><primitive id="%s"/></resources></configuration>
<status><tickets/></status></cib>`, epoch, quorum, user, resource))
	if err != nil {
		t.Fatal(err)
	}
	s := engine.State{CIB: root, Synced: true}
	s.View.Ring.Seq = ring
	return s
}

func newStore(t *testing.T, dir string) *Store {
	s := New(platform.Real{}, dir, slog.New(slog.DiscardHandler))
	t.Cleanup(s.Flush)
	return s
}

func expectVersions(t *testing.T, s *Store, want string) {
	t.Helper()
	list, err := s.List()
	var got []string
	for _, v := range list {
		stored, err := s.Read(v.Version)
		if err != nil || stored.Config.Path("status", "tickets") != nil {
			t.Fatalf("version %s: %v\n%s", v.Version, err, stored.Config)
		}
		got = append(got, fmt.Sprintf("%s:%s:%s:%t", v.Version, v.User, stored.Config.Path("configuration", "resources", "primitive").ID(), v.Quorate))
	}
	if err != nil || strings.Join(got, " ") != want {
		t.Errorf("got %s (%v), want %s", got, err, want)
	}
}

func TestAuthorsSurviveRestart(t *testing.T) {
	dir := t.TempDir()
	s := newStore(t, dir)
	s.Follow(state(t, 1, 9, "ann", "a", 1))
	s.Follow(state(t, 1, 10, "ann", "b", 1)) // within the same second
	s.Follow(state(t, 2, 11, "ann", "c", 1)) // a node joined, and the stamp is still Ann's
	const want = "11::c:true 10:ann:b:true 9:ann:a:true"
	expectVersions(t, s, want)
	s = newStore(t, dir)
	s.Follow(state(t, 3, 11, "ann", "c", 0))
	expectVersions(t, s, want)
	s.Follow(state(t, 4, 14, "bob", "d", 1)) // made while this node was offline
	expectVersions(t, s, "14:bob:d:true "+want)
}

func TestSupersededVersions(t *testing.T) {
	s := newStore(t, t.TempDir())
	s.Follow(state(t, 1, 5, "ann", "a", 1))
	s.Follow(state(t, 2, 6, "bob", "forced", 0))
	s.Follow(state(t, 2, 7, "bob", "more", 0))
	expectVersions(t, s, "7:bob:more:false 6:bob:forced:false 5:ann:a:true")
	s.Follow(state(t, 3, 6, "eve", "winner", 1))
	const want = "6:eve:winner:true 5:ann:a:true"
	expectVersions(t, s, want)
	s.Follow(state(t, 4, 5, "bob", "stale", 0)) // a node alone must not rewrite the history
	expectVersions(t, s, want)
}

func TestLimitAndErrors(t *testing.T) {
	s := newStore(t, t.TempDir())
	for epoch := 1; epoch <= maxVersions+5; epoch++ {
		if s.Follow(state(t, 1, epoch, "ann", "a", 1)); epoch%50 == 0 {
			s.Flush()
		}
	}
	if list, err := s.List(); err != nil || len(list) != maxVersions || list[maxVersions-1].Version != "6" {
		t.Fatalf("%d versions, %v", len(list), err)
	}
	file := s.file(cib.Version{Epoch: 7})
	info, err := os.Stat(file)
	if err == nil {
		err = os.Truncate(file, info.Size()-3)
	}
	if err != nil {
		t.Fatal(err)
	}
	for number, want := range map[string]ops.ProblemKind{"5": ops.NotFound, "7": ops.Failed, "../cib": ops.Invalid} {
		_, err := s.Read(number)
		if p, ok := err.(*ops.Problem); !ok || p.Kind != want {
			t.Errorf("version %s: got %v, want %v", number, err, want)
		}
	}
}

func TestNewestIntactVersion(t *testing.T) {
	dir := t.TempDir()
	s, current := newStore(t, dir), state(t, 1, 9, "ann", "a", 1)
	if root, _ := s.ReadNewest(); root != nil {
		t.Errorf("an empty store returned %s", root)
	}
	s.Follow(current) // without a provenance, as before an upgrade
	s.Flush()
	s, current.Provenance = newStore(t, dir), replica.New(replica.Config{}, current.CIB, 0).Provenance()
	s.Follow(current)
	s.Follow(state(t, 1, 10, "ann", "b", 1))
	s.Flush()
	if err := os.Truncate(s.file(cib.Version{Epoch: 10}), 300); err != nil {
		t.Fatal(err)
	}
	if root, provenance := s.ReadNewest(); root.Get("epoch") != "9" || provenance != current.Provenance.String() {
		t.Errorf("got %s with provenance %q", root, provenance)
	}
}
