package daemon

import (
	"log/slog"
	"os"
	"slices"
	"testing"

	"mainstay/attr"
	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/node"
	"mainstay/ops"
)

func TestSavedAttributes(t *testing.T) {
	n := noteFiles{t.TempDir() + "/running", slog.New(slog.DiscardHandler)}
	if got := n.Attributes(); got != nil {
		t.Errorf("without a file: %v", got)
	}
	want := engine.SavedAttributes{Status: cib.New("transient_attributes", cib.Attr{Name: "id", Value: "1"}),
		Table: attr.Table{Definitions: []attr.Definition{{Name: "lsn", Private: true}}}}
	n.SaveAttributes(want)
	if got := n.Attributes(); got == nil || !got.Status.Equal(want.Status) || !got.Table.Equal(want.Table) {
		t.Errorf("got %v, want %v", got, want)
	}
	node.ClearNotes(n)
	if got := n.Attributes(); got == nil || got.Status != nil || !got.Table.Equal(attr.Table{}) {
		t.Errorf("after a boot the node is known to have none, got %v", got)
	}
	for _, damaged := range []string{"", "{", `{"Status":"<a"}`} {
		if err := os.WriteFile(n.attributePath(), []byte(damaged), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := n.Attributes(); got != nil {
			t.Errorf("%q must count as unknown, got %v", damaged, got)
		}
	}
}

func TestCurrentAttributes(t *testing.T) {
	got := currentAttributes(
		[]ops.Attribute{{Name: "dampened", Value: "old"}, {Name: "in flight", Value: "old"}, {Name: "set again", Value: "new"}},
		[]attr.Attribute{{Name: "dampened", Value: "new", Pending: true}, {Name: "deleted", Deleted: true, Written: true},
			{Name: "in flight", Value: "new"}, {Name: "private", Value: "new", Private: true}, {Name: "set again", Deleted: true, Written: true}})
	want := []ops.Attribute{{Name: "dampened", Value: "new"}, {Name: "deleted", Deleted: true},
		{Name: "in flight", Value: "old"}, {Name: "private", Value: "new"}, {Name: "set again", Value: "new"}}
	if !slices.Equal(got, want) {
		t.Errorf("got  %v\nwant %v", got, want)
	}
}
