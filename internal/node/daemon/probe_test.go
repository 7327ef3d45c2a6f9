package daemon

import (
	"errors"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"

	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/ops"
	"mainstay/sbd"
)

// probedMachine makes the working directory the root of a machine with DRBD, whose drbdsetup
// runs a script.
func probedMachine(t *testing.T, script string) *prober {
	t.Chdir(t.TempDir())
	const mark = "run/drbd/splitbrain/drbd-split-brain-detected-"
	disk := string(make([]byte, 2<<20))
	files := fstest.MapFS{}
	for _, f := range [][2]string{{"good", disk}, {"blank", disk}, {"proc/drbd"}, {mark + "shop-db-1"}, {mark + "bad"},
		{"sbin/drbdsetup", "#!/bin/sh -e\ntest \"$*\" = 'events2 --now --statistics'\n" + script}} {
		files[f[0]] = &fstest.MapFile{Data: []byte(f[1]), Mode: 0o700}
	}
	if err := os.CopyFS(".", files); err != nil {
		t.Fatal(err)
	}
	p := newProber(nil)
	p.drbd.Root = "."
	return p
}

func TestProbesAsTheExporter(t *testing.T) {
	dir, err := filepath.Abs("testdata/exporter")
	recorded, err2 := os.ReadFile(dir + "/told.prom")
	p, times := probedMachine(t, "cat '"+dir+"/events2.txt'"), sbd.DefaultTimeouts()
	times.Watchdog, times.Msgwait = 7*time.Second, 15*time.Second
	if err := errors.Join(err, err2, disks.Create("good", times, time.Minute, func(sbd.Header) {})); err != nil {
		t.Fatal(err)
	}
	w := httptest.NewRecorder()
	apiserver.New(apiserver.Config{Cluster: fake.New(nil, "n1"), Probe: func(*ops.State) (out apiserver.Probed) {
		p.probeDisks(&out, []string{"good", "blank", "missing"}, time.Minute)
		p.drbd.probe(&out, time.Minute)
		return out
	}}).Handler().ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))
	probed := regexp.MustCompile(`(?m)^(# TYPE )?ha_cluster_(scrape_success{collector=")?(drbd|sbd).*`)
	lines := func(text string) []string { return slices.Sorted(slices.Values(probed.FindAllString(text, -1))) }
	if want := lines(string(recorded)); len(want) == 0 {
		t.Error("the record is empty")
	} else if diff := cmp.Diff(want, lines(w.Body.String())); diff != "" {
		t.Errorf("-exporter +ours:\n%s", diff)
	}
}

func TestDRBDScrape(t *testing.T) {
	for _, script := range []string{"echo exists -", "exit 20", "true", "echo exists resource name:r0"} {
		var out apiserver.Probed
		probedMachine(t, script).drbd.probe(&out, time.Minute)
		if out.Scrapes[0].OK != (script == "echo exists -") || len(out.DRBD.SplitBrains) != 1 {
			t.Errorf("%s: %+v", script, out)
		}
	}
	p := newProber(nil)
	p.drbd.Root = t.TempDir()
	t.Setenv("SBD_DEVICE", p.drbd.Root+"/missing")
	if out := p.probe(&ops.State{}); len(out.Disks) != 1 || len(out.Scrapes) != 1 || out.Scrapes[0].Collector != "sbd" {
		t.Errorf("with sbd and without DRBD: %+v", out)
	}
}

func TestSlowReadBeginsOnce(t *testing.T) {
	var s slowRead[int]
	answer := make(chan int)
	early := s.await(0, func() int { return <-answer })
	answer <- 1
	second := func() int { return 2 }
	if got := [3]int{early, s.await(time.Minute, second), s.await(time.Minute, second)}; got != [3]int{0, 1, 2} {
		t.Error(got)
	}
}
