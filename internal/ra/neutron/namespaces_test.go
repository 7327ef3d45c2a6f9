package neutron

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestListOrphanedPorts(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "ovs-vsctl"), []byte("#!/bin/sh\nprintf '%s\\n\\n' tap1 tap2 qr-1 o-hm0\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	for kind, want := range map[Kind][]string{DHCP: {"tap1"}, L3: {"qr-1"}} {
		if got := listOrphanedPorts(t.Context(), kind, func(name string) bool { return name != "tap2" }); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", kind, got, want)
		}
	}
}
