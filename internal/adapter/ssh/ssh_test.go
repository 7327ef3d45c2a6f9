package ssh

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// script writes a program into dir.
func script(t *testing.T, dir, name, body string) string {
	t.Helper()
	file := filepath.Join(dir, name)
	if err := os.WriteFile(file, []byte("#!/bin/sh\n"+body+"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	return file
}

// loginShell passes the last argument to a shell, as sshd does.
const loginShell = `for last; do :; done; exec sh -c "$last"`

func TestArgumentsAndInputArriveUnchanged(t *testing.T) {
	words := []string{"", "a b", "it's", `"$HOME"`, "`id`", "a;b", "*", "~", "x=y", "two\nlines", `\`, "-n"}
	c := Client{Program: []string{script(t, t.TempDir(), "ssh", loginShell)}, Local: "here", Unprivileged: true}
	for _, node := range []string{"here", "there"} {
		out, err := c.Run(t.Context(), node, strings.NewReader("input"), append([]string{"sh", "-c", `printf '%s|' "$@"; cat`, "sh"}, words...)...)
		if want := strings.Join(words, "|") + "|input"; err != nil || string(out) != want {
			t.Errorf("%s: got %q, %v; want %q", node, out, err, want)
		}
	}
}

func TestOptions(t *testing.T) {
	program := script(t, t.TempDir(), "ssh", `echo "$@"`)
	c := New(func(string) string { return program + " -p 2222" }, "here")
	c.User, c.Unprivileged = "admin", true
	out, err := c.Run(t.Context(), "there", nil, "true")
	if want := "-p 2222 -o BatchMode=yes -o ConnectTimeout=10 -o ServerAliveInterval=15 -l admin there true\n"; err != nil || string(out) != want {
		t.Errorf("got %q, %v", out, err)
	}
}

func TestSudoOnlyWithoutRoot(t *testing.T) {
	for uid, want := range map[string]string{"0": "hello\n", "1000": "sudo -n -- echo hello\n"} {
		dir := t.TempDir()
		script(t, dir, "id", "echo "+uid)
		script(t, dir, "sudo", `echo sudo "$@"`)
		c := Client{Program: []string{script(t, dir, "ssh", "PATH="+dir+":$PATH; "+loginShell)}}
		if out, err := c.Run(t.Context(), "there", nil, "echo", "hello"); err != nil || string(out) != want {
			t.Errorf("uid %s: got %q, %v", uid, out, err)
		}
	}
}

func TestErrors(t *testing.T) {
	for _, tc := range []struct {
		ssh, want   string
		unreachable bool
	}{
		{"echo Host key verification failed. >&2; exit 255", "verify the host key", true},
		{"echo 'Permission denied (publickey).' >&2; exit 255", "ssh-copy-id there", true},
		{"echo No route to host >&2; exit 255", "check that the node is up", true},
		{"echo sudo: a password is required >&2; exit 1", "sudo without a password", false},
		{"exit 127", "install tool on there", false},
		{"echo Permission denied >&2; exit 4", "tool failed with exit code 4: Permission denied", false},
	} {
		c := Client{Program: []string{script(t, t.TempDir(), "ssh", tc.ssh)}}
		_, err := c.Run(t.Context(), "there", nil, "tool", "hunter2")
		if err == nil || !strings.HasPrefix(err.Error(), "there: ") || !strings.Contains(err.Error(), tc.want) ||
			strings.Contains(err.Error(), "hunter2") || Unreachable(err) != tc.unreachable {
			t.Errorf("%s: got %v (unreachable: %t)", tc.ssh, err, Unreachable(err))
		}
	}
}

func TestInvalidHostNamesAreRefused(t *testing.T) {
	c := Client{Program: []string{script(t, t.TempDir(), "ssh", "exit 0")}, Local: "here"}
	for _, node := range []string{"", "-V", "a b", "a;b"} {
		if err := c.Check(t.Context(), node); err == nil || !strings.Contains(err.Error(), "not a valid host name") {
			t.Errorf("%q: got %v", node, err)
		}
	}
}

func TestTimeout(t *testing.T) {
	c := Client{Program: []string{script(t, t.TempDir(), "ssh", "exec tail -f /dev/null")}, Timeout: 50 * time.Millisecond}
	if err := c.Check(t.Context(), "there"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v", err)
	}
}
