package witness

import (
	"testing"
	"time"

	"mainstay/internal/host/hostfs"
)

func TestClustersSkipsStagedFiles(t *testing.T) {
	s := &Store{Dir: t.TempDir(), Now: time.Now}
	if err := s.Init(); err != nil {
		t.Fatal(err)
	}
	f, err := hostfs.Stage(s.path(clusterFile("web")), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Cleanup()
	if known, err := s.Clusters(); err != nil || len(known) != 0 {
		t.Errorf("got %v, %v", known, err)
	}
}
