package transfer

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/internal/check/bustest"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/protocol"
)

func TestFetch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		archives := map[string][]byte{"large": bytes.Repeat([]byte("abc"), chunkSize), "huge": make([]byte, MaxArchive+1)}
		n := bustest.NewNetwork(protocol.Latest, 1, 2, 3)
		var nodes [2]*Collector[ops.CollectReport]
		for i := range nodes {
			self := member.NodeID(i + 1)
			nodes[i] = New(Config[ops.CollectReport]{Service: "report", Timeout: time.Minute, Bus: n.Buses[self],
				Collect: func(_ context.Context, q ops.CollectReport) ([]byte, error) {
					if q.Sanitize[0] == "broken" {
						return nil, errors.New("no space")
					}
					return archives[q.Sanitize[0]], nil
				}})
		}
		for _, c := range []struct {
			from       member.NodeID
			name, want string
		}{{2, "large", ""}, {1, "large", ""}, {2, "broken", "no space"}, {2, "huge", "the limit is"}, {3, "large", "no response"},
			{4, "large", "left the cluster before"}} {
			got, err := nodes[0].Fetch(t.Context(), c.from, ops.CollectReport{Sanitize: []string{c.name}})
			if c.want == "" && (err != nil || !bytes.Equal(got, archives[c.name])) || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
				t.Errorf("%+v: got %d bytes, %v", c, len(got), err)
			}
		}
	})
}

func TestFetchWaitsForBusyNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		release, results := make(chan struct{}), make(chan error, 2)
		c := New(Config[int]{Service: "report", Timeout: time.Minute,
			Bus:     bustest.NewNetwork(protocol.Latest, 1).Buses[1],
			Collect: func(context.Context, int) ([]byte, error) { <-release; return nil, nil }})
		for i := range cap(results) {
			go func() {
				_, err := c.Fetch(t.Context(), 1, i)
				results <- err
			}()
			synctest.Wait()
		}
		close(release)
		if err := errors.Join(<-results, <-results); err != nil {
			t.Error(err)
		}
	})
}
