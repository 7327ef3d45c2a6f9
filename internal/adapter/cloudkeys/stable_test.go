package cloudkeys

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"mainstay/blueprint"
)

// Clients trust the CA's file, and other migration certificates would restart libvirt.
func TestDerivedCertificatesMatchFirstRelease(t *testing.T) {
	settings := Settings{Names: map[string][]string{blueprint.PublicCertificate: {"cloud.example.org"}}}
	files, err := Node{Root: t.TempDir(), Now: start}.Certificates(seed, settings)
	must(t, err)
	text := files[blueprint.AuthorityFile]
	c, _ := blueprint.Parse([]byte(blueprint.Example+"live_migration: yes\ncomputes { compute1: 10.0.0.21 }\n"), "")
	for _, f := range c.ComputeBundle(c.Computes[0], blueprint.Secrets{Seed: seed}).Edits {
		if strings.Contains(f.Text, "-----BEGIN") {
			text += f.Text
		}
	}
	got := fmt.Sprintf("%d %.8x", strings.Count(text, "-----BEGIN"), sha256.Sum256([]byte(text)))
	if got != "13 c991a5e753fb5d49" {
		t.Errorf("got %s", got)
	}
}
