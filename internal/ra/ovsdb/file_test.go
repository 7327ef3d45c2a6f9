package ovsdb

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"mainstay/ovndb"
)

const (
	schema   = `{"name":"OVN_Northbound","version":"7.11.0","tables":{}}`
	snapshot = `{"name":"OVN_Northbound","server_id":"aaaa-1","cluster_id":"c","prev_term":1,"prev_index":1,"prev_servers":{"bbbb-1":"x"}}`
	admitted = `{"term":2,"index":2,"servers":{"aaaa-1":"y","bbbb-1":"x"}}`
	change   = `{"term":2,"index":3,"data":[null,{}]}`
	aSwitch  = `{"_date":1,"Logical_Switch":{"u1":{"name":"s"}}}`
)

func fileOf(format string, records ...string) string {
	var text []byte
	for _, r := range records {
		record, _ := formatRecord(format, json.RawMessage(r))
		text = append(text, record...)
	}
	return string(text)
}

func TestReadContent(t *testing.T) {
	member := fileOf(clusteredFormat, snapshot, admitted, change, `{"commit_index":3}`)
	for _, c := range []struct {
		name, text string
		want       ovndb.State
	}{
		{"zero length", "", ovndb.Empty},
		{"zeros", "\x00\x00\x00", ovndb.Damaged},
		{"as packaged", fileOf(standaloneFormat, schema, `{"NB_Global":{"u0":{}},"_comment":"init"}`), ovndb.Empty},
		{"content", fileOf(standaloneFormat, schema, aSwitch), ovndb.Standalone},
		{"content deleted", fileOf(standaloneFormat, schema, aSwitch, `{"Logical_Switch":{"u1":null}}`), ovndb.Empty},
		{"northbound address set", fileOf(standaloneFormat, schema, `{"Address_Set":{"u1":{}}}`), ovndb.Standalone},
		{"other database", fileOf(standaloneFormat, `{"name":"OVN_Southbound"}`), ovndb.Damaged},
		{"member", member, ovndb.Joined},
		{"torn last record", member[:len(member)-5], ovndb.Joined},
		{"zeros after a crash", member + "\x00\x00\x00", ovndb.Joined},
		{"torn header", member[:80], ovndb.Damaged},
		{"changed byte", strings.Replace(member, "null", "nill", 1), ovndb.Damaged},
		{"lost record", fileOf(clusteredFormat, snapshot, change), ovndb.Damaged},
		{"not admitted yet", fileOf(clusteredFormat, snapshot), ovndb.Joining},
		{"admission overwritten", fileOf(clusteredFormat, snapshot, admitted, `{"term":3,"index":2}`), ovndb.Joining},
		{"left", member + fileOf(clusteredFormat, `{"note":"left"}`), ovndb.Removed},
		{"removal logged", member + fileOf(clusteredFormat, `{"term":2,"index":4,"servers":{"bbbb-1":"x"}}`), ovndb.Removed},
	} {
		got, err := readContent(strings.NewReader(c.text), "OVN_Northbound")
		if err != nil || got.State != c.want || c.want == ovndb.Joined && got.Admitted != (ovndb.Position{Term: 2, Index: 2}) {
			t.Errorf("%s: %+v, %v; want %s", c.name, got.File, err, c.want)
		}
	}
}

func TestReadErrorIsNoVerdict(t *testing.T) {
	broken := errors.New("input/output error")
	for _, before := range []string{"", fileOf(standaloneFormat, schema), fileOf(clusteredFormat, snapshot)} {
		if c, err := readContent(io.MultiReader(strings.NewReader(before), iotest.ErrReader(broken)), "OVN_Northbound"); !errors.Is(err, broken) {
			t.Errorf("after %q: %+v, %v", before, c.File, err)
		}
	}
}

func FuzzReadContent(f *testing.F) {
	f.Add([]byte(fileOf(clusteredFormat, snapshot)), admitted)
	f.Add([]byte(fileOf(standaloneFormat, schema)), aSwitch)
	f.Fuzz(func(t *testing.T, text []byte, record string) {
		in := io.MultiReader(bytes.NewReader(text), strings.NewReader(fileOf(clusteredFormat, record)+fileOf(standaloneFormat, record)))
		if c, err := readContent(in, "OVN_Northbound"); err != nil || c.State == "" {
			t.Errorf("%+v, %v", c, err)
		}
	})
}

func TestJoinKeepsEveryEarlierFile(t *testing.T) {
	s := store{Database: testDatabase(t)}
	host, contacts := netip.MustParseAddr("127.0.0.1"), []netip.Addr{netip.IPv6Loopback()}
	earlier := []string{"first", "second"}
	for _, text := range earlier {
		if err := errors.Join(os.WriteFile(s.file(), []byte(text), 0o600), s.prepareJoin("c", newServerID(), host, contacts)); err != nil {
			t.Fatal(err)
		}
	}
	if c, err := s.inspect(); err != nil || c.State != ovndb.Joining || c.header.Local != "tcp:127.0.0.1:6643" || c.header.Remotes[0] != "tcp:[::1]:6643" {
		t.Errorf("%+v, %v", c, err)
	}
	kept, _ := filepath.Glob(s.file() + ".*")
	if len(kept) != len(earlier) {
		t.Fatalf("kept %q", kept)
	}
	for i, path := range kept {
		if text, _ := os.ReadFile(path); string(text) != earlier[i] {
			t.Errorf("%s holds %q", path, text)
		}
	}
}

func TestUnmountedFileIsNotEmpty(t *testing.T) {
	s := store{Database: testDatabase(t)}
	if err := os.Symlink("volume/db", s.file()); err != nil {
		t.Fatal(err)
	}
	if c, err := s.inspect(); err == nil {
		t.Errorf("classified as %s", c.State)
	}
}
