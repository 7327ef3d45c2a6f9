package provision

import (
	"net"
	"strings"
	"syscall"
	"testing"

	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostnet"
)

func TestRefusedJoinSuggestsANewToken(t *testing.T) {
	for errno, want := range map[syscall.Errno]bool{syscall.ECONNREFUSED: true, syscall.EHOSTUNREACH: false} {
		dial := hostnet.ExplainDial(&net.OpError{Op: "dial", Err: errno}, "node1", "192.0.2.1:7631")
		got := failure.From(explainJoinFailure(hostnet.JoinAttempts([]error{dial}), "node1"))
		if strings.Contains(got.Remedy, "mainstay invite") != want || !strings.Contains(got.Remedy, "firewall") || got.Kind != failure.KindOf(dial) {
			t.Errorf("%v: %+v", errno, got)
		}
	}
}
