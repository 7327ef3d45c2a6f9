package secrets

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/internal/adapter/secret"
	"mainstay/internal/check/bustest"
	"mainstay/protocol"
)

// A member that does not answer, as an older version does not, is named in the end.
func TestSecretsWithoutReceipt(t *testing.T) { synctest.Test(t, testWithoutReceipt) }

func testWithoutReceipt(t *testing.T) {
	k := New(bustest.NewNetwork(protocol.Latest, 1, 2).Buses[1], secret.Store{Dir: t.TempDir()})
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if err := k.spread(ctx, nil); err == nil || !strings.Contains(err.Error(), "node 2 did not respond") || strings.Contains(err.Error(), "node 1") {
		t.Errorf("node 2 is silent: %v", err)
	}
}
