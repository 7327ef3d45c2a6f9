package linux

import (
	"context"
	"io"
	"net"
	"testing"
	"time"
)

func TestStatusOfSilentSystemdEndsWithItsContext(t *testing.T) {
	socket := t.TempDir() + "/bus"
	t.Setenv("DBUS_SYSTEM_BUS_ADDRESS", "unix:path="+socket)
	listener, err := net.Listen("unix", socket)
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	go func() {
		conn, err := listener.Accept()
		cancel()
		if err == nil {
			_, _ = io.Copy(io.Discard, conn)
			conn.Close()
		}
	}()
	if state, _, err := new(units).act(ctx, "app", "status"); err == nil {
		t.Errorf("got the state %q", state)
	}
}
