package hostcache

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

func answer(addrs ...string) Lookup {
	return func(context.Context, string, string) (out []netip.Addr, _ error) {
		for _, a := range addrs {
			out = append(out, netip.MustParseAddr(a))
		}
		return out, nil
	}
}

func fail(context.Context, string, string) ([]netip.Addr, error) {
	return nil, errors.New("server misbehaving")
}

// Each step is a new process with the same run directory.
func TestRestartsWhileDNSIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		hang := func(ctx context.Context, _, _ string) ([]netip.Addr, error) { <-ctx.Done(); return nil, ctx.Err() }
		slow := func(ctx context.Context, network, host string) ([]netip.Addr, error) {
			<-time.After(2 * time.Second)
			return answer("192.0.2.3")(ctx, network, host)
		}
		if err := os.WriteFile(filepath.Join(dir, "addresses.json"), []byte(`{"ip far": [`), 0o644); err != nil {
			t.Fatal(err)
		}
		for _, step := range []struct {
			dns    string
			lookup Lookup
			want   string
			took   time.Duration
		}{
			{"fails before any answer", fail, "", 0},
			{"hangs before any answer", hang, "", time.Second},
			{"works", answer("192.0.2.1"), "192.0.2.1", 0},
			{"fails", fail, "192.0.2.1", 0},
			{"hangs", hang, "192.0.2.1", patience},
			{"has a new address", answer("192.0.2.2"), "192.0.2.2", 0},
			{"is slow with a third address", slow, "192.0.2.2", patience},
			{"fails again", fail, "192.0.2.3", 0},
		} {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			began := time.Now()
			addrs, err := Open(dir, step.lookup, slog.New(slog.DiscardHandler)).LookupNetIP(ctx, "ip", "far")
			cancel()
			got := ""
			if err == nil {
				got = addrs[0].String()
			}
			if took := time.Since(began); got != step.want || took != step.took {
				t.Errorf("DNS %s: got %q (%v) after %v, want %q after %v", step.dns, got, err, took, step.want, step.took)
			}
			<-time.After(lookupTimeout) // virtual time, in which the lookup ends
		}
	})
}

func TestDialTriesKnownAddresses(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, port, _ := net.SplitHostPort(l.Addr().String())
	dir, log := t.TempDir(), slog.New(slog.DiscardHandler)
	if _, err := Open(dir, fail, log).Dial(t.Context(), "tcp", "far:"+port, time.Minute); err == nil {
		t.Fatal("connected to a name that never resolved")
	}
	if _, err := Open(dir, answer("127.0.0.2", "127.0.0.1"), log).LookupNetIP(t.Context(), "ip", "far"); err != nil {
		t.Fatal(err)
	}
	conn, err := Open(dir, fail, log).Dial(t.Context(), "tcp", "far:"+port, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	conn.Close()
}
