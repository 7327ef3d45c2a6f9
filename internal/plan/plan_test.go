package plan_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/api/client"
	"mainstay/internal/cli"
	"mainstay/internal/plan"
	"mainstay/internal/pure/forecast/dryrun"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/shell/crm"
)

var began = time.Unix(1_700_000_000, 0)

// cluster is three members on which everything runs that is configured.
func cluster(t *testing.T, text string) *cib.Elem {
	t.Helper()
	root, _, problems := crm.Load("node 1: n1\nnode 2: n2\nnode 3: n3\n"+text, cib.Empty(), crm.Update)
	if cib.HasErrors(problems) {
		t.Fatal(problems)
	}
	root = root.With("have-quorum", "1").With("dc-uuid", "1").With("epoch", "5")
	for _, name := range []string{"n1", "n2", "n3"} {
		root = insight.Return(root, name)
	}
	for range 5 {
		in := sched.Input{CIB: root, Now: began}
		root = dryrun.Outcome(in, sched.Schedule(in).Graph)
	}
	return root
}

const two = `property stonith-enabled=false
rsc_defaults resource-stickiness=100
primitive db ocf:heartbeat:Dummy op monitor interval=10s
primitive vip ocf:heartbeat:IPaddr2 params ip=10.0.0.9
location db-here db 10: n1
location vip-here vip 10: n2
`

func maker(sealed bool) plan.Maker {
	return plan.Maker{Run: cli.Run, Version: "test", Now: func() time.Time { return began }, Sealed: sealed}
}

func words(line string) []string { return strings.Fields(line) }

// Each command runs as it always does, and what it would come to is told; three dialects mean
// the same.
func TestCommands(t *testing.T) {
	now := plan.Now{CIB: cluster(t, two)}
	m := maker(true)
	for _, c := range []struct{ line, sentence, asks string }{
		{"mainstay resource stop db", "db stops on n1; nothing else is affected", ""},
		{"crm resource stop db", "db stops on n1; nothing else is affected", ""},
		{"pcs resource disable db", "db stops on n1; nothing else is affected", ""},
		{"mainstay resource move db n3", "db moves from n1 to n3 (down for about 0.1 s); nothing else is affected", ""},
		{"mainstay resource restart db", "db restarts on n1 (down for about 0.1 s); nothing else is affected", ""},
		{"mainstay node standby n2", "vip moves from n2 to", ""},
		{"crm node standby n2", "vip moves from n2 to", ""},
		{"pcs node standby n2", "vip moves from n2 to", ""},
		{"mainstay fence n1 --yes", "n1 is fenced; db moves from n1 to", "fence n1 reboot"},
		{"mainstay resource cleanup db", "no resources are affected", "clean up db"},
		{"mainstay resource start db", "no resources are affected", ""},
		{"crm configure delete vip", "vip stops on n2; nothing else is affected", ""},
	} {
		p, err := m.Make(t.Context(), now, ops.MakePlan{Command: words(c.line)})
		if err != nil {
			t.Errorf("%s: %v", c.line, err)
			continue
		}
		if !strings.HasPrefix(p.Sentence, c.sentence) || strings.Join(p.Requests, "; ") != c.asks || p.Command != c.line {
			t.Errorf("%s: %s; asks %q", c.line, p.Sentence, p.Requests)
		}
	}
	if cib.Hash(now.CIB) != cib.Hash(cluster(t, two)) {
		t.Error("a plan has changed the cluster")
	}
}

