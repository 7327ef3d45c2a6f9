package daemon

import (
	"context"
	"crypto/tls"
	"os"
	"path/filepath"
	"testing"
	"time"

	"mainstay/internal/api/access"
)

func TestConsoleRenewal(t *testing.T) {
	began := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	authority, err := access.NewAuthority([]byte("secret"), "shop", []string{"n1"})
	if err != nil {
		t.Fatal(err)
	}
	issue := func() []byte {
		text, err := authority.Issue("n1", []string{"n1"}, began)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	first, second := issue(), issue()
	if pair, err := tls.X509KeyPair(first, first); err != nil || !pair.Leaf.NotAfter.After(began.Add(2*consoleAge)) {
		t.Errorf("the cluster's certificate does not outlast the process: %v", err)
	}
	for _, c := range []struct {
		name       string
		own, found []byte
		age        time.Duration
		renewed    bool
	}{
		{"young", nil, nil, consoleAge - time.Hour, false},
		{"old", nil, nil, consoleAge, true},
		{"same file", first, first, time.Hour, false},
		{"first file", nil, first, time.Hour, true},
		{"renewed file", first, second, time.Hour, true},
		{"removed file", first, nil, time.Hour, true},
		{"half a file", first, second[:len(second)/2], time.Hour, false},
	} {
		file := filepath.Join(t.TempDir(), consoleCertificate)
		if c.found != nil {
			if err := os.WriteFile(file, c.found, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		ctx, cancel := context.WithCancel(t.Context())
		ticks, ended := make(chan time.Time), make(chan struct{})
		go func() {
			defer close(ended)
			awaitRenewal(ctx, ticks, began, file, c.own)
		}()
		ticks <- began.Add(c.age)
		renewed := true
		select {
		case <-ended:
		case ticks <- began: // it waits for the next one
			renewed = false
		}
		cancel()
		<-ended
		if renewed != c.renewed {
			t.Errorf("%s: renewed is %v, want %v", c.name, renewed, c.renewed)
		}
	}
}
