package corosync

import (
	"os"
	"strings"
	"testing"
)

// TestOldDaemon: a Corosync that would not survive a request is not asked anything.
func TestOldDaemon(t *testing.T) {
	for _, x := range []struct{ says, want string }{
		{"Corosync Cluster Engine, version '2.4.6'\nCopyright (c) 2006-2009 Red Hat, Inc.\n", "corosync 2.4.6 is too old"},
		{"Corosync Cluster Engine, version '3.0.4'\n", "version 3.1.0 or later is required"},
		{"Corosync Cluster Engine, version '3.0.99.1-a2b3'\n", "corosync 3.0.99 is too old"},
		{"something else", "cannot parse the Corosync version"},
	} {
		sockets := t.TempDir()
		d := startFake(t, sockets, 4)
		c := newClientOf(t, sockets, 1, x.says)
		c.see(t, x.want, func() bool { return len(c.troubles) > 0 && strings.Contains(c.troubles[0], x.want) })
		d.mu.Lock()
		if d.asked != 0 {
			t.Errorf("%q got %d requests", x.says, d.asked)
		}
		d.mu.Unlock()
	}
}

func TestVersions(t *testing.T) {
	for text, want := range map[string]version{
		"Corosync Cluster Engine, version '3.1.7'": {3, 1, 7}, "version '3.1'": {3, 1, 0}, "Corosync Cluster Engine, version 4.0.0-rc1": {4, 0, 0},
	} {
		if got, err := parseVersion(text); err != nil || got != want {
			t.Errorf("%s: %v %v", text, got, err)
		}
	}
}

// TestAnotherProgram: who is not Corosync is not run to tell its version.
func TestAnotherProgram(t *testing.T) {
	if out, err := runningVersion(os.Getpid()); err == nil || !strings.Contains(err.Error(), "the Corosync socket belongs to") {
		t.Errorf("%q %v", out, err)
	}
}
