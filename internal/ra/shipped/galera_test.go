package shipped

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http/httptest"
	"os"
	"os/exec"
	"os/user"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"mainstay/agent"
	"mainstay/galera"
)

const history = "5ee99582-bb8d-11e2-b8e3-23de375c1d30"

// galeraNode is the member compute1, with scripts in place of MariaDB's programs.
func galeraNode(t *testing.T, files map[string]string) (*database, *board) {
	t.Helper()
	me, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	dir, tree := t.TempDir(), fstest.MapFS{}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text), Mode: 0o755}
	}
	if err := os.CopyFS(dir, tree); err != nil {
		t.Fatal(err)
	}
	params := map[string]string{"datadir": dir, "user": me.Username, "binary": dir + "/mariadbd", "client_binary": dir + "/mariadb"}
	b := &board{notes: map[string]string{}}
	call := Call{Cluster: b, Err: io.Discard, Env: func(name string) string { return params[strings.TrimPrefix(name, "OCF_RESKEY_")] }}
	d := openGalera(&resource{Call: call, description: describeMariaDB()})
	d.file = dir + "/pid"
	return d, b
}

func TestGaleraReport(t *testing.T) {
	const none, at57, incomplete = galera.NoData + ":-1", history + ":57", "incomplete " + history
	const crashed, zeroed = "uuid: " + history + "\nseqno: -1\n", "uuid: " + galera.NoData + "\nseqno: -1\n"
	const bothMarkers = sstMarkerFile + " " + joinMarkerFile
	for _, c := range []struct{ name, state, files, recovered, want string }{
		{"empty directory", "", "", "", none},
		{"fresh installation", "", "ibdata1 mysql/db.frm test/db.opt", none, none},
		{"clean shutdown", "uuid: " + history + "\r\nseqno: 42\r\n", "", "", history + ":42"},
		{"crash", crashed, "", at57, at57},
		{"crash during DDL", zeroed, "", at57, at57},
		{"crash during IST", crashed, bothMarkers, at57, at57},
		{"crash during SST", zeroed, bothMarkers, at57, incomplete + "/9"},
		{"failed SST", zeroed, joinMarkerFile, at57, incomplete + "/57"},
		{"SST of an older agent", zeroed, sstMarkerFile, at57, incomplete + "/57"},
		{"truncated state", "uuid: " + history + "\nseqno: 5", "", at57, at57},
		{"removed state", "", "shop/t.ibd", at57, incomplete + "/57"},
		{"failed recovery", zeroed, "", "", galera.Undetermined},
		{"garbled recovery", crashed, "", "?", galera.Undetermined},
		{"InnoDB lost its position", crashed, "", none, galera.Undetermined},
		{"InnoDB has another history", crashed, "", "other:3", galera.Undetermined},
		{"tables without a position", zeroed, "shop/t.ibd", none, galera.Undetermined},
	} {
		files := map[string]string{"mariadbd": "#!/bin/sh\nexit 1"}
		if c.recovered != "" {
			files["mariadbd"] = "#!/bin/sh\necho '[Note] WSREP: Recovered position: " + c.recovered + ",0-1-2' >&2"
		}
		if c.state != "" {
			files[savedStateFile] = c.state
		}
		for name := range strings.FieldsSeq(c.files) {
			files[name] = history + ":9"
		}
		d, _ := galeraNode(t, files)
		if data, err := d.inspect(t.Context()); err != nil || data.Report() != c.want {
			t.Errorf("%s: %s, %v; want %s", c.name, data.Report(), err, c.want)
		}
	}
}

func TestGaleraFailedStartKeepsBlocking(t *testing.T) {
	for before, want := range map[string]string{"": "", galera.Serving: "", galera.Founding + "a:7": galera.Undetermined, galera.Undetermined: galera.Undetermined} {
		d, b := galeraNode(t, nil)
		b.said = before
		if err := d.Stop(t.Context()); err != nil || b.said != want {
			t.Errorf("%q: %q, %v; want %q", before, b.said, err, want)
		}
	}
}

