package secrets

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/check/bustest"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/protocol"
)

// A member that does not answer, as an older version does not, is named in the end.
func TestSecretsWithoutReceipt(t *testing.T) { synctest.Test(t, testWithoutReceipt) }

func testWithoutReceipt(t *testing.T) {
	k := New(bustest.NewNetwork(protocol.Latest, 1, 2).Buses[1], secret.Store{Dir: t.TempDir()},
		func(secret.Snapshot) {})
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if err := k.spread(ctx, nil); err == nil || !strings.Contains(err.Error(), "node 2 did not respond") || strings.Contains(err.Error(), "node 1") {
		t.Errorf("node 2 is silent: %v", err)
	}
}

// testDisk is slow, and can be full.
type testDisk struct {
	secret.Store
	full atomic.Bool
}

func (d *testDisk) Put(x secret.Secret) error {
	<-time.After(100 * time.Millisecond)
	if d.full.Load() {
		return errors.New("no space")
	}
	return d.Store.Put(x)
}

func TestRejoiningNodeUsesPresentSecret(t *testing.T) {
	for _, full := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			n := bustest.NewNetwork(protocol.Latest, 1, 2)
			n.State.CIB, _ = cib.ParseString(`<cib><configuration><resources><primitive id="db"><instance_attributes>
				<nvpair name="password" value="lrm://"/></instance_attributes></primitive></resources></configuration></cib>`)
			disk := &testDisk{Store: secret.Store{Dir: t.TempDir()}}
			first := New(n.Buses[1], secret.Store{Dir: t.TempDir()}, func(secret.Snapshot) {})
			second := New(n.Buses[2], disk, func(secret.Snapshot) {})
			for _, value := range []string{"old", "new"} {
				if err := first.Store(t.Context(), []ops.Secret{{Resource: "db", Parameter: "password", Value: value}}); err != nil {
					t.Fatal(err)
				}
				n.Install(1)
			}
			disk.full.Store(full)
			n.Install(1, 2)
			if x, err := second.Get("db", "password"); string(x.Value) != "new" {
				t.Errorf("full=%v: an agent gets %q, %v", full, x.Value, err)
			}
			disk.full.Store(false)
			<-time.After(2 * secret.RetryInterval)
			if x, err := disk.Get("db", "password"); string(x.Value) != "new" {
				t.Errorf("full=%v: the disk has %q, %v", full, x.Value, err)
			}
		})
	}
}

func TestNoSecretsOnUnencryptedLinks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := secret.Store{Dir: t.TempDir()}
		if err := store.Put(secret.Secret{Resource: "db", Parameter: "password", Changed: time.Now()}); err != nil {
			t.Fatal(err)
		}
		b := bustest.NewBus(1, func(payload []byte) { t.Errorf("sent %s", payload) })
		New(b, store, func(secret.Snapshot) {}).Encrypted = func() bool { return false }
		b.Publish(&engine.State{Synced: true, Coordinator: 1, View: member.View{Members: []member.NodeID{1, 2}}})
		b.Deliver(2, []byte("secrets\n"+`{"Secrets":[{"Resource":"db","Parameter":"password"}],"Newer":true,"Offer":true}`))
		synctest.Wait()
	})
}

// Node 1 still waits for the receipt of node 3 when node 2 changes the secret again.
func TestRepeatedWriteKeepsLaterChange(t *testing.T) {
	for _, later := range []ops.Secret{{Value: "later"}, {Gone: true}} {
		synctest.Test(t, func(t *testing.T) {
			n := bustest.NewNetwork(protocol.Latest, 1, 2, 3)
			first := New(n.Buses[1], secret.Store{Dir: t.TempDir()}, func(secret.Snapshot) {})
			second := New(n.Buses[2], secret.Store{Dir: t.TempDir()}, func(secret.Snapshot) {})
			New(n.Buses[3], secret.Store{Dir: t.TempDir()}, func(secret.Snapshot) {})
			store := func(k *Replicator, x ops.Secret) {
				x.Resource, x.Parameter = "db", "password"
				if err := k.Store(t.Context(), []ops.Secret{x}); err != nil {
					t.Error(err)
				}
			}
			n.Deaf.Store(member.NodeID(3), true)
			go store(first, ops.Secret{Value: "earlier"})
			synctest.Wait()
			n.Deaf.Clear()
			store(second, later)
			n.Install(1, 2)
			synctest.Wait()
			if x, _ := second.Get("db", "password"); string(x.Value) != later.Value {
				t.Errorf("the secret is %q, want %q", x.Value, later.Value)
			}
		})
	}
}

func TestRepeatedWriteReportsFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := bustest.NewNetwork(protocol.Latest, 1, 2)
		disk := &testDisk{Store: secret.Store{Dir: t.TempDir()}}
		disk.full.Store(true)
		k := New(n.Buses[1], disk, func(secret.Snapshot) {})
		time.AfterFunc(time.Second, func() { n.Install(1) })
		err := k.Store(t.Context(), []ops.Secret{{Resource: "db", Parameter: "password"}})
		if err == nil || !strings.Contains(err.Error(), "no space") {
			t.Errorf("got %v", err)
		}
	})
}

// The CIB does not refer to receivers, but a DC that has missed one must still get it.
func TestReturningDCLearnsReceivers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := bustest.NewNetwork(protocol.Latest, 1, 2)
		dc := New(n.Buses[1], secret.Store{Dir: t.TempDir()}, func(secret.Snapshot) {})
		other := New(n.Buses[2], secret.Store{Dir: t.TempDir()}, func(secret.Snapshot) {})
		n.Install(2)
		receiver := ops.Secret{Resource: secret.Receivers, Parameter: "mail", Value: "{}"}
		if err := other.Store(t.Context(), []ops.Secret{receiver}); err != nil {
			t.Fatal(err)
		}
		n.State.Coordinator = 1
		n.Install(1, 2)
		synctest.Wait()
		if _, err := dc.Get(secret.Receivers, "mail"); err != nil {
			t.Error(err)
		}
	})
}
