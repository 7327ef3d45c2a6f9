package secrets

import (
	"context"
	"strings"
	"testing"
	"time"

	"mainstay/member"
)

// A member that does not answer, as an older version does not, is named in the end.
func TestSecretsWithoutReceipt(t *testing.T) {
	k := &Replicator{self: 1, view: []member.NodeID{1, 2}, waiting: map[string]*delivery{}}
	k.multicast = func(payload []byte) {
		for id := range k.waiting {
			k.Deliver(1, []byte(parcelMark+`{"ID":"`+id+`","Receipt":{"Node":1}}`))
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if err := k.spread(ctx, nil); err == nil || !strings.Contains(err.Error(), "node 2 did not respond") || strings.Contains(err.Error(), "node 1") {
		t.Errorf("node 2 is silent: %v", err)
	}
}
