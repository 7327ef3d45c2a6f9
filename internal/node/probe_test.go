package node

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	disks "mainstay/internal/sbd"
	"mainstay/internal/web"
	"mainstay/internal/web/fake"
	"mainstay/sbd"
)

func TestDiskMetrics(t *testing.T) {
	good, gone := filepath.Join(t.TempDir(), "good"), filepath.Join(t.TempDir(), "gone")
	if err := os.WriteFile(good, make([]byte, 4<<20), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := disks.Create(good, sbd.DefaultTimeouts(), time.Minute, func(sbd.Header) {}); err != nil {
		t.Fatal(err)
	}
	t.Setenv("SBD_DEVICE", good+";"+gone)
	p, w := &prober{reading: map[string]chan web.Disk{}}, httptest.NewRecorder()
	web.New(web.Config{Cluster: fake.New(nil, "n1"), Probe: p.probe}).Handler().ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))
	for _, want := range []string{good + `",status="healthy"} 1`, gone + `",status="unhealthy"} 1`, good + `",type="msgwait"} 10`} {
		if !strings.Contains(w.Body.String(), want) {
			t.Errorf("no %s in\n%s", want, w.Body)
		}
	}
}
