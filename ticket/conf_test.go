package ticket

import (
	"errors"
	"strings"
	"testing"
	"time"
)

const members = "site = 10.99.0.1\nsite=10.99.0.2\narbitrator = \"10.99.0.3\" # the small one\n"

func TestConf(t *testing.T) {
	c, err := ParseConf("geo", "# ours\nport = 9930\n"+members+`authfile = /etc/booth/authkey
ticket = "__defaults__"
  acquire-after = 30
  expire = 300
  before-acquire-handler = /usr/share/booth/service-runnable db
ticket = web/front
ticket = db
  expire = 1500ms
  timeout = 100ms
  retries = 3
  attr-prereq = auto replica eq UP
ticket = hand
  mode = MANUAL
`)
	if err != nil {
		t.Fatal(err)
	}
	web, db := c.Ticket("web/front"), c.Ticket("db")
	if web.Expire != 300*time.Second || web.Renewal != 150*time.Second || web.AcquireAfter != 30*time.Second || len(web.Handler) != 2 {
		t.Errorf("defaults are lost: %+v", web)
	}
	if !c.Millis || db.Renewal != 750*time.Millisecond || len(db.Prereqs) != 1 || len(web.Prereqs) != 0 || !c.Ticket("hand").Manual {
		t.Errorf("%+v", c)
	}
	if len(c.Members) != 3 || c.Members[2].Site || c.Members[0].Port != 9930 || len(c.Notes) != 2 {
		t.Errorf("members %+v, notes %+v", c.Members, c.Notes)
	}
}

func TestConfErrors(t *testing.T) {
	for _, c := range []struct {
		text string
		line int
		says string
	}{
		{"site 10.0.0.1", 1, "as a setting"},
		{members + "expire = 5", 4, "only valid in a ticket section"},
		{members + "ticket = a_b", 4, "name"},
		{members + "ticket = a\nticket = a", 5, "on line 4"},
		{members + "ticket = a\nexpire = 10m", 5, "not a valid duration"},
		{members + "ticket = a\nexpire = 600 # ten minutes", 5, "comment"},
		{members + "ticket = a\nexpire = 60", 4, "11 attempts"},
		{members + "ticket = a\nretries = 2", 5, "retries"},
		{members + "ticket = a\nexpires = 2", 5, "unknown key"},
		{members + "site = 10.99.0.1", 4, "same member ID"},
		{"arbitrator = 10.99.0.1", 0, "no site"},
		{"authfile = " + strings.Repeat("x", 65), 1, "the limit is 64"},
		{"site = 'x", 1, "unterminated quote"},
	} {
		_, err := ParseConf("x", c.text)
		var e *ConfError
		if !errors.As(err, &e) || e.Line != c.line || !strings.Contains(e.Msg, c.says) || e.Remedy == "" {
			t.Errorf("%q: %v", c.text, err)
		}
	}
}

func FuzzConf(f *testing.F) {
	f.Add(members + "ticket = a\nexpire = 600\nmode=manual")
	f.Fuzz(func(_ *testing.T, text string) { ParseConf("x", text) }) // must not panic
}
