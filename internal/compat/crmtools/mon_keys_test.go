package crmtools

import (
	"strings"
	"testing"

	"mainstay/view"
)

// Keys change what is shown as the options of the same letters do.
func TestKeys(t *testing.T) {
	o := &monOptions{fencing: "1", format: "text"}
	if err := o.sections(); err != nil {
		t.Fatal(err)
	}
	type want struct{ operations, timing, tickets, inactive, successes, list bool }
	for _, c := range []struct {
		key  byte
		want want
	}{
		{'t', want{operations: true, timing: true}},
		{'c', want{operations: true, timing: true, tickets: true}},
		{'o', want{tickets: true}},
		{'r', want{tickets: true, inactive: true}},
		{'m', want{tickets: true, inactive: true, successes: true}},
		{'?', want{tickets: true, inactive: true, successes: true, list: true}},
		{'c', want{inactive: true, successes: true, list: true}},
		{'?', want{inactive: true, successes: true, list: true}},
		{'c', want{tickets: true, inactive: true, successes: true, list: true}},
		{'x', want{tickets: true, inactive: true, successes: true}},
		{'m', want{tickets: true, inactive: true, successes: true}},
		{'m', want{tickets: true, inactive: true}},
	} {
		o.press(c.key)
		s := o.view.Sections
		got := want{s[view.Operations], o.view.Timing, s[view.Tickets], o.view.Inactive, s[view.FencingSuccesses], o.listKeys}
		if got != c.want {
			t.Errorf("after %c: %+v, want %+v", c.key, got, c.want)
		}
	}
	if help := o.keyHelp(); !strings.Contains(help, "* r:") || !strings.Contains(help, "  n:") || !strings.Contains(help, "0 m:") {
		t.Errorf("the list of keys does not tell what is on:\n%s", help)
	}
}
