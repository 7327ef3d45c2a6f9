package backup

import (
	"archive/tar"
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/conf"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/node"
	"mainstay/internal/text/bzip"
)

const liveCIB = `<cib admin_epoch="0" epoch="7" num_updates="9" have-quorum="1" dc-uuid="1" mainstay-lineage="quorum:12 tickets:12:0.7.9:PHRpY2tldHMvPg">
<configuration><crm_config/><nodes><node id="1" uname="node1"/></nodes><resources>
<primitive id="db" class="ocf" provider="x" type="y"><instance_attributes id="i"><nvpair id="p" name="passwd" value="lrm://"/></instance_attributes></primitive>
</resources><constraints/></configuration>
<status><node_state id="1" uname="node1" in_ccm="true"/><tickets><ticket_state id="t" granted="true"/></tickets></status></cib>`

var (
	created    = time.Date(2026, 3, 4, 5, 6, 7, 890, time.UTC)
	configText = setup.NewConfig("shop", "ring", 0, conf.Node{ID: 1, Name: "node1", Addrs: []string{"192.0.2.1"}})
)

func must[T any](v T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func newLayout(t testing.TB) Layout {
	return Layout{Root: t.TempDir(), Config: node.DefaultConfig, State: node.DefaultStateDir, Secrets: secret.Dir}
}

func putFiles(t testing.TB, l Layout, files map[string]string) {
	t.Helper()
	for path, text := range files {
		if err := errors.Join(os.MkdirAll(filepath.Dir(l.Locate(path)), 0o700), os.WriteFile(l.Locate(path), []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

func listFiles(t testing.TB, root string) map[string]string {
	t.Helper()
	out := map[string]string{}
	err := filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			out[strings.TrimPrefix(path, root)] = string(must(os.ReadFile(path))(t))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// durableFiles must survive a backup unchanged.
func durableFiles() map[string]string {
	return map[string]string{
		node.DefaultConfig: configText, "/etc/mainstay/authkey": "key", "/etc/mainstay/authkey.old": "old key", "/etc/mainstay/console.pem": "pem",
		"/etc/mainstay/qdevice/key.pem": "pem", "/etc/corosync/qdevice/net/nssdb/cert9.db": "nss", "/etc/pacemaker/authkey": "remote key",
		"/etc/default/sbd": "SBD_DEVICE=/dev/x\n", "/srv/booth.key": "booth key", "/srv/passwords": "passwords",
		"/etc/booth/booth.conf":          "authfile = /srv/booth.key\nsite = 192.0.2.1\nsite = 192.0.2.2\narbitrator = 192.0.2.3\nticket = t\n",
		"/var/lib/mainstay/console.json": "[]", "/var/lib/mainstay/deeds.jsonl": "{}\n",
		"/var/lib/mainstay/openstack.conf": blueprint.Example + "passwords: /srv/passwords\n",
	}
}

func newSource(t testing.TB) Source {
	l := newLayout(t)
	putFiles(t, l, durableFiles())
	putFiles(t, l, map[string]string{"/var/lib/mainstay/quorum.json": "{}", "/var/lib/mainstay/cib.xml": liveCIB, "/var/lib/mainstay/tickets/booth.json": "{}"})
	for _, name := range [][2]string{{"db", "passwd"}, {"openstack", "seed"}} {
		if err := (secret.Store{Dir: l.Locate(l.Secrets)}).Put(secret.Secret{Resource: name[0], Parameter: name[1], Value: []byte("sesame"), Changed: created}); err != nil {
			t.Fatal(err)
		}
	}
	return Source{Layout: l, ConfigText: []byte(configText), CIB: must(cib.ParseString(liveCIB))(t), Now: created}
}

// smallArchive has only the required entries, and a CIB with runtime state.
func smallArchive(more ...File) *Archive {
	return &Archive{Format: Format, Created: created, Config: clusterConf, Files: append([]File{
		{Name: configArea + clusterConf, Mode: 0o644, Data: []byte(configText)}, {Name: cibName, Mode: 0o640, Data: []byte(liveCIB)}}, more...)}
}

func TestRoundTrip(t *testing.T) {
	a := must(Decode(bytes.NewReader(must(must(Collect(newSource(t)))(t).Encode())(t))))(t)
	if len(a.Warnings) > 0 || a.Cluster != "shop" {
		t.Errorf("cluster %q, warnings %q", a.Cluster, a.Warnings)
	}
	l := newLayout(t)
	r := must(Prepare(a, l, nil))(t)
	if want := []string{"/srv/booth.key", "/srv/passwords"}; !slices.Equal(r.External, want) || len(r.Conflicts) > 0 {
		t.Errorf("external %q, conflicts %q", r.External, r.Conflicts)
	}
	must(r.Apply(created))(t)
	got := listFiles(t, l.Root)
	maps.DeleteFunc(got, func(path, _ string) bool { return isWithin(l.Secrets, path) || path == l.Path(cibName) })
	if diff := cmp.Diff(durableFiles(), got); diff != "" {
		t.Errorf("restored files (-want +got):\n%s", diff)
	}
	secrets := must(secret.Store{Dir: l.Locate(l.Secrets)}.All())(t)
	if len(secrets) != 2 || string(secrets[1].Value) != "sesame" || !secrets[1].Changed.Equal(created) {
		t.Errorf("secrets must keep their time, or they would override newer values: %+v", secrets)
	}
	for path, want := range map[string]fs.FileMode{"/etc/mainstay/authkey": 0o600, "/etc/corosync/qdevice/net/nssdb": 0o700, secret.Dir + "/db": 0o700} {
		if mode := must(os.Stat(l.Locate(path)))(t).Mode().Perm(); mode != want {
			t.Errorf("%s has mode %v, want %v", path, mode, want)
		}
	}
	if !must(Prepare(a, l, nil))(t).Empty() {
		t.Error("a second restore would change files")
	}
}

func TestRuntimeStateIsNeverRestored(t *testing.T) {
	l := newLayout(t)
	must(must(Prepare(smallArchive(), l, nil))(t).Apply(created))(t)
	for where, text := range map[string]string{"restored": listFiles(t, l.Root)[l.Path(cibName)], "archived": string(must(Collect(newSource(t)))(t).File(cibName).Data)} {
		for _, word := range []string{"ticket", "node_state", "quorum", "dc-uuid"} {
			if strings.Contains(text, word) || !strings.Contains(text, `id="db"`) {
				t.Errorf("the %s CIB has %s, or lacks the resource:\n%s", where, word, text)
			}
		}
	}
}

func TestGapsAreReported(t *testing.T) {
	s := newSource(t)
	putFiles(t, s.Layout, map[string]string{secret.Dir + "/db/passwd": "does not match its digest"})
	if err := errors.Join(os.Remove(s.Locate(s.Path(cloudName))), os.Remove(s.Locate("/srv/booth.key"))); err != nil {
		t.Fatal(err)
	}
	putFiles(t, s.Layout, map[string]string{"/etc/app/app.conf": "x"})
	if err := os.Symlink("missing", s.Locate("/etc/app/dangling")); err != nil {
		t.Fatal(err)
	}
	s.Include = append(s.Include, "/etc/app")
	warnings := strings.Join(must(Collect(s))(t).Warnings, "\n")
	for _, want := range []string{"/etc/app/dangling", "secret passwd of resource db", "/srv/booth.key", "cloud description"} {
		if !strings.Contains(warnings, want) {
			t.Errorf("no warning about %s:\n%s", want, warnings)
		}
	}
	for _, include := range []string{"/no/such", node.DefaultStateDir + "/quorum.json", "/var/lib"} {
		other := s
		other.Include = []string{include}
		if _, err := Collect(other); err == nil {
			t.Errorf("including %s is not an error", include)
		}
	}
	if err := os.Remove(s.Locate("/etc/mainstay/authkey")); err != nil {
		t.Fatal(err)
	}
	if _, err := Collect(s); err == nil {
		t.Error("a backup without the authentication key is not an error")
	}
}

func TestExistingFilesAreKept(t *testing.T) {
	l := newLayout(t)
	displaced := map[string]string{node.DefaultConfig: "other", "/etc/mainstay/authkey.old": "foreign key", secret.Dir + "/x/y": "foreign secret",
		l.Path(cibName): "newer", l.State + "/.journal": "would override the CIB", l.State + "/quorum.json": "{}", l.State + "/versions/9.xml.gz": "v9"}
	untouched := map[string]string{l.State + "/ring.seq": "64", l.State + "/witness/ca.pem": "ca", l.State + "/tickets/booth.json": "promises"}
	putFiles(t, l, displaced)
	putFiles(t, l, untouched)
	r := must(Prepare(smallArchive(), l, nil))(t)
	if len(r.Conflicts) != len(displaced) {
		t.Errorf("conflicts: %q", r.Conflicts)
	}
	saved := must(r.Apply(created))(t)
	if diff := cmp.Diff(displaced, listFiles(t, saved)); diff != "" {
		t.Errorf("saved files (-want +got):\n%s", diff)
	}
	got := listFiles(t, l.Root)
	maps.DeleteFunc(got, func(path, _ string) bool { return isWithin(saved, l.Locate(path)) || path == l.Path(cibName) })
	untouched[l.Config] = configText
	if diff := cmp.Diff(untouched, got); diff != "" {
		t.Errorf("remaining files (-want +got):\n%s", diff)
	}
}

func TestFailedRestoreChangesNothing(t *testing.T) {
	l := newLayout(t)
	before := map[string]string{l.Path(cibName): "existing"}
	putFiles(t, l, before)
	r := must(Prepare(smallArchive(), l, nil))(t)
	before["/etc"] = "a file blocks the directory of the last entry"
	putFiles(t, l, before)
	if _, err := r.Apply(created); err == nil {
		t.Fatal("no error")
	}
	if diff := cmp.Diff(before, listFiles(t, l.Root)); diff != "" {
		t.Errorf("files (-before +after):\n%s", diff)
	}
}

func TestTruncationAndBitFlips(t *testing.T) {
	good := must(smallArchive().Encode())(t)
	want := must(Decode(bytes.NewReader(good)))(t)
	for i := range good {
		if testing.Short() && i%11 != 0 {
			continue
		}
		if _, err := Decode(bytes.NewReader(good[:i])); err == nil {
			t.Fatalf("the first %d of %d bytes were accepted", i, len(good))
		}
		bad := bytes.Clone(good)
		bad[i] ^= 1 << (i % 8)
		// Some bits, such as padding, have no effect on the contents.
		if got, err := Decode(bytes.NewReader(bad)); err == nil && !cmp.Equal(want, got) {
			t.Fatalf("a flipped bit in byte %d changed the contents unnoticed", i)
		}
	}
	if _, err := Decode(bytes.NewReader(append(good, "trailing"...))); !errors.Is(err, ErrDamaged) {
		t.Errorf("trailing data: %v", err)
	}
}

// withEntry returns a tar file with one more entry, which no manifest lists.
func withEntry(t testing.TB, plain []byte, h tar.Header) []byte {
	out := bytes.NewBuffer(bytes.Clone(plain[:max(0, len(plain)-1024)]))
	w := tar.NewWriter(out)
	if err := errors.Join(w.WriteHeader(&h), w.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestInvalidArchivesAreRejected(t *testing.T) {
	changed := func(change func(*Archive)) []byte {
		a := smallArchive()
		change(a)
		return must(a.encodeTar())(t)
	}
	good := changed(func(*Archive) {})
	type test struct {
		plain []byte
		want  error
	}
	tests := map[string]test{
		"pcs":            {withEntry(t, nil, tar.Header{Name: "version.txt"}), ErrPcs},
		"other tar file": {withEntry(t, nil, tar.Header{Name: "README"}), ErrForeign},
		"no tar file":    {[]byte("<cib/>"), ErrForeign},
		"newer":          {changed(func(a *Archive) { a.Format++; a.Files[0].Name = "future/x" }), ErrNewer},
		"no format":      {changed(func(a *Archive) { a.Format = 0 }), ErrDamaged},
		"edited":         {bytes.Replace(good, []byte("192.0.2.1"), []byte("192.0.2.9"), 1), ErrDamaged},
		"last entry cut": {good[:len(good)-2048], ErrDamaged},
		"unlisted entry": {withEntry(t, good, tar.Header{Name: "config/x"}), ErrDamaged},
		"symbolic link":  {withEntry(t, good, tar.Header{Name: "config/x", Typeflag: tar.TypeSymlink, Linkname: "/"}), ErrDamaged},
		"setuid":         {changed(func(a *Archive) { a.Files[0].Mode |= fs.ModeSetuid }), ErrDamaged},
		"no CIB":         {changed(func(a *Archive) { a.Files = a.Files[:1] }), ErrDamaged},
		"invalid CIB":    {changed(func(a *Archive) { a.Files[1].Data = []byte("<cib/>") }), ErrDamaged},
		"invalid config": {changed(func(a *Archive) { a.Files[0].Data = []byte("totem {") }), ErrDamaged},
		"config name":    {changed(func(a *Archive) { a.Config = "../x" }), ErrDamaged},
		"escape codes":   {changed(func(a *Archive) { a.Node = "\x1b[2J" }), ErrDamaged},
	}
	for _, name := range []string{"../x", "/etc/passwd", "config/../../x", "config//x", "config/.", "host/../x", "host//x", "secrets/../x", "secrets/x",
		"state/quorum.json", "state/.journal", "other/x", "config/a\nb", cibName, configArea + clusterConf + "/x"} {
		tests["name "+name] = test{changed(func(a *Archive) { a.Files = append(a.Files, File{Name: name}) }), ErrDamaged}
	}
	for name, x := range tests {
		if _, err := Decode(bytes.NewReader(must(bzip.Compress(x.plain))(t))); !errors.Is(err, x.want) {
			t.Errorf("%s: got %v, want %v", name, err, x.want)
		}
	}
	for _, alias := range []string{"host/var/lib/mainstay/quorum.json", "host" + node.DefaultConfig} {
		if _, err := Prepare(smallArchive(File{Name: alias}), newLayout(t), nil); !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: %v", alias, err)
		}
	}
}

// Archives of format 1 must stay readable by every later release. Never regenerate this file.
func TestFormat1(t *testing.T) {
	a := must(Decode(bytes.NewReader(must(os.ReadFile("testdata/format1.tar.bz2"))(t))))(t)
	l := newLayout(t)
	must(must(Prepare(a, l, nil))(t).Apply(created))(t)
	got := listFiles(t, l.Root)
	if len(got) != len(a.Files) || got["/etc/mainstay/authkey"] != "key" || got[secret.Dir+"/openstack/seed"] != "sesame\n" || !strings.Contains(got[l.Path(cibName)], `epoch="7"`) {
		t.Errorf("restored %q", got)
	}
}

// checkContained fails if an accepted archive could write outside the cluster's files unannounced.
func checkContained(t *testing.T, a *Archive) {
	l := Layout{Config: "/c/" + a.Config, State: "/s", Secrets: "/k"}
	for _, f := range a.Files {
		path := l.Path(f.Name)
		own := isWithin("/c", path) || l.isManaged(path) || isHostPath(path)
		if !own && !isExternal(f.Name) || slices.Contains(strings.Split(f.Name, "/"), "..") || f.SHA256 != digest(f.Data) {
			t.Errorf("accepted entry %q, which is restored to %s", f.Name, path)
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(must(smallArchive().encodeTar())(f))
	f.Add(must(smallArchive().Encode())(f))
	f.Fuzz(func(t *testing.T, data []byte) {
		// Mutations of compressed data rarely pass its CRC, so the tar reader is also called directly.
		a, err := decodeTar(data)
		if err != nil {
			a, err = Decode(bytes.NewReader(data))
		}
		if err == nil {
			checkContained(t, a)
		} else if !slices.ContainsFunc([]error{ErrForeign, ErrPcs, ErrNewer, ErrDamaged}, func(kind error) bool { return errors.Is(err, kind) }) {
			t.Errorf("unclassified error: %v", err)
		}
	})
}

// FuzzEntryName builds archives with correct checksums around arbitrary names.
func FuzzEntryName(f *testing.F) {
	for _, name := range []string{"config/a/b", "secrets/a/b", "host/etc/booth/../x", "state/console.json"} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		if plain, err := smallArchive(File{Name: name}).encodeTar(); err == nil {
			if a, err := decodeTar(plain); err == nil {
				checkContained(t, a)
			}
		}
	})
}
