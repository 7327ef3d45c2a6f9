//go:build e2e

package e2e

import (
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

const patchClientPace = 100 * time.Millisecond

// outputs reports whether a shell command succeeds with a certain output.
func (g *rig) outputs(node, want, command string) bool {
	out, err := g.Exec(g.ctx, node, "sh", "-c", command)
	return err == nil && strings.TrimSpace(string(out)) == want
}

// successLog records when a repeated attempt has succeeded.
type successLog struct {
	mu    sync.Mutex
	times []time.Time
}

func (l *successLog) watch(t *testing.T, attempt func() bool) {
	var running sync.WaitGroup
	running.Go(func() {
		pace := time.NewTicker(patchClientPace)
		defer pace.Stop()
		for ; t.Context().Err() == nil; <-pace.C {
			if attempt() {
				l.mu.Lock()
				l.times = append(l.times, time.Now())
				l.mu.Unlock()
			}
		}
	})
	t.Cleanup(running.Wait)
}

func (l *successLog) successes() []time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.times)
}

type patchedNginx struct {
	successLog
	g *rig
}

func startPatchedNginx(t *testing.T, g *rig) patchedService {
	for _, n := range g.Nodes() {
		prepareShop(t, g, n)
	}
	g.load(t, switchboard+shopGroup)
	s := &patchedNginx{g: g}
	client := http.Client{Timeout: 300 * time.Millisecond,
		Transport: &http.Transport{DialContext: g.Dial, DisableKeepAlives: true}}
	s.watch(t, func() bool {
		response, err := client.Get("http://" + shopAddress + ":8080/")
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
	})
	return s
}

func (*patchedNginx) address() string           { return "shop-ip" }
func (*patchedNginx) repair(*testing.T, string) {}

func (s *patchedNginx) isRedundant(primary string) bool {
	now, err := s.g.StatusOf(s.g.ctx, primary)
	return err == nil && allOnline(now) &&
		!slices.ContainsFunc(now.Cluster.Nodes, func(n statusNode) bool { return n.Standby })
}

// checkData looks for a second server instead, because there are no rows.
func (s *patchedNginx) checkData(t *testing.T, primary string) {
	for _, n := range s.g.others(primary) {
		if len(s.g.Processes(n, "nginx")) > 0 && len(s.g.Processes(primary, "nginx")) > 0 {
			t.Errorf("nginx runs on %s and on %s", primary, n)
		}
	}
}

type patchedPostgres struct {
	successLog
	g      *rig
	client *pgClient
}

func startPatchedPostgres(t *testing.T, g *rig) patchedService {
	for _, n := range g.Nodes() {
		paf.prepare(t, g, n)
	}
	g.load(t, switchboard+paf.crm)
	pafPrimary(t, g, "node1")
	g.sh(t, "node1", "%s", psql("create table orders (n int primary key)"))
	s := &patchedPostgres{g: g, client: startPacedPGClient(t, g, patchClientPace)}
	rows := 0
	s.watch(t, func() bool {
		before := rows
		rows = len(s.client.rows())
		return rows > before
	})
	return s
}

func (*patchedPostgres) address() string { return "pg-ip" }

func (s *patchedPostgres) isRedundant(primary string) bool {
	return s.g.outputs(primary, fmt.Sprint(len(s.g.Nodes())-1),
		psql("select count(*) from pg_stat_replication where state='streaming'"))
}

func (s *patchedPostgres) checkData(t *testing.T, primary string) {
	s.client.verify(t, s.g, primary, t.Name())
}

// repair rebuilds a former primary when the status asks for it.
func (s *patchedPostgres) repair(t *testing.T, primary string) {
	text, _ := s.g.Exec(s.g.ctx, primary, "mainstay", "status") // its exit code reflects the alarm
	for _, n := range s.g.others(primary) {
		remedy := "mainstay resource rejoin pg " + n
		if strings.Contains(string(text), remedy) && s.g.outputs(n, "1", "crm_node -q") {
			t.Logf("rebuilding %s", n)
			s.g.expectOutput(t, n, remedy, true)
		}
	}
}

type patchedMariaDB struct {
	g      *rig
	writer *playground.Writer
}

func startPatchedMariaDB(t *testing.T, g *rig) patchedService {
	for _, n := range g.Nodes() {
		prepareMariaDB(t, g, n)
	}
	g.load(t, strings.NewReplacer("node1 node2 node3", strings.Join(g.Nodes(), " "),
		`clone-max="3"`, fmt.Sprintf("clone-max=%d", len(g.Nodes())),
	).Replace(source(t, "examples/mariadb-replication.crm")))
	writer, err := g.StartWriter(netip.MustParseAddrPort("10.107.2.242:3306"), patchClientPace)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(writer.Stop)
	return patchedMariaDB{g, writer}
}

func (patchedMariaDB) address() string           { return "db-ip" }
func (patchedMariaDB) repair(*testing.T, string) {}

func (s patchedMariaDB) successes() (times []time.Time) {
	acks, _, _ := s.writer.Acked()
	for _, a := range acks {
		times = append(times, a.At)
	}
	return times
}

func (s patchedMariaDB) isRedundant(primary string) bool {
	return s.g.outputs(primary, fmt.Sprint(len(s.g.Nodes())-1, " ON"), `echo $(mariadb -Ne "show status where
		variable_name in ('Rpl_semi_sync_master_clients', 'Rpl_semi_sync_master_status')" | cut -f2)`)
}

func (s patchedMariaDB) checkData(t *testing.T, _ string) {
	if lost, err := s.writer.Lost(t.Context()); err != nil || len(lost) > 0 {
		t.Fatalf("acknowledged rows lost: %v, %v", lost, err)
	}
}
