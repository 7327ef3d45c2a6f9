package qmp

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"testing"
)

// connect returns a client, and functions with which the test plays QEMU: expect reads the
// next request and returns its ID, and send writes a message.
func connect(t *testing.T, onEvent func(Event)) (c *Client, expect func(verb, name string) any, send func(string, ...any)) {
	c, qemu, err := NewPair(onEvent)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { qemu.Close() })
	requests := json.NewDecoder(qemu)
	expect = func(verb, name string) any {
		var in Object
		if err := requests.Decode(&in); err != nil || in[verb] != name {
			t.Fatalf("got request %v (%v), want %s %s", in, err, verb, name)
		}
		return in["id"]
	}
	send = func(format string, args ...any) { fmt.Fprintf(qemu, format, args...) }
	send(`{"QMP": {"capabilities": ["oob"]}}`)
	return c, expect, send
}

func TestResponsesAreMatchedByID(t *testing.T) {
	events := make(chan Event, 1)
	c, expect, send := connect(t, func(e Event) { events <- e })
	slow, fast := make(chan error), make(chan error)
	go func() { slow <- c.Execute(t.Context(), "cont", nil, nil) }()
	first := expect("execute", "cont")
	var result []string
	go func() { fast <- c.ExecuteOOB(t.Context(), "query-yank", nil, &result) }()
	send(`{"event": "MIGRATION", "data": {"status": "completed"}} {"id": %v, "return": ["x"]}`, expect("exec-oob", "query-yank"))
	if err := <-fast; err != nil || len(result) != 1 {
		t.Errorf("out-of-band command: %v, %v", result, err)
	}
	if e := <-events; e.Name != "MIGRATION" || e.Data.Status != "completed" {
		t.Errorf("event: %+v", e)
	}
	send(`{"id": %v, "error": {"desc": "not now"}}`, first)
	if err := <-slow; err == nil || err.Error() != "QEMU rejected cont: not now" {
		t.Errorf("rejected command: %v", err)
	}
}

func TestPendingCommandsEnd(t *testing.T) {
	c, expect, _ := connect(t, func(Event) {})
	ctx, cancel := context.WithCancel(t.Context())
	failed := make(chan error)
	go func() { failed <- c.Execute(ctx, "stop", nil, nil) }()
	expect("execute", "stop")
	cancel()
	if err := <-failed; !errors.Is(err, context.Canceled) {
		t.Errorf("after cancellation: %v", err)
	}
	go func() { failed <- c.Execute(t.Context(), "cont", nil, nil) }()
	expect("execute", "cont")
	c.Close()
	<-c.Done()
	if err := <-failed; !errors.Is(err, ErrClosed) {
		t.Errorf("after Close: %v", err)
	}
}