func TestGaleraDoesNotRestartWithCorruptState(t *testing.T) {
	d, _ := galeraNode(t, map[string]string{
		"mariadbd":     "#!/bin/sh\nkill -STOP $$",
		"mariadb":      "#!/bin/sh\necho 'wsrep_cluster_status\tDisconnected'",
		savedStateFile: "uuid: " + galera.NoData + "\nseqno: -1\n",
	})
	defer d.program.stop(t.Context())
	if err := d.program.start(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := d.Start(t.Context()); !errors.Is(err, errDisconnected) {
		t.Errorf("start: %v", err)
	}
	if len(d.ended) > 0 {
		t.Error("the server was stopped")
	}
}

func TestGaleraKeepsEarliestDivergence(t *testing.T) {
	d, b := galeraNode(t, map[string]string{"mariadbd": "#!/bin/sh\nkill -STOP $$"})
	defer d.program.stop(t.Context())
	b.notes["n2"] = "a:10"
	err := d.bootstrap(t.Context(), galera.DataDir{HasState: true, Saved: galera.ParsePosition("a:50")}, []string{"n2", "n3"})
	if err != nil || b.notes["n2"] != "a:10" || b.notes["n3"] != "a:50" {
		t.Errorf("%v, %v", b.notes, err)
	}
}

func TestGaleraHealthDuringTransfer(t *testing.T) {
	for _, c := range []struct {
		client   string
		starting bool
		want     string
	}{
		{"exit 1", false, "<nil>"},
		{"exit 1", true, errTransferring.Error()},
		{"echo 'wsrep_cluster_status\tnon-Primary'", false, "non-Primary"},
		{"echo 'wsrep_cluster_status\tDisconnected'", true, errDisconnected.Error()},
	} {
		d, _ := galeraNode(t, map[string]string{"mariadb": "#!/bin/sh\n" + c.client, "wsrep_sst_rsync": "exec >&-; kill -STOP $$"})
		script := exec.CommandContext(t.Context(), "sh", d.dataFile("wsrep_sst_rsync"))
		out, err := script.StdoutPipe()
		if err := errors.Join(err, script.Start()); err != nil {
			t.Fatal(err)
		}
		_, _ = io.ReadAll(out) // until the script runs
		t.Cleanup(func() { _ = script.Wait() })
		d.starting = c.starting
		if err := d.synced(t.Context(), []int{script.Process.Pid}); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestGaleraPort(t *testing.T) {
	for _, x := range []struct {
		state galera.State
		err   error
		donor bool
		want  int
	}{
		{galera.State{Synced: true}, nil, false, 200},
		{galera.State{Synced: true, ReadOnly: true}, nil, false, 503},
		{galera.State{Donor: true}, nil, false, 503},
		{galera.State{Donor: true}, nil, true, 200},
		{galera.State{}, nil, true, 503},
		{galera.State{}, errors.New("no socket"), false, 503},
	} {
		now, asked := time.Unix(1, 0), 0
		p := GaleraPort{Donor: x.donor, Now: func() time.Time { return now }, Ask: func(context.Context) (galera.State, error) { asked++; return x.state, x.err }}
		for _, later := range []time.Duration{0, verdictLife / 2, verdictLife} {
			now = now.Add(later)
			w := httptest.NewRecorder()
			if p.ServeHTTP(w, httptest.NewRequest("OPTIONS", "/", nil)); w.Code != x.want {
				t.Errorf("%+v: %d %s", x, w.Code, w.Body)
			}
		}
		if asked != 2 {
			t.Errorf("the server was asked %d times for three requests, two of them at once", asked)
		}
	}
}

func TestGaleraReloadsOnlyMembers(t *testing.T) {
	galera := galeraAgents()[0]
	meta, err := agent.ParseMetadata(galera.metadata("galera"))
	if err != nil {
		t.Fatal(err)
	}
	restart, ok := meta.RestartParams()
	if !ok || slices.Contains(restart, "members") || len(restart) != len(meta.Parameters)-1 {
		t.Errorf("parameters that need a restart: %v", restart)
	}
	if code, said := run(t, galera, nil, meta.ReloadOp(), nil); code != agent.OK {
		t.Errorf("reload: exit code %d: %s", code, said)
	}
}
