package fenceloop

import (
	"testing"
	"time"

	"mainstay/cib"
)

func TestRecordsAreStoredAndDeleted(t *testing.T) {
	root, err := cib.Parse([]byte(`<cib><configuration><nodes><node id="1" uname="n1"><instance_attributes id="s">
		<nvpair id="renamed" name="fence-loop-db" value="counted 1 5 0 0"/>
		<nvpair id="foreign" name="fence-loop-note" value="ask the operator"/>
		</instance_attributes></node></nodes></configuration>
		<status><node_state id="r1" uname="r1" remote_node="true"/></status></cib>`))
	if err != nil {
		t.Fatal(err)
	}
	for _, key := range []Key{{"n1", "db"}, {"n1", "ip:1"}, {"n1", ""}, {"r1", "db"}} {
		for _, want := range []Record{{key, Counted, 2, 9, `"db" <has> crashed`, 9, 12}, {Key: key}} {
			if root, err = cib.Apply(root, want.Edits(root)); err != nil {
				t.Fatal(err)
			}
			if got := Find(List(root), key); got != want {
				t.Errorf("got %v, want %v", got, want)
			}
		}
	}
	if left := List(root); len(left) > 0 {
		t.Errorf("left over: %v", left)
	}
}

func TestOnlyRecentFencingsCount(t *testing.T) {
	now := time.Unix(1e9, 0)
	once := Record{Key: Key{"n1", "db"}}.AddFencing(now)
	if once.IsHeld() || once.IsRebootFutile(now) || once.AddFencing(now.Add(Window)).IsHeld() {
		t.Error("isolated fencings must have no consequence")
	}
	twice := once.AddFencing(now)
	if !twice.IsHeld() || !twice.IsRebootFutile(now) || twice.IsRebootFutile(now.Add(Window)) {
		t.Errorf("wrong consequences of %v", twice)
	}
}
