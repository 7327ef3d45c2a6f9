//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"mainstay/internal/adapter/tickets"
	"mainstay/ticket"
	"mainstay/ticket/outlook"
)

// mixture is two sites and an arbitrator on this machine, some of which are installed booth
// daemons. A site's cluster is a file, or a variable, that says whether it has the ticket.
type mixture struct {
	t       *testing.T
	dir     string
	conf    *tickets.Conf
	members [3]*mixed
}

// mixed is one member.
type mixed struct {
	m     *mixture
	at    int
	booth bool
	proc  *exec.Cmd
	ours  *tickets.Server
	known []ticket.Memory

	mu      sync.Mutex
	granted bool
}

// ticketFile stands for crm_ticket: it keeps in files whether the ticket is granted, and
// what else a booth daemon wants to find again.
const ticketFile = `#!/bin/sh
known=
while [ $# -gt 0 ]; do
  case $1 in
  -g) want=true ;;
  -r) want=false ;;
  --force) sure=1 ;;
  -S) name=$2; shift ;;
  -v*) known="$known $name=\"${1#-v}\"" ;;
  -q)
    [ -e "$STATE/known" ] || exit 105
    printf 'State XML:\n\n'
    cat "$STATE/known"
    exit 0 ;;
  esac
  shift
done
[ -n "$want" ] || exit 0
[ -n "$sure" ] || exit 4
echo "<ticket_state id=\"db\" granted=\"$want\"$known/>" >"$STATE/known.new"
mv "$STATE/known.new" "$STATE/known"
echo $want >"$STATE/granted.new"
mv "$STATE/granted.new" "$STATE/granted" # it is read at any moment
`

// Record implements tickets.Place.
func (x *mixed) Record(_ context.Context, r ticket.Record) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.granted, x.known = r.Granted, []ticket.Memory{r.Memory}
	return nil
}

// Drained implements tickets.Place.
func (*mixed) Drained(context.Context, string) error { return nil }

// Change implements tickets.Place.
func (*mixed) Change(context.Context, ticket.Change) error { return nil }

// Foresee implements tickets.Place.
func (*mixed) Foresee(context.Context, string, bool) (*outlook.Outlook, error) {
	return &outlook.Outlook{}, nil
}

