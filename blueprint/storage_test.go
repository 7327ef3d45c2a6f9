package blueprint

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"mainstay/conf"
)

const (
	testFSID  = "612f0756-b2bf-43e0-8967-b230e097b5b3"
	glanceKey = "AQAAAAAAAAAAABAAZ2xhbmNlZ2xhbmNlZ2xhbg=="
	cinderKey = "AQAAAAAAAAAAABAAY2luZGVyY2luZGVyY2luZA=="
	adminKey  = "AQAAAAAAAAAAABAAYWRtaW5hZG1pbmFkbWluYQ=="

	cephConf = "# minimal\n[global]\n\tfsid = " + testFSID + " ; ours\n\tmon host = [v2:10.0.0.5:3300/0,\\\nv1:10.0.0.5:6789/0]\n\tkeyring = /root/keyring\n" +
		"[client.cinder]\n\trbd-cache = false\n[client.rgw]\n\trgw_keystone_admin_password = rgw-password\n[osd]\n\tosd_max_backfills = 2\n"
	keyrings = "[client.glance]\n\tkey = " + glanceKey + "\n\tcaps mon = \"profile rbd\"\n[client.cinder]\r\n\tkey = " + cinderKey + "\r\n[client.admin]\nkey=" + adminKey

	cephCloud    = Example + oneCompute + "ceph: /root/ceph.conf /root/keyring\n"
	allInCeph    = cephCloud + "images: ceph\nvolumes: ceph\ninstance_disks: ceph\n"
	debianCinder = "[DEFAULT]\nenabled_backends = lvm\n[lvm]\nvolume_driver = cinder.volume.drivers.lvm.LVMVolumeDriver\nvolume_group = pkgosvg0\n"
)

func loadCephCloud(t *testing.T, description string, files ...string) (*Cloud, Secrets, []conf.Problem) {
	t.Helper()
	c, secrets := parseComputeCloud(t, description), Secrets{Seed: []byte("seed")}
	var access CephAccess
	for _, text := range files {
		if err := access.Read(text); err != nil {
			t.Fatal(err)
		}
	}
	var problems []conf.Problem
	secrets.Ceph, problems = c.UseCeph(access)
	return c, secrets, problems
}

func pickFile(t *testing.T, files []File, path string) File {
	t.Helper()
	i := slices.IndexFunc(files, func(f File) bool { return f.Path == path })
	if i < 0 {
		t.Fatalf("%s is not generated", path)
	}
	return files[i]
}

func TestParseStorage(t *testing.T) {
	want := Storage{Images: Pool{Name: "images"}, Volumes: Pool{Name: "fast", User: "os"}, Disks: Pool{Name: "vms"}, NFS: "filer:/srv/v", LiveMigration: true}
	for _, text := range []string{
		"ceph: /a /b\nimages: ceph /old\nvolumes: ceph fast client.os nfs filer:/srv/v/\ninstance_disks: ceph\nlive_migration: yes\n",
		"ceph:\n  - /a\n  - /b\nimages: \"Ceph images /old\"\nvolumes:\n  - nfs: filer:/srv/v\n  - ceph: client.os fast\ninstance-disks: ceph\nlive-migration: true\n",
		"[computes]\nceph = 10.0.0.21\nceph = /a, /b\nimages = ceph, /old\nvolumes = ceph fast client.os, nfs filer:/srv/v\ninstance_disks = ceph vms\nlive_migration = on\n",
	} {
		if c := parseComputeCloud(t, Example+text); c.Storage != want || c.Images != "/old" || !slices.Equal(c.CephFiles, []string{"/a", "/b"}) {
			t.Errorf("%q: %+v, %s, %q", text, c.Storage, c.Images, c.CephFiles)
		}
	}
	for text, want := range map[string]string{
		"volumes: ceph":                                "names no Ceph cluster",
		"ceph: /a":                                     "no service uses",
		"ceph: /a\nvolumes: ceph a b":                  "invalid value",
		"ceph: /a\nimages: ceph a'b%":                  "invalid value",
		"volumes: lvm":                                 "invalid value",
		"volumes: nfs":                                 "invalid value",
		"volumes: nfs /srv":                            "invalid NFS export",
		"volumes: nfs a:srv":                           "absolute path",
		"instance_disks: nfs a:/b":                     "use local or ceph",
		"live_migration: tls":                          "use yes or no",
		"services: keystone\nlive_migration: yes":      "requires the service nova",
		"services: keystone glance\nvolumes: nfs a:/b": "requires the service cinder",
	} {
		if _, problems := Parse([]byte(Example+text), "f"); !conf.Failed(problems) || !strings.Contains(fmt.Sprint(problems), want) {
			t.Errorf("%q: want %q in %v", text, want, problems)
		}
	}
}

