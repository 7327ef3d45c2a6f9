package playground

import (
	"os"
	"slices"
	"testing"
)

func TestSkeletonAvoidsMounts(t *testing.T) {
	s := &skeleton{dir: t.TempDir(), source: t.TempDir(), layers: []string{"/"}}
	s.mounts = []string{s.source + "/etc/hosts", s.source + "/usr/lib/modules"}
	copied := map[string]bool{"/etc/hosts": true, "/usr/lib/os-release": true, "/usr/bin/su": false,
		"/usr/lib/modules/x": false, "/usr/sbin/ip": false, "/opt/app/x": false, "/var/lib/data": false}
	for path := range copied {
		if err := (file{Path: s.source + path, Mode: 0o644}).write(); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.populate(); err != nil ||
		!slices.Equal(s.layers, []string{"/", "/usr/bin", "/usr/lib/modules", "/usr/sbin", "/opt"}) {
		t.Fatalf("layers %q: %v", s.layers, err)
	}
	for path, want := range copied {
		if _, err := os.Stat(s.dir + path); (err == nil) != want {
			t.Errorf("%s: want copied = %v: %v", path, want, err)
		}
	}
}
