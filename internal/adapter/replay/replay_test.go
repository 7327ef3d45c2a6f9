package replay

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dsnet/compress/bzip2"
	"github.com/ulikunitz/xz"

	"mainstay/internal/check/need"
)

// cluster is a CIB of three nodes with groups of five resources, each of which has been probed on
// all nodes. The groups on n3 must be recovered.
func cluster(groups int) []byte {
	var b strings.Builder
	b.WriteString(`<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" execution-date="1700000000"><configuration><crm_config/><nodes>`)
	for n := 1; n <= 3; n++ {
		fmt.Fprintf(&b, `<node id="%d" uname="n%[1]d"/>`, n)
	}
	b.WriteString(`</nodes><resources><primitive id="power" class="stonith" type="fence_ipmilan"/>`)
	for g := range groups {
		fmt.Fprintf(&b, `<group id="g%d">`, g)
		for r := range 5 {
			fmt.Fprintf(&b, `<primitive id="r%d-%d" class="ocf" provider="heartbeat" type="Dummy"><operations><op id="m%[1]d-%[2]d" name="monitor" interval="10s"/></operations></primitive>`, g, r)
		}
		b.WriteString(`</group>`)
	}
	b.WriteString(`</resources><constraints/></configuration><status>`)
	for n := 1; n <= 3; n++ {
		state := `in_ccm="true" crmd="online" join="member"`
		if n == 3 {
			state = `in_ccm="false" crmd="offline" join="down"`
		}
		fmt.Fprintf(&b, `<node_state id="%d" uname="n%[1]d" %s expected="member"><lrm id="%[1]d"><lrm_resources>`, n, state)
		for i := range groups * 5 {
			task, rc := "monitor", 7
			if i/5%3+1 == n {
				task, rc = "start", 0
			}
			fmt.Fprintf(&b, `<lrm_resource id="r%d-%d" class="ocf" provider="heartbeat" type="Dummy"><lrm_rsc_op id="r%[1]d-%[2]d_last_0" operation_key="r%[1]d-%[2]d_%[3]s_0" operation="%[3]s" `+
				`transition-key="1:1:%[4]d:%[5]s" transition-magic="0:%[4]d;1:1:%[4]d:%[5]s" call-id="1" rc-code="%[4]d" op-status="0" interval="0" crm_feature_set="3.16.1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource>`,
				i/5, i%5, task, rc, "12345678-1234-1234-1234-123456789012")
		}
		b.WriteString(`</lrm_resources></lrm></node_state>`)
	}
	return []byte(b.String() + `</status></cib>`)
}

func compress(t testing.TB, format string, data []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	var w io.WriteCloser
	var err error
	switch format {
	case "gz":
		w = gzip.NewWriter(&out)
	case "bz2":
		w, err = bzip2.NewWriter(&out, nil)
	case "xz":
		w, err = xz.NewWriter(&out)
	default:
		return data
	}
	if err == nil {
		_, err = w.Write(data)
	}
	if err != nil || w.Close() != nil {
		t.Fatalf("compress: %v", err)
	}
	return out.Bytes()
}

