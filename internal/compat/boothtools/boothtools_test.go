package boothtools

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/internal/adapter/tickets"
	"mainstay/internal/face"
)

// TestBooth runs the programs against a member that is a majority by itself.
func TestBooth(t *testing.T) {
	dir := t.TempDir()
	conf, pid := filepath.Join(dir, "geo.conf"), filepath.Join(dir, "geo.pid")
	if err := os.WriteFile(conf, []byte("port = 19929\nsite = 127.0.8.1\nticket = db\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	c, err := tickets.Load(t.Context(), conf)
	if err != nil {
		t.Fatal(err)
	}
	s, err := tickets.Listen(context.Background(), tickets.Config{Conf: c, Self: &c.Members[0], Place: &tickets.File{Path: filepath.Join(dir, "state")},
		PidFile: pid, Now: tickets.Local, Log: slog.New(slog.NewTextHandler(io.Discard, nil))})
	if err != nil {
		t.Fatal(err)
	}
	go s.Serve()
	defer s.Close()
	for _, x := range []struct {
		call string
		code face.Code
		out  string // the beginning of standard output
	}{
		{"booth list", 0, "ticket: db, leader: NONE\n"},
		{"booth revoke db", 0, ""},
		{"booth grant -w", 0, ""},
		{"booth grant db", 1, ""},
		{"booth list", 0, "ticket: db, leader: 127.0.8.1, expires: "},
		{"booth peers", 0, ""},
		{"booth revoke -w db", 0, ""},
		{"booth list", 0, "ticket: db, leader: none\n"},
		{"booth grant nonsense", 1, ""},
		{"booth list -s 192.0.2.1", 2, ""},
		{"booth nonsense", 1, ""},
		{"geostore set repl UP", 0, ""},
		{"geostore get repl", 0, "UP\n"},
		{"geostore list", 0, "repl UP "},
		{"geostore delete -t db repl", 0, ""},
		{"geostore get repl", 1, ""},
		{"booth status -l " + pid, 0, "booth_lockpid="},
		{"booth status -l " + dir + "/none", 7, ""},
		{"booth-keygen " + dir + "/key", 0, ""},
		{"booth-keygen " + dir + "/key", 1, ""},
	} {
		var out, errs bytes.Buffer
		words := strings.Fields(x.call)
		args := words[1:]
		if words[0] != "booth-keygen" {
			args = append([]string{"-c", conf}, args...)
		}
		env := &face.Env{Name: words[0], Stdout: &out, Stderr: &errs, Getenv: func(string) string { return "" }}
		if code := Tools()[words[0]](t.Context(), env, args); code != x.code || !strings.HasPrefix(out.String(), x.out) || x.out == "" && out.Len() > 0 {
			t.Errorf("%s: exit %d, want %d\n%s%s", x.call, code, x.code, &out, &errs)
		}
	}
}
