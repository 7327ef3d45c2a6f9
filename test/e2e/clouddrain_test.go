//go:build e2e && openstack

package e2e

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

// slowReader yields a byte every 100 ms.
type slowReader struct {
	io.Reader
	tick *time.Ticker
}

func (r slowReader) Read(p []byte) (int, error) {
	<-r.tick.C
	return r.Reader.Read(p[:1])
}

// startDrainClients adds the clients that a drain could hurt although short requests survive: those
// that keep their connection, that write to the database, and that upload for a long time.
func (p *controlPlane) startDrainClients(t *testing.T) {
	const glance = 9292
	request := func(ctx context.Context, c *http.Client, method, path string, body io.Reader) error {
		q, err := http.NewRequestWithContext(ctx, method, p.cloud.URL(glance)+path, body)
		if err != nil {
			return err
		}
		q.Header = http.Header{"X-Auth-Token": {p.token}, "Content-Type": {"application/octet-stream"}}
		q.Body, q.GetBody = io.NopCloser(body), nil // Go would repeat a request that can be replayed
		a, err := c.Do(q)
		if err != nil {
			return err
		}
		defer a.Body.Close()
		if _, err = io.Copy(io.Discard, a.Body); a.StatusCode/100 != 2 {
			return fmt.Errorf("%s %s: %s", method, path, a.Status)
		}
		return err
	}
	newClient := func() *http.Client {
		return &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
			DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return p.cloud.Dial(ctx, glance) }}}
	}
	busy, uploads := newClient(), newClient()
	const longestStep = 900 * time.Millisecond // served needs three answers in 3 s
	p.apis = map[string]*playground.Asker{
		"keep-alive": playground.StartAsker(min(3**askStep, longestStep), func(ctx context.Context) error {
			return request(ctx, busy, http.MethodGet, "/v2/images?limit=1", strings.NewReader(" "))
		}),
		"writes": playground.StartAsker(min(10**askStep, longestStep), func(ctx context.Context) error {
			_, err := p.cloud.Upload(ctx, p.token, "written", []byte("data"))
			return err
		}),
	}
	slow := playground.StartAsker(20*time.Second, func(ctx context.Context) error {
		var image struct{ ID string }
		if err := p.cloud.Send(ctx, http.MethodPost, glance, "/v2/images", p.token, map[string]string{"disk_format": "raw", "container_format": "bare"}, &image); err != nil {
			return err
		}
		tick := time.NewTicker(100 * time.Millisecond)
		defer tick.Stop()
		return request(ctx, uploads, http.MethodPut, "/v2/images/"+image.ID+"/file", slowReader{bytes.NewReader(make([]byte, 70)), tick})
	})
	begin := time.Now()
	t.Cleanup(func() {
		for name, client := range map[string]*playground.Asker{"keep-alive": p.apis["keep-alive"], "writes": p.apis["writes"], "slow uploads": slow} {
			if client.Stop(); client.Since(begin).Failed > 0 {
				t.Errorf("%s: %d requests failed: %v", name, client.Since(begin).Failed, client.Since(begin).Last)
			}
		}
	})
}

// TestCloudRollingReboot reboots all controllers while clients use the cloud. No request may fail.
func TestCloudRollingReboot(t *testing.T) {
	p := raise(t, playground.Options{TLS: "public"})
	cuts := p.Cuts()
	p.lossless = true
	if plan := p.operate(t, "node1", "mainstay patch --reboot --dry-run --force"); !strings.Contains(plan, "first drain its load balancer, then stop its OpenStack services, then move the database sessions") {
		t.Errorf("plan:\n%s", plan)
	}
	p.startDrainClients(t)
	p.measureAll(t, []trouble{{"rolling reboot", func(t *testing.T, p *controlPlane) {
		p.operate(t, "node1", "mainstay patch --reboot --yes --force --wait=false")
		var report string
		// Resources without an address have no client probe.
		succeeded := func() bool { return strings.Contains(report, "PASSED:") || strings.Contains(report, "COMPLETED:") }
		p.eventually(t, 30*time.Minute, "the end of the maintenance", func() bool {
			for _, n := range p.Nodes() {
				out, _ := p.Exec(p.ctx, n, "mainstay", "patch", "status", "--wait") // it fails when the node reboots
				if report = string(out); succeeded() || strings.Contains(report, "FAILED:") {
					return true
				}
			}
			return false
		})
		if t.Log(report); !succeeded() || strings.Contains(report, "could not") {
			t.Error("the maintenance failed, or gave up on a preparation")
		}
	}}})
	if p.Cuts() != cuts {
		t.Error("a node was fenced")
	}
}
