package openstack

import (
	"context"
	"strings"
	"testing"

	"mainstay/ops"
)

func TestOneCommandAtATime(t *testing.T) {
	locks := map[string]cloudLock{}
	ask := func(_ context.Context, q ops.DeployCloud) (ops.Deployed, error) { return locks[q.Node].probe() }
	locks["a"], locks["b"] = cloudLock{t.TempDir() + "/lock", ask}, cloudLock{t.TempDir() + "/lock", ask}
	for first, second := range map[string]string{"a": "b", "b": "a"} {
		held, err := locks[first].acquire(t.Context(), []string{second})
		exclusive := locks[first].confirm(t.Context(), []string{second}) == nil
		if err != nil || !exclusive {
			t.Fatalf("%s: exclusive = %v, %v", first, exclusive, err)
		}
		for node, want := range map[string]string{first: "running on this node", second: "running on " + first} {
			_, err := locks[node].acquire(t.Context(), []string{first})
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: got %v, want %q", node, err, want)
			}
		}
		unaware, err := locks[second].acquire(t.Context(), nil) // as while the first node's daemon restarts
		if err != nil || locks[first].confirm(t.Context(), []string{second}) == nil {
			t.Errorf("%s does not notice a later command: %v", first, err)
		}
		unaware.Close()
		held.Close()
	}
}

func TestLockWithPeerThatCannotReply(t *testing.T) {
	for name, c := range map[string]struct {
		result   ops.Deployed
		err      error
		acquired bool
	}{
		"departed":    {err: ops.Problemf(ops.NotFound, "not a member"), acquired: true},
		"unencrypted": {err: ops.Problemf(ops.Failed, "not encrypted"), acquired: true},
		"older":       {result: ops.Deployed{Error: "unknown task"}, acquired: true},
		"silent":      {err: ops.Problemf(ops.Unavailable, "no response")},
	} {
		ask := func(context.Context, ops.DeployCloud) (ops.Deployed, error) { return c.result, c.err }
		lock := cloudLock{t.TempDir() + "/lock", ask}
		held, err := lock.acquire(t.Context(), []string{"b"})
		exclusive := lock.confirm(t.Context(), []string{"b"}) == nil
		if (err == nil) != c.acquired || exclusive {
			t.Errorf("%s: exclusive = %v, %v", name, exclusive, err)
		}
		held.Close()
	}
}
