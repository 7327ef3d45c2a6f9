package cloudkeys

import (
	"crypto/x509"
	"os"
	"slices"
	"strings"
	"testing"

	"mainstay/blueprint"
)

func installMembers(t *testing.T) (Node, *blueprint.Cloud, map[string]string) {
	n := newControllers(t, t.TempDir(), 1)[0]
	c, _ := blueprint.Parse(
		[]byte(blueprint.Example+"internal_tls: yes\nnetwork: ovn\ncomputes { c1: 10.0.0.21 }\n"), "")
	files, err := n.MemberCertificates(seed, Settings{}, c.MemberCertificates(c.Nodes[0]))
	must(t, err)
	for file, text := range files {
		put(t, n.path(file), text)
	}
	return n, c, files
}

func verifyClient(t *testing.T, n Node, text, authority string) (*x509.Certificate, error) {
	leaf, err := parseLeaf(text)
	must(t, err)
	o := x509.VerifyOptions{Roots: x509.NewCertPool(), CurrentTime: n.Now,
		KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}
	o.Roots.AppendCertsFromPEM([]byte(authority))
	_, err = leaf.Verify(o)
	return leaf, err
}

func TestMembersAreRenewed(t *testing.T) {
	n, c, files := installMembers(t)
	wanted := c.MemberCertificates(c.Nodes[0])
	for _, step := range []struct {
		day, generation int
		renewed         bool
	}{{59, 0, false}, {61, 0, true}, {61, 1, true}, {62, 1, false}, {500, 1, true}, {0, 1, true}} {
		n.Now = start.AddDate(0, 0, step.day)
		settings := Settings{Generation: step.generation}
		applied, err := n.MemberCertificates(seed, settings, wanted)
		must(t, err)
		must(t, n.SetSettings(t.Context(), settings))
		must(t, n.Maintain(t.Context(), false))
		for file, addresses := range wanted {
			if applied[file] != files[file] {
				t.Errorf("%+v: apply would replace %s, and restart its server", step, file)
			}
			text, err := os.ReadFile(n.path(file))
			must(t, err)
			leaf, err := verifyClient(t, n, string(text), files[blueprint.InternalAuthority])
			if err != nil || leaf.VerifyHostname(addresses[0]) != nil || !slices.Equal(leaf.DNSNames, addresses) {
				t.Errorf("%+v: %s is for %v: %v", step, file, listNames(leaf), err)
			}
			if (string(text) != files[file]) != step.renewed {
				t.Errorf("%+v: %s: renewed is %t", step, file, !step.renewed)
			}
			files[file] = string(text)
		}
	}
	put(t, n.path(blueprint.BrokerCertificate), "damaged")
	if err := n.Sync(t.Context()); err == nil || !strings.Contains(err.Error(), "apply --all") {
		t.Errorf("a damaged certificate: %v", err)
	}
}

func TestDatabaseReloadIsRepeated(t *testing.T) {
	image, _, _ := installMembers(t)
	n := Node{Secrets: image.path(image.Secrets), Now: start.AddDate(1, 0, 0)}
	t.Setenv("PATH", image.Root)
	for i, step := range []struct {
		client string
		fails  bool
	}{{"echo 'ERROR 2002 (HY000)'; exit 1", false}, {"exit 1", true}, {"exit 0", false}, {"exit 1", false}} {
		must(t, os.WriteFile(image.path("mariadb"), []byte("#!/bin/sh\n"+step.client+"\n"), 0o700))
		err := n.renewMember(t.Context(), image.path(blueprint.DatabaseCertificate), reloadDatabase)
		if (err != nil) != step.fails {
			t.Errorf("step %d: %v", i, err)
		}
	}
}

func TestComputeNodeIsNoMember(t *testing.T) {
	n, c, files := installMembers(t)
	secrets := blueprint.Secrets{Seed: seed, Certificates: files}
	find := func(list []blueprint.File, name string) string {
		return list[slices.IndexFunc(list, func(f blueprint.File) bool {
			return strings.HasSuffix(f.Path, name)
		})].Text("")
	}
	own := find(c.ComputeBundle(c.Computes[0], secrets).Files(), blueprint.OVNCertificate)
	if _, err := verifyClient(t, n, own, files[blueprint.InternalAuthority]); err == nil {
		t.Error("the members accept a compute node's certificate")
	}
	n.Now = start.AddDate(30, 0, 0)
	_, err := verifyClient(t, n, own, find(c.Files(c.Nodes[1], secrets, blueprint.Machine{}), "chassis-ca.pem"))
	must(t, err)
}
