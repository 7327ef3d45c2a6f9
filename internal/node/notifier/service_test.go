package notifier

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/cib"
	"mainstay/internal/adapter/courier"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/check/bustest"
	"mainstay/ops"
	"mainstay/protocol"
)

func TestIdleWithoutReceivers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, b := t.TempDir(), bustest.NewBus(1, func(payload []byte) { t.Errorf("sent %s", payload) })
		b.Publish(&bustest.NewNetwork(protocol.Latest, 1).State)
		go New(Config{Bus: b, Dir: dir, Receivers: NewReceivers()}).Run(t.Context())
		<-time.After(time.Hour)
		if files, _ := os.ReadDir(dir); len(files) > 0 {
			t.Errorf("wrote %v", files)
		}
	})
}

// runDaemon runs a node with two receivers and a hanging disk for five minutes.
func runDaemon(t *testing.T, dir string, send func(context.Context, courier.Job) error) *Service {
	ctx, stop := context.WithTimeout(t.Context(), 5*time.Minute)
	defer stop()
	n := bustest.NewNetwork(protocol.Latest, 1)
	n.State.CIB, n.State.Alarms = cib.Empty(), []ops.Alarm{{Kind: "disk", Text: "it hangs; password=sesame"}}
	n.Install(1)
	s := New(Config{Bus: n.Buses[1], Dir: dir, Node: "n1", Receivers: NewReceivers(), Send: send,
		Recheck: func() {}, Background: func(work func()) { work() },
		State:    func() *ops.State { return &ops.State{CIB: n.State.CIB, Quorum: ops.Quorum{Quorate: true}} },
		Findings: func(context.Context) ops.Findings { return ops.Findings{} },
		Outages: func(context.Context, ops.ReadAvailability) (ops.Availability, error) {
			return ops.Availability{}, nil
		},
		Procedures: func() ([]ops.Procedure, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		}})
	s.cfg.Receivers.Update(secret.Snapshot{All: []secret.Secret{
		{Resource: secret.Receivers, Parameter: "a", Value: []byte(`{"name":"a","id":"A"}`)},
		{Resource: secret.Receivers, Parameter: "b", Value: []byte(`{"name":"b","id":"B"}`)},
		{Resource: secret.Receivers, Parameter: "c", Value: []byte(removed)}}})
	s.Run(ctx)
	synctest.Wait()
	return s
}

func TestHangingReceiverAndRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, sent := t.TempDir(), make(chan courier.Job, 99)
		runDaemon(t, dir, func(ctx context.Context, job courier.Job) error {
			if job.Receiver.Name == "a" {
				<-ctx.Done()
				return ctx.Err()
			}
			sent <- job
			return nil
		})
		if len(sent) != 1 {
			t.Fatalf("the working receiver got %d messages, want 1", len(sent))
		}
		if text := (<-sent).Message.Text; !strings.Contains(text, "it hangs") || strings.Contains(text, "sesame") {
			t.Errorf("want the alarm without the password, got:\n%s", text)
		}
		next := runDaemon(t, dir, func(context.Context, courier.Job) error { return errors.New("refused") })
		if problems := next.ListProblems(); len(problems) != 1 || problems[0].Alert != "a" {
			t.Errorf("the next daemon must try only receiver a, but reports %v", problems)
		}
	})
}