// has tells whether the member's cluster has the ticket.
func (x *mixed) has() bool {
	if x.booth {
		text, err := os.ReadFile(filepath.Join(x.state(), "granted"))
		return err == nil && strings.TrimSpace(string(text)) == "true"
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.granted
}

func (x *mixed) state() string { return filepath.Join(x.m.dir, fmt.Sprint("state", x.at)) }

func (x *mixed) start() {
	x.m.t.Helper()
	self := &x.m.conf.Members[x.at]
	if !x.booth {
		// A program that is being started elsewhere may hold the port for a moment longer.
		var s *tickets.Server
		x.m.until(5*time.Second, "the port", func() bool {
			var err error
			s, err = tickets.Listen(context.Background(), tickets.Config{Conf: x.m.conf, Self: self, Memory: x.known, Blank: x.known == nil, Place: x, Now: tickets.Local,
				Log: slog.New(slog.NewTextHandler(io.Discard, nil))})
			if err != nil && !errors.Is(err, syscall.EADDRINUSE) {
				x.m.t.Fatal(err)
			}
			return err == nil
		})
		x.ours = s
		go s.Serve()
		return
	}
	log, err := os.OpenFile(x.state()+".log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		x.m.t.Fatal(err)
	}
	defer log.Close()
	x.proc = exec.Command("setpriv", "--bounding-set", "-sys_nice", "--inh-caps", "-sys_nice",
		"boothd", "daemon", "-S", "-D", "-s", self.Host, "-l", filepath.Join(x.state(), "lock"), "-c", x.m.conf.Path)
	x.proc.Env = append(os.Environ(), "STATE="+x.state(), "PATH="+x.m.dir+":/usr/sbin:/usr/bin:/sbin:/bin")
	x.proc.Stdout, x.proc.Stderr = log, log
	if err := x.proc.Start(); err != nil {
		x.m.t.Fatal(err)
	}
}

// stop ends the member as a crash does: its cluster keeps what it has.
func (x *mixed) stop() {
	if x.ours != nil {
		x.ours.Close()
		x.ours = nil
	}
	if x.proc != nil {
		x.proc.Process.Kill()
		x.proc.Wait()
		x.proc = nil
	}
}

// mix starts a mixture; each letter of kinds is a member: m for ours, b for booth.
func mix(t *testing.T, number int, kinds string) *mixture {
	t.Helper()
	dir, err := os.MkdirTemp("/var/tmp", "mainstay-mixture-") // where booth's user may enter
	if err != nil {
		t.Fatal(err)
	}
	m := &mixture{t: t, dir: dir}
	t.Cleanup(func() { os.RemoveAll(dir) })
	path, text := filepath.Join(dir, "geo.conf"), ""
	for i, role := range []string{"site", "site", "arbitrator"} {
		host := fmt.Sprintf("198.18.%d.%d", number, i+1)
		ip(t, "addr add %s/32 dev lo", host)
		text += role + " = " + host + "\n"
	}
	for name, content := range map[string]string{path: text + "ticket = db\nexpire = 9\ntimeout = 1\nretries = 3\n", filepath.Join(dir, "crm_ticket"): ticketFile} {
		if err := os.WriteFile(name, []byte(content), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Chmod(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	if m.conf, err = tickets.Load(t.Context(), path); err != nil {
		t.Fatal(err)
	}
	for i, k := range kinds {
		x := &mixed{m: m, at: i, booth: k == 'b'}
		if err := os.Mkdir(x.state(), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.Chmod(x.state(), 0o777); err != nil {
			t.Fatal(err)
		}
		m.members[i] = x
		x.start()
		t.Cleanup(func() {
			x.stop()
			if text, err := os.ReadFile(x.state() + ".log"); err == nil && t.Failed() {
				t.Logf("member %d:\n%s", i+1, text[max(0, len(text)-5000):])
			}
		})
	}
	return m
}

// until waits for something to be so.
func (m *mixture) until(limit time.Duration, what string, ok func() bool) {
	m.t.Helper()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for end := time.After(limit); !ok(); {
		select {
		case <-end:
			m.t.Fatalf("waited %v in vain for %s", limit, what)
		case <-tick.C:
		}
	}
}

// agree waits until all members name the same owner, -1 for nobody.
func (m *mixture) agree(at int) {
	m.t.Helper()
	owner := ""
	if at >= 0 {
		owner = m.conf.Members[at].Host
	}
	m.until(10*time.Second, "all members to name "+owner+" as the owner", func() bool {
		for i := range m.conf.Members {
			lines, err := m.conf.List(m.t.Context(), &m.conf.Members[i])
			if err != nil || lines["db"].Owner != owner {
				return false
			}
		}
		return true
	})
}

// TestMixtures has members of both kinds decide together, in each combination. Ours say
// nothing that an installed booth daemon would not say.
func TestMixtures(t *testing.T) {
	if !*aside {
		t.Parallel()
	}
	if !apart(t) {
		return
	}
	sink(t)
	w := tap(t)
	var ours, theirs []netip.Addr
	t.Run("all", func(t *testing.T) {
		for i, kinds := range []string{"mmb", "mbm", "bmm", "mbb", "bmb", "bbm", "bbb"} {
			m := mix(t, i, kinds)
			for at, x := range m.members {
				host := netip.MustParseAddr(m.conf.Members[at].Host)
				if x.booth {
					theirs = append(theirs, host)
				} else {
					ours = append(ours, host)
				}
			}
			t.Run(kinds, func(t *testing.T) {
				t.Parallel()
				m.t = t
				m.play()
			})
		}
	})
	said := w.kinds(func(a netip.Addr) bool { return slices.Contains(theirs, a) })
	for _, k := range w.kinds(func(a netip.Addr) bool { return slices.Contains(ours, a) }) {
		if !slices.Contains(said, k) {
			t.Errorf("no booth daemon said: %s", k)
		}
	}
	if len(said) == 0 {
		t.Error("no booth daemon said anything")
	}
}

// play grants and renews a ticket, loses the arbitrator, links and then the owner, and revokes.
func (m *mixture) play() {
	m.t.Helper()
	one, two, third := m.members[0], m.members[1], m.members[2]
	wait := func(ticket.Code) bool { return false }
	m.until(10*time.Second, "all members to answer", func() bool {
		for i := range m.conf.Members {
			if _, err := m.conf.List(m.t.Context(), &m.conf.Members[i]); err != nil {
				return false
			}
		}
		return true
	})
	if r, err := m.conf.Grant(m.t.Context(), &m.conf.Members[0], "db", ticket.Wait|ticket.WaitGrant, wait); r != 0 || err != nil {
		m.t.Fatalf("grant: %v, %v", r, err)
	}
	m.until(5*time.Second, "the first site to have the ticket", one.has)
	m.agree(0)
	third.stop()
	m.keeps("without the arbitrator")
	third.start()
	m.agree(0)
	m.links(cut, 0, 1)
	m.keeps("while the sites do not hear each other")
	m.links(heal, 0, 1)
	m.agree(0)
	one.stop()
	one.start()
	m.agree(0)
	m.keeps("after a restart of its member")
	one.stop()
	m.until(40*time.Second, "the second site to take over", two.has)
	one.start()
	m.agree(1)
	m.until(5*time.Second, "the first site to know that", func() bool { return !one.has() })
	asked := 0      // a member that has to ask the owner
	if !one.booth { // which at times waits an hour before it takes over
		m.isolated()
		asked = 1
	}
	if r, err := m.conf.Revoke(m.t.Context(), &m.conf.Members[asked], "db", ticket.Wait, wait); r != 0 || err != nil {
		m.t.Errorf("revoke, asked for at member %d: %v, %v", asked+1, r, err)
	}
	m.until(5*time.Second, "the owner to give it up", func() bool { return !one.has() && !two.has() })
	m.agree(-1)
}

// isolated cuts off the second site, which has the ticket: the first one takes it over, and
// gets it after the other has given it up. A booth daemon may be late by a second.
func (m *mixture) isolated() {
	m.t.Helper()
	one, two := m.members[0], m.members[1]
	m.links(cut, 1, 0)
	m.links(cut, 1, 2)
	m.until(40*time.Second, "the first site to take over", func() bool {
		if !two.booth && one.has() && two.has() {
			m.t.Error("both sites have the ticket")
		}
		return one.has()
	})
	m.until(2*time.Second, "the second site to have given it up", func() bool { return !two.has() })
	m.links(heal, 1, 0)
	m.links(heal, 1, 2)
	m.agree(0)
}

// keeps checks that the first site keeps the ticket for longer than a lease.
func (m *mixture) keeps(when string) {
	m.t.Helper()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(12 * time.Second); time.Now().Before(end); <-tick.C {
		if one, two := m.members[0].has(), m.members[1].has(); !one || two {
			m.t.Fatalf("%s: the first site has it %v, the second %v", when, one, two)
		}
	}
}

// links cuts or heals the link between two members.
func (m *mixture) links(do func(*testing.T, string, string), a, b int) {
	m.t.Helper()
	do(m.t, m.conf.Members[a].Host, m.conf.Members[b].Host)
}
