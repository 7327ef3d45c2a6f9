package labcmd

import (
	"strings"
	"testing"

	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
)

func TestReplayLine(t *testing.T) {
	a := &app{Base: command.Base{Session: &session.Session{Env: &face.Env{Version: "v1"}}}}
	got := a.replay(simOptions{seed: 3, only: []int{1, 2}, drop: []string{"link1", "n2"}})
	if want := "mainstay sim --seed 3 --commit v1 --only 1,2 --drop link1,n2"; got != want {
		t.Errorf("the line is %q, want %q", got, want)
	}
}

func TestCommitMatchesReleaseVersion(t *testing.T) {
	a := &app{Base: command.Base{Session: &session.Session{Env: &face.Env{Version: "0.1.0+722d603abcde"}}}}
	for _, commit := range []string{"", "722d603", a.Version} {
		if err := a.sameBuild(commit); err != nil {
			t.Errorf("%q: %v", commit, err)
		}
	}
	if err := a.sameBuild("0.1.0+0123abc.dirty"); err == nil || !strings.Contains(err.Error(), "git checkout 0123abc &&") {
		t.Errorf("another build: %v", err)
	}
}