func write(t testing.TB, path string, data []byte) string {
	t.Helper()
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestOpenReport(t *testing.T) {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	input := compress(t, "bz2", cluster(1))
	for _, f := range []struct {
		name string
		data []byte
	}{
		{"r/n1/pengine/pe-input-10.bz2", input}, {"r/n1/pengine/pe-input-9.bz2", input}, {"r/n1/pengine/pe-input-9.dot", []byte("digraph")},
		{"r/n3/cib.xml", nil}, {"r/n1/cib.xml", cluster(2)}, {"r/corosync.conf", []byte("totem {}")},
	} {
		if err := w.WriteHeader(&tar.Header{Name: f.name, Size: int64(len(f.data))}); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write(f.data); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	for _, format := range []string{"tar", "gz", "bz2", "xz"} {
		s, err := Open([]string{write(t, filepath.Join(t.TempDir(), "report"), compress(t, format, archive.Bytes()))})
		if err != nil {
			t.Fatalf("%s: %v", format, err)
		}
		if len(s.Inputs) != 2 || s.Inputs[0].Name != "r/n1/pengine/pe-input-9.bz2" || s.CIB.Name != "r/n1/cib.xml" || s.Corosync == nil {
			t.Fatalf("%s: got %+v", format, s)
		}
		if text, err := s.Inputs[0].Read(); err != nil || !bytes.Equal(text, cluster(1)) {
			t.Errorf("%s: the input does not decompress: %v", format, err)
		}
	}
	if _, err := Open([]string{write(t, filepath.Join(t.TempDir(), "report"), archive.Bytes()[:700])}); err == nil {
		t.Error("a truncated archive was accepted")
	}
}

func TestStoredCIBIsNoInput(t *testing.T) {
	root := t.TempDir()
	stored := filepath.Join(root, savedCIB)
	if err := os.MkdirAll(filepath.Dir(stored), 0o700); err != nil {
		t.Fatal(err)
	}
	write(t, stored, []byte("<cib><configuration/></cib>"))
	node := &Source{}
	if err := node.addNode(root); err != nil || node.CIB == nil || len(node.Inputs) > 0 {
		t.Errorf("on a node: got %+v, %v", node, err)
	}
	if s, err := Open([]string{stored, write(t, filepath.Join(root, "live.xml"), cluster(1))}); err != nil || len(s.Inputs) != 1 {
		t.Errorf("as arguments: got %+v, %v", s, err)
	}
}

func TestReplayAsThePeer(t *testing.T) {
	need.Programs(t, "crm_simulate")
	peer, err := FindPeer(t.Context(), "")
	if err != nil {
		need.Missing(t, "%v", err)
	}
	dir := t.TempDir()
	input := compress(t, "bz2", cluster(3))
	write(t, filepath.Join(dir, "pe-input-0.bz2"), input)
	write(t, filepath.Join(dir, "pe-input-1.bz2"), input[:len(input)/2])
	s, err := Open([]string{dir})
	if err != nil {
		t.Fatal(err)
	}
	var got []Outcome
	Runner{Peer: peer}.Run(t.Context(), s.Inputs, func(o Outcome) { got = append(got, o) })
	if len(got) != 2 || !got[0].Compared || got[0].Actions < 10 || len(got[0].Differences) > 0 || got[1].Compared || got[1].Error == "" {
		t.Errorf("got %+v", got)
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != 2 {
		t.Errorf("the directory now has %v: %v", files, err)
	}
}

func TestOurToolIsNoPeer(t *testing.T) {
	program := filepath.Join(t.TempDir(), "crm_simulate")
	if err := os.WriteFile(program, []byte("#!/bin/sh\necho Pacemaker 2.1.5; echo Provided by Mainstay\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := FindPeer(t.Context(), program); err == nil {
		t.Error("Mainstay's crm_simulate was accepted as the peer")
	}
}

func TestFollow(t *testing.T) {
	dir := t.TempDir()
	old := write(t, filepath.Join(dir, "pe-input-0.bz2"), compress(t, "bz2", cluster(1)))
	write(t, filepath.Join(dir, "pe-input-1.bz2"), compress(t, "bz2", cluster(1)))
	s, err := Open([]string{dir})
	if err != nil {
		t.Fatal(err)
	}
	// Pacemaker overwrites its oldest input when the series is full.
	write(t, old, compress(t, "bz2", cluster(2)))
	write(t, filepath.Join(dir, "pe-warn-0.bz2"), compress(t, "bz2", cluster(1)))
	ctx, cancel := context.WithCancel(t.Context())
	ticks := make(chan time.Time)
	go func() {
		defer cancel()
		for range 4 {
			ticks <- time.Time{}
		}
	}()
	var got []string
	err = Runner{}.Follow(ctx, s, ticks, func(o Outcome) { got = append(got, filepath.Base(o.Input)+o.Error) })
	if err != nil || len(got) != 2 || !strings.Contains(fmt.Sprint(got), "pe-input-0.bz2") || !strings.Contains(fmt.Sprint(got), "pe-warn-0.bz2") {
		t.Errorf("got %q, %v", got, err)
	}
}

// BenchmarkReplay measures one compressed input of three nodes and 50 resources, with Mainstay
// alone and together with the installed Pacemaker.
func BenchmarkReplay(b *testing.B) {
	input := File{Name: "pe-input-0.bz2", data: compress(b, "bz2", cluster(10))}
	peer, err := FindPeer(b.Context(), "")
	if err != nil {
		need.Missing(b, "%v", err)
	}
	for _, c := range []struct {
		name string
		peer *Peer
	}{{"mainstay", nil}, {"both", peer}} {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				if o := (Runner{Peer: c.peer}).replay(b.Context(), input); o.Error != "" {
					b.Fatal(o.Error)
				}
			}
		})
	}
}
