package daemon

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/internal/api/client"
)

// stream follows a daemon's events by hand, as a browser does.
type stream struct {
	lines *bufio.Scanner
	body  io.Closer
}

// sent is one server-sent event.
type sent struct{ event, id, data string }

func (d *daemon) follow(t *testing.T, after string) *stream {
	t.Helper()
	h := http.Client{Transport: &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "unix", d.socket)
	}}}
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://node/v1/events", nil)
	if err != nil {
		t.Fatal(err)
	}
	if after != "" {
		r.Header.Set("Last-Event-ID", after)
	}
	reply, err := h.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { reply.Body.Close() })
	return &stream{bufio.NewScanner(reply.Body), reply.Body}
}

// until reads up to the first event of a kind. Changes of the CIB, which say nothing
// but that there is something new, are left out.
func (s *stream) until(t *testing.T, kind string) []sent {
	t.Helper()
	var all []sent
	e := sent{}
	for s.lines.Scan() {
		field, value, _ := strings.Cut(s.lines.Text(), ": ")
		switch field {
		case "event":
			e.event = value
		case "id":
			e.id = value
		case "data":
			e.data = value
		case "":
			if e.event != "cib" {
				all = append(all, e)
			}
			if e.event == kind {
				return all
			}
			e = sent{}
		}
	}
	t.Fatalf("the stream ended before an event %q: %v; seen: %v", kind, s.lines.Err(), all)
	return nil
}

// TestEventsCatchUp loses a node: quorum and alarms are told under their own names, and
// a watcher that comes back with the last id that it saw gets the rest.
func TestEventsCatchUp(t *testing.T) {
	c := newTestCluster(t, 2)
	one, two := c.start(1), c.start(2)
	one.member(t, 2)
	s := one.follow(t, "")
	hello := s.until(t, "hello")[0]
	if hello.data != "{}" || hello.id == "" {
		t.Errorf("hello is %+v", hello)
	}
	two.stop()
	if err := <-two.ended; err != nil {
		t.Fatal(err)
	}
	all := s.until(t, "quorum")
	last := all[len(all)-1]
	if !strings.Contains(last.data, `"warning":true`) || !strings.Contains(last.data, "NO QUORUM") {
		t.Errorf("the loss of quorum is told as %s", last.data)
	}
	if again := one.follow(t, hello.id).until(t, "quorum"); again[0].data != "{}" || !slices.Equal(again[1:], all) {
		t.Errorf("after %s came\n%v\nand who comes back gets\n%v", hello.id, all, again)
	}
	if again := one.follow(t, all[0].id).until(t, "quorum"); !slices.Equal(again[1:], all[1:]) {
		t.Errorf("after %s: %v, want %v", all[0].id, again[1:], all[1:])
	}
	if h := one.follow(t, "of-another-daemon-7").until(t, "hello")[0]; h.data != `{"missed":true}` || h.id == "" {
		t.Errorf("an unknown id is answered by %+v", h)
	}
	one.stop()
	if err := <-one.ended; err != nil {
		t.Fatal(err)
	}
}

// TestAlertAgents has an agent run for a node that leaves, on the one that stays.
func TestAlertAgents(t *testing.T) {
	c := newTestCluster(t, 2)
	one, two := c.start(1), c.start(2)
	one.member(t, 2)
	dir := t.TempDir()
	for path, mode := range map[string]os.FileMode{filepath.Dir(dir): 0o755, dir: 0o777} { // agents run as another user
		if err := os.Chmod(path, mode); err != nil {
			t.Fatal(err)
		}
	}
	agent := filepath.Join(dir, "agent.sh")
	script := "#!/bin/sh\necho \"$CRM_alert_kind $CRM_alert_node $CRM_alert_nodeid $CRM_alert_desc\" > \"$CRM_alert_recipient/.new\" && mv \"$CRM_alert_recipient/.new\" \"$CRM_alert_recipient/told\"\n"
	if err := os.WriteFile(agent, []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	alerts := cib.New("alerts").Append(cib.New("alert", cib.Attr{Name: "id", Value: "a"}, cib.Attr{Name: "path", Value: agent}).Append(
		mustParse(t, `<select><select_nodes/></select>`), cib.New("recipient", cib.Attr{Name: "id", Value: "r"}, cib.Attr{Name: "value", Value: dir})))
	edit := cib.Edit{Op: cib.OpModify, Scope: "alerts", Elem: alerts}
	if _, err := client.New(one.socket, "test").Edit(t.Context(), []cib.Edit{edit}, nil); err != nil {
		t.Fatal(err)
	}
	two.stop()
	if err := <-two.ended; err != nil {
		t.Fatal(err)
	}
	told := ""
	one.eventually(t, "the agent's file", func(*client.Client) bool {
		text, err := os.ReadFile(filepath.Join(dir, "told"))
		told = string(text)
		return err == nil
	})
	if told != "node t2 2 lost\n" {
		t.Errorf("the agent was told %q", told)
	}
	one.stop()
	if err := <-one.ended; err != nil {
		t.Fatal(err)
	}
}
