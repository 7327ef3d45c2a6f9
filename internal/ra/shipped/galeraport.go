package shipped

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"

	"mainstay/galera"
)

// GaleraServer is how the server of this machine is asked for its state.
type GaleraServer struct {
	Client, Socket, User, Password string
}

// State asks the server by MariaDB's own client, which knows all its ways of logging in.
func (s GaleraServer) State(ctx context.Context) (galera.State, error) {
	c := exec.CommandContext(ctx, s.Client, "--socket="+s.Socket, "--user="+s.User, "--connect-timeout=5", "-N", "-B", "-e", galera.StateQuery)
	c.Env = []string{"PATH=" + os.Getenv("PATH"), "MYSQL_PWD=" + s.Password}
	var errs strings.Builder
	c.Stderr = &errs
	out, err := c.Output()
	if err != nil {
		return galera.State{}, errors.New(cmp.Or(strings.TrimSpace(errs.String()), err.Error()))
	}
	return galera.ParseState(string(out)), nil
}

// GaleraPort tells balancers over HTTP whether a server takes writes: 200 or 503, whatever they ask.
type GaleraPort struct {
	Ask   func(context.Context) (galera.State, error)
	Donor bool // a server that gives its data to another counts as healthy
	Now   func() time.Time

	mu    sync.Mutex
	until time.Time
	code  int
	text  string
}

const (
	// verdictLife bounds what any number of askers costs the server.
	verdictLife = 200 * time.Millisecond
	// verdictTime is how long a server may take to answer.
	verdictTime = 2 * time.Second
)

// ServeHTTP implements http.Handler.
func (p *GaleraPort) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	if !p.Now().Before(p.until) {
		p.code, p.text = p.verdict(context.WithoutCancel(r.Context())) // others get it, too
		p.until = p.Now().Add(verdictLife)
	}
	code, text := p.code, p.text
	p.mu.Unlock()
	w.WriteHeader(code)
	fmt.Fprintln(w, text)
}

func (p *GaleraPort) verdict(ctx context.Context) (int, string) {
	ctx, cancel := context.WithTimeout(ctx, verdictTime)
	defer cancel()
	switch s, err := p.Ask(ctx); {
	case err != nil:
		return http.StatusServiceUnavailable, "the server is not responding: " + err.Error()
	case !s.Synced && !(s.Donor && p.Donor):
		return http.StatusServiceUnavailable, "the server is not synced: " + s.Words
	case s.ReadOnly:
		return http.StatusServiceUnavailable, "the server is read-only"
	default:
		return http.StatusOK, "the server is synced: " + s.Words
	}
}
