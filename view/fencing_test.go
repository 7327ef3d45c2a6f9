package view

import (
	"strings"
	"testing"
	"time"
)

func TestFailedFencingNamesALaterSuccess(t *testing.T) {
	at := time.Date(2026, 11, 21, 8, 0, 0, 0, time.UTC)
	failed := Fencing{Action: "reboot", Target: "n2", State: FencingFailed, Completed: at}
	for _, c := range []struct {
		action, target string
		after          time.Duration
		want           bool
	}{{"reboot", "n2", time.Minute, true}, {"reboot", "n2", -time.Minute, false}, {"reboot", "n3", time.Minute, false}, {"on", "n2", time.Minute, false}} {
		f := rich(t)
		f.Fencing = []Fencing{{Action: c.action, Target: c.target, State: FencingSuccess, Completed: at.Add(c.after)}, failed}
		if text := Text(f, Options{Sections: with(FencingFailures)}); strings.Contains(text, "(a later attempt succeeded)") != c.want {
			t.Errorf("%+v:\n%s", c, text)
		}
	}
}