func TestCephUsers(t *testing.T) {
	for _, test := range []struct{ description, keyring, want string }{
		{allInCeph, keyrings, "glance cinder cinder"},
		{allInCeph, keyrings + "\n[client.nova]\nkey = " + adminKey, "glance cinder nova"},
		{allInCeph, "[client.admin]\nkey = " + adminKey + "\n[client.os]\nkey = " + cinderKey, "os os os"},
		{allInCeph, "[client.admin]\nkey = " + adminKey, "no key"},
		{cephCloud + "volumes: ceph client.admin", keyrings, "admin"},
		{cephCloud + "volumes: ceph client.other", keyrings, "no key"},
	} {
		c, _, problems := loadCephCloud(t, test.description, cephConf, test.keyring)
		got := strings.TrimSpace(c.Storage.Images.User + " " + c.Storage.Volumes.User + " " + c.Storage.Disks.User)
		if strings.Contains(fmt.Sprint(problems), "none of the files has a key") {
			got = "no key"
		}
		if got != test.want {
			t.Errorf("%s\n%s: %q, want %q", test.description, test.keyring, got, test.want)
		}
	}
	if _, _, problems := loadCephCloud(t, allInCeph, keyrings); !strings.Contains(fmt.Sprint(problems), "fsid") {
		t.Errorf("without ceph.conf: %v", problems)
	}
	for _, text := range []string{"", cinderKey, "[client.a]\nkey = " + cinderKey[:32], "[client.a]\nkey " + cinderKey, "[client.../a]\nkey = " + cinderKey} {
		if err := new(CephAccess).Read(text); err == nil || strings.Contains(err.Error(), cinderKey[16:32]) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func FuzzCephAccess(f *testing.F) {
	f.Add(cephConf + keyrings)
	f.Fuzz(func(t *testing.T, text string) {
		var access CephAccess
		if access.Read(text) != nil {
			return
		}
		if config := access.formatConfig("cinder"); strings.Contains(config, "\nkey =") || strings.Contains(config, "\nkeyring =") {
			t.Errorf("a key is among the options:\n%s", config)
		}
	})
}

func TestCephKeysStayPrivate(t *testing.T) {
	c, secrets, _ := loadCephCloud(t, allInCeph+"hyperconverged: yes\nlive_migration: yes\n", cephConf, keyrings)
	bundle := c.ComputeBundle(c.Computes[0], secrets)
	for _, f := range append(c.Files(c.Nodes[0], secrets, Machine{}), bundle.Files()...) {
		text := f.Text("")
		hasKey := strings.Contains(text, glanceKey) || strings.Contains(text, cinderKey) || strings.Contains(text, "PRIVATE KEY")
		if hasKey && (!f.Secret || f.Mode&0o007 != 0) || f.Text(text) != text {
			t.Errorf("%s exposes a key, or is not stable", f.Path)
		}
	}
	encoded, _ := json.Marshal(bundle)
	if text := fmt.Sprint(secrets.Ceph) + c.Cluster(true); strings.Contains(text, adminKey) || strings.Contains(text, "rgw-password") || strings.Contains(string(encoded), glanceKey) {
		t.Error("a secret is distributed to nodes that do not need it")
	}
	const want = generated + "[global]\nfsid = " + testFSID + " ; ours\nmon_host = [v2:10.0.0.5:3300/0,v1:10.0.0.5:6789/0]\nrbd_cache = false\n" +
		"keyring = /etc/ceph/openstack-nova.client.cinder.keyring\n"
	if got := pickFile(t, bundle.Files(), cephConfig("nova")).Text(""); got != want || bundle.Version != BundleVersionStorage || len(bundle.Prerequisites.Pools) != 2 {
		t.Errorf("version %d, %d pools, and:\n%s", bundle.Version, len(bundle.Prerequisites.Pools), got)
	}
}

func TestEvacuatorKnowsSharedDisks(t *testing.T) {
	c, _, _ := loadCephCloud(t, allInCeph, cephConf, keyrings)
	for want, storage := range map[string]Storage{
		"shared_disks=true op": c.Storage, "shared_disks=false op": {HadDisks: true}, "op": {},
	} {
		if c.Storage = storage; !strings.Contains(c.Cluster(true), "evacuation_delay=0 "+want) {
			t.Errorf("%+v: want %q in:\n%s", storage, want, c.Cluster(true))
		}
	}
}

func TestVolumeBackends(t *testing.T) {
	ownLVM := strings.Replace(debianCinder, "pkgosvg0", "volumes", 1)
	for _, test := range []struct {
		keys, have string
		machine    Machine
		want       string
		warns      bool
	}{
		{"", debianCinder, Machine{}, "lvm", true},
		{"", "", Machine{}, "", true},
		{"", debianCinder, Machine{CinderVolumeGroup: true}, "lvm", false},
		{"", ownLVM, Machine{}, "lvm", false},
		{"", debianCinder + "[DEFAULT]\nenabled_backends = lvm, san\n", Machine{}, "lvm, san", false},
		{"", "[DEFAULT]\nenabled_backends = mainstay-nfs\n", Machine{}, "", true},
		{"volumes: nfs a:/b", debianCinder, Machine{}, "mainstay-nfs", false},
		{"ceph: /a\nvolumes: ceph nfs a:/b", ownLVM, Machine{}, "lvm,mainstay-ceph,mainstay-nfs", false},
	} {
		c := parseComputeCloud(t, Example+test.keys)
		text := pickFile(t, c.Files(c.Nodes[0], Secrets{}, test.machine), cinderConf).Text(test.have)
		if got, _ := ReadOption(text, "DEFAULT", "enabled_backends"); got != test.want || (c.ReviewBackends(text, test.machine) != nil) != test.warns {
			t.Errorf("%+v: %q, %v", test, got, c.ReviewBackends(text, test.machine))
		}
		if found := fmt.Sprint(Check([]Source{{Path: cinderConf, Text: text}})); strings.Contains(found, "LVM") != strings.Contains(test.want, "lvm") {
			t.Errorf("%+v: %s", test, found)
		}
	}
}

func TestImageStoresStayReadable(t *testing.T) {
	text := "[DEFAULT]\nenabled_backends = old:file\n[glance_store]\ndefault_backend = old\n"
	for _, step := range [][2]string{{"ceph: /a\nimages: ceph", "old:file,mainstay-ceph:rbd mainstay-ceph"}, {"images: swift", "old:file,objects:swift objects"}} {
		services := "\nservices: keystone glance"
		if strings.HasSuffix(step[0], "swift") {
			services += " swift"
		}
		c := parseComputeCloud(t, Example+step[0]+services)
		text = pickFile(t, c.Files(c.Nodes[0], Secrets{}, Machine{}), glanceConf).Text(text)
		stores, _ := ReadOption(text, "DEFAULT", "enabled_backends")
		if chosen, _ := ReadOption(text, "glance_store", "default_backend"); stores+" "+chosen != step[1] {
			t.Errorf("%q: %s %s", step[0], stores, chosen)
		}
	}
}

func TestAbandonedStorage(t *testing.T) {
	before, _, _ := loadCephCloud(t, strings.Replace(allInCeph, "volumes: ceph", "volumes: ceph nfs a:/b", 1), cephConf, keyrings)
	const both = cephCloud + "volumes: ceph nfs a:/b\n"
	for _, test := range []struct{ description, config, want string }{
		{both + "images: ceph client.cinder\ninstance_disks: ceph", cephConf, ""},
		{both + "images: ceph\ninstance_disks: ceph", strings.Replace(cephConf, "612f", "0000", 1), "glance cinder nova"},
		{both + "images: ceph other\ninstance_disks: local", cephConf, "glance nova"},
		{allInCeph, cephConf, "cinder"},
		{Example, cephConf, "glance cinder cinder nova"},
		{Example + "services: keystone", cephConf, ""},
	} {
		c, secrets, _ := loadCephCloud(t, test.description, test.config, keyrings)
		var databases []string
		for _, q := range c.InheritStorage(before.Storage, secrets) {
			databases = append(databases, q.Database)
		}
		if got := strings.Join(databases, " "); got != test.want || !c.Has("glance") && c.Storage != before.Storage {
			t.Errorf("%s: %q, want %q; %+v", test.description, got, test.want, c.Storage)
		}
	}
}

// A compute node that misses some applies must still lose the settings that the cloud has dropped.
func TestDroppedComputeSettings(t *testing.T) {
	files := map[string]string{}
	var previous Storage
	install := func(description string) string {
		c, secrets, _ := loadCephCloud(t, description, cephConf, keyrings)
		for range 2 {
			c.InheritStorage(previous, secrets)
			previous = c.Storage
		}
		for _, f := range c.ComputeBundle(c.Computes[0], secrets).Files() {
			files[f.Path] = f.Text(files[f.Path])
		}
		return LocateDisks(func(path string) string { return files[path] })
	}
	if got := install(allInCeph + "live_migration: yes"); got != "the pool vms of the Ceph cluster "+testFSID {
		t.Errorf("the disks are in %s", got)
	}
	got := install(Example + oneCompute)
	if left := files[novaComputeConf] + files["/etc/systemd/system/libvirtd.service.d/mainstay-migration.conf"]; got != "local files" || strings.Contains(left, "tls") {
		t.Errorf("the disks are in %s, with:\n%s", got, left)
	}
}

func TestMigrationCertificates(t *testing.T) {
	c, secrets := parseComputeCloud(t, Example+oneCompute+"live_migration: yes"), Secrets{Seed: []byte("seed")}
	verify := func(issuer Secrets, address string) error {
		authority, _, _ := issuer.issueMigrationCertificate(c.Nodes[0])
		_, certificate, key := secrets.issueMigrationCertificate(c.Computes[0])
		pair, err := tls.X509KeyPair([]byte(certificate), []byte(key))
		if roots := x509.NewCertPool(); err == nil && roots.AppendCertsFromPEM([]byte(authority)) {
			_, err = pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: address, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}})
		}
		return err
	}
	if err := verify(secrets, "10.0.0.21"); err != nil || verify(secrets, "10.0.0.11") == nil || verify(Secrets{Seed: []byte("other")}, "10.0.0.21") == nil {
		t.Errorf("the certificate must be valid for its own host and cloud only: %v", err)
	}
	bundle := c.ComputeBundle(c.Computes[0], secrets)
	if larger := parseComputeCloud(t, Example+oneCompute+"computes { c2: 10.0.0.22 }\nlive_migration: yes"); larger.ComputeBundle(c.Computes[0], secrets).Digest != bundle.Digest {
		t.Error("the bundle is random, or depends on other compute nodes")
	}
	if f := pickFile(t, bundle.Files(), "/etc/pki/CA/cacert.pem"); f.CheckChange("the operator's CA") == nil || f.CheckChange(generated+"an earlier one") != nil {
		t.Error("exactly the operator's own certificates must be protected")
	}
}