// A command that reaches beyond the node is refused, and does nothing.
func TestSealed(t *testing.T) {
	now := plan.Now{CIB: cluster(t, two)}
	dir := t.TempDir()
	file := filepath.Join(dir, "stolen")
	if err := os.WriteFile(filepath.Join(dir, "secret"), []byte("primitive sesame ocf:heartbeat:Dummy"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{
		"mainstay configure load " + dir + "/secret", "crm configure load update " + dir + "/secret", "crm configure save " + file, "crm configure edit",
		"mainstay configure edit", "pcs -f " + file + " resource disable db", "pcs resource -f " + file + " disable db", "pcs cluster stop --all", "pcs cluster cib " + file,
		"mainstay run", "mainstay init --force", "mainstay cluster stop", "mainstay console open", "mainstay playground", "mainstay join x", "mainstay --socket /x resource stop db",
		"crm cluster stop", "crm -f " + dir + "/secret", "crm -c shadow configure show", "crm_resource --cleanup", "sh -c id", "rm " + file, "mainstay", "pcs resource config --output-format=cmd >" + file,
	} {
		p, err := maker(true).Make(t.Context(), now, ops.MakePlan{Command: words(line)})
		if err == nil && (!p.Empty || strings.Contains(p.Said, "sesame")) {
			t.Errorf("%s: %+v", line, p.Plan)
		}
		if _, there := os.Stat(file); there == nil {
			t.Fatalf("%s has written a file", line)
		}
	}
	p, err := maker(false).Make(t.Context(), now, ops.MakePlan{Command: words("mainstay configure load " + dir + "/secret --missing-agents")})
	if err != nil || !strings.Contains(p.Sentence, "sesame starts on") {
		t.Errorf("at a shell, files are the user's own: %+v, %v", p, err)
	}
}

func TestText(t *testing.T) {
	now := plan.Now{CIB: cluster(t, two)}
	p, err := maker(true).Make(t.Context(), now, ops.MakePlan{Text: "primitive new ocf:heartbeat:Dummy\n"})
	if err != nil || !strings.HasPrefix(p.Sentence, "new starts on") || !strings.Contains(p.Diff, "+primitive new Dummy") {
		t.Errorf("%+v, %v", p, err)
	}
	_, err = maker(true).Make(t.Context(), now, ops.MakePlan{Text: "primitive\n"})
	var problem *ops.Problem
	if !errors.As(err, &problem) || problem.Kind != ops.Invalid {
		t.Errorf("a text with a mistake: %v", err)
	}
}

func TestSuppose(t *testing.T) {
	now := plan.Now{CIB: cluster(t, two)}
	p, err := maker(true).Make(t.Context(), now, ops.MakePlan{Suppose: ops.Suppose{Fail: []string{"db"}}})
	if err != nil || !strings.HasPrefix(p.Sentence, "db is recovered on n1") || p.Refused == "" {
		t.Errorf("a death: %+v, %v", p, err)
	}
	p, err = maker(true).Make(t.Context(), now, ops.MakePlan{Suppose: ops.Suppose{Down: []string{"n1"}}})
	if err != nil || !strings.HasPrefix(p.Sentence, "db ") || p.Refused == "" {
		t.Errorf("a lost node: %+v, %v", p, err)
	}
	for _, s := range []ops.Suppose{{Down: []string{"n9"}}, {Fail: []string{"nothing"}}, {Fail: []string{"db@n2"}}} {
		if _, err := maker(true).Make(t.Context(), now, ops.MakePlan{Suppose: s}); err == nil {
			t.Errorf("%+v is supposed", s)
		}
	}
}

// A side without quorum is told so, except of what brings it back.
func TestNoQuorum(t *testing.T) {
	now := plan.Now{CIB: cluster(t, two).With("have-quorum", "0"), Node: &ops.State{Self: "n1", Quorum: ops.Quorum{Votes: 1, Expected: 3, Needed: 2, WhyNot: "1 of 3 votes"}}}
	for line, refused := range map[string]string{"mainstay resource stop db": "1 of 3 votes", "mainstay fence confirm n2": "", "pcs quorum expected-votes 1": ""} {
		p, err := maker(true).Make(t.Context(), now, ops.MakePlan{Command: words(line)})
		if err != nil || p.Refused != refused {
			t.Errorf("%s: %+v, %v", line, p, err)
		}
	}
}

// The node gets the requests that the copy got, bound to the configuration that was shown.
func TestApply(t *testing.T) {
	root := cluster(t, two)
	c := fake.New(root, "n1", "n2", "n3")
	node := client.New(fake.Serve(t, c), "test")
	p, err := maker(true).Make(t.Context(), plan.Now{CIB: root}, ops.MakePlan{Command: words("mainstay resource stop db")})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.Apply(t.Context(), node); err != nil {
		t.Fatal(err)
	}
	if got := cib.Hash(c.State().CIB.Child("configuration")); got == cib.Hash(root.Child("configuration")) {
		t.Error("nothing has changed")
	}
	if _, err := p.Apply(t.Context(), node); !ops.IsStale(err) {
		t.Errorf("the same plan again: %v, want that it is out of date", err)
	}
}

func TestRefusalNamesTheCommandToRun(t *testing.T) {
	now := plan.Now{CIB: cluster(t, two)}
	for _, line := range []string{
		"mainstay node remove n3", "mainstay configure versions", "mainstay cluster stop n3", "mainstay backup file",
		"mainstay doctor ack node-offline:n3", "mainstay drill", "pcs cluster start n3",
	} {
		_, err := maker(true).Make(t.Context(), now, ops.MakePlan{Command: words(line)})
		var p *ops.Problem
		if !errors.As(err, &p) || !strings.Contains(p.Msg+p.Remedy, "in a shell on a node: "+line) {
			t.Errorf("%s: %v", line, err)
		}
	}
}
