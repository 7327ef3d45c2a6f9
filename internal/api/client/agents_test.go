package client

import (
	"io"
	"net"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"mainstay/ops"
)

// restartingDaemon fails with each of its errors once, and then responds.
type restartingDaemon []error

func (d *restartingDaemon) RoundTrip(*http.Request) (*http.Response, error) {
	if len(*d) == 0 {
		return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader("{}"))}, nil
	}
	err := (*d)[0]
	*d = (*d)[1:]
	return nil, err
}

func TestAgentOutlastsARestart(t *testing.T) {
	refused := &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
	missing := &net.OpError{Op: "dial", Err: syscall.ENOENT}
	set, increment := ops.SetAttribute{Name: "a", Value: "1"}, ops.SetAttribute{Name: "a", Value: "value++"}
	for name, c := range map[string]struct {
		request ops.Request
		daemon  restartingDaemon
		wait    time.Duration
		ok      bool
	}{
		"killed during a write":      {set, restartingDaemon{io.EOF, refused, missing}, time.Minute, true},
		"killed during a query":      {ops.ReadNode{}, restartingDaemon{io.EOF}, time.Minute, true},
		"killed before an increment": {increment, restartingDaemon{refused}, time.Minute, true},
		"killed during an increment": {increment, restartingDaemon{io.EOF}, time.Minute, false},
		"killed during fencing":      {ops.Fence{Node: "n"}, restartingDaemon{io.EOF}, time.Minute, false},
		"stopped":                    {set, restartingDaemon{missing, missing, missing}, time.Minute, false},
		"too slow":                   {set, restartingDaemon{refused, refused}, redialInterval, false},
	} {
		err := Through(&c.daemon, "test").ForAgent(&Agent{RestartWait: c.wait}).Tell(t.Context(), c.request)
		if (err == nil) != c.ok {
			t.Errorf("%s: %v", name, err)
		}
	}
}
