package hosttask

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDescribeOpenStack(t *testing.T) {
	for packages, want := range map[string]string{
		"": "none",
		"nova nova-26.2.2.egg-info neutron-21.0.0.egg-info": "Zed",
		"nova-26.2.2.egg-info neutron-26.0.0.dist-info":     "Zed and 2025.1",
	} {
		dir := filepath.Join(t.TempDir(), "packages")
		for name := range strings.FieldsSeq(packages) {
			if err := os.MkdirAll(filepath.Join(dir, name), 0o755); err != nil {
				t.Fatal(err)
			}
		}
		if got, err := describeOpenStack(dir); got != want || err != nil {
			t.Errorf("%q: got %q, %v; want %q", packages, got, err, want)
		}
	}
}
