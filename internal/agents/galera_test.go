package agents

import (
	"context"
	"errors"
	"net/http/httptest"
	"os"
	"os/user"
	"path/filepath"
	"testing"
	"time"

	"mainstay/galera"
)

const history = "5ee99582-bb8d-11e2-b8e3-23de375c1d30"

func TestPosition(t *testing.T) {
	me, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	params := map[string]string{"OCF_RESKEY_datadir": dir, "OCF_RESKEY_user": me.Username, "OCF_RESKEY_binary": filepath.Join(dir, "mariadbd")}
	d := &database{&program{resource: &resource{Call: Call{Env: func(name string) string { return params[name] }}, service: databases()[0]}}}
	write := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	want := func(what, want string) {
		t.Helper()
		if at, err := d.position(t.Context()); err != nil || at.String() != want {
			t.Errorf("%s: %s, %v; not %s", what, at, err, want)
		}
	}
	want("never in a cluster", galera.NoData+":-1")
	write("grastate.dat", "# GALERA saved state\nversion: 2.1\nuuid:    "+history+"\nseqno:   42\nsafe_to_bootstrap: 0\n")
	want("stopped in order", history+":42")
	if err := d.allowFounding(); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(d.stateFile()); err != nil || string(text[len(text)-2:]) != "1\n" {
		t.Errorf("state %q, %v", text, err)
	}

	write("grastate.dat", "uuid:    "+history+"\nseqno:   -1\nsafe_to_bootstrap: 0\n")
	write("mariadbd", "#!/bin/sh\n[ \"$2\" = --wsrep-recover ] && echo '[Note] WSREP: Recovered position: "+history+":57,0-1-2' >&2\n")
	want("crashed", history+":57")
	write("mariadbd", "#!/bin/sh\necho '[ERROR] no'\nexit 1\n")
	if at, err := d.position(t.Context()); err == nil {
		t.Errorf("a server that tells nothing is at %s", at)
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
