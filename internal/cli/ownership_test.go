package cli

import (
	"encoding/base64"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/errand"
	"mainstay/intent"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/check/facetest"
	"mainstay/internal/face"
	"mainstay/internal/plan"
	"mainstay/ops"
	"mainstay/procedure"
)

// configHistory changes one cluster through the real commands. It judges by its own list of names,
// without package ownership.
type configHistory struct {
	t       *testing.T
	rng     *rand.Rand
	cluster *fake.Cluster
	env     face.Env
	drained string // by the procedure
	log     []string
	saved   []savedConfig
}

type savedConfig struct {
	files   map[string]string // by the flags of "configure show"
	facts   map[string]string
	drained string
}

var showFlags = []string{"", "--exact", "-o xml", "-o xml --exact", "--intent-only", "-o xml --intent-only"}

func choose[T any](rng *rand.Rand, list ...T) T { return list[rng.IntN(len(list))] }

func (h *configHistory) run(vars map[string]string, input string, args ...string) string {
	h.t.Helper()
	var out, errs strings.Builder
	env := h.env
	env.Stdin, env.Stdout, env.Stderr = strings.NewReader(input), &out, &errs
	env.Getenv = func(name string) string { return vars[name] }
	h.log = append(h.log, strings.Join(args, " "))
	if code := Run(h.t.Context(), &env, args); code != face.OK {
		h.t.Fatalf("exit code %d: %s%s\ninput:\n%s\nhistory:\n%s", code, &out, &errs, input, strings.Join(h.log, "\n"))
	}
	return out.String()
}

func (h *configHistory) operate(input, line string) string {
	h.t.Helper()
	return h.run(nil, input, strings.Fields(line)...)
}

// readFacts maps "HOLDER NAME" to the value of each attribute, and "constraint ID" to its node.
func readFacts(root *cib.Elem) map[string]string {
	facts := map[string]string{}
	root.Child("configuration").Walk(func(holder *cib.Elem) bool {
		if holder.Name() == "rsc_location" {
			facts["constraint "+holder.ID()] = "on " + intent.LocationNode(holder)
		}
		for _, set := range holder.Kids() {
			for pair := range set.Named("nvpair") {
				name := pair.Get("name")
				if strings.HasPrefix(set.ID(), "errand-") {
					name = "errand-" + name
				}
				facts[holder.Name()+holder.ID()+" "+name] += pair.Get("value")
			}
		}
		return true
	})
	return facts
}

func (h *configHistory) writeAsAgent() {
	node, value := choose(h.rng, "node1", "node2"), fmt.Sprint(h.rng.IntN(1000))
	line := choose(h.rng, "crm_attribute -N "+node+" -n master-db", "crm_attribute -N "+node+" -n db-data-status",
		"crm_attribute -N "+node+" -n vendor-in-sync", "crm_attribute -N "+node+" -z -n memory",
		"crm_attribute -t crm_config -s replication -n db_REPL_INFO", "crm_attribute -t crm_config -n vendor-primary") +
		choose(h.rng, " -D", " -v "+value, " -v "+value)
	id := choose(h.rng, "drbd-fence-by-handler-r0", "vendor-fence")
	input := fmt.Sprintf(`<rsc_location id=%q rsc="db" node=%q score="-INFINITY"/>`, id, node)
	line = choose(h.rng, line, line, line, "crm_resource -r db -p position -v "+value,
		"cibadmin -M -c -o constraints -p", "cibadmin -D -o constraints -p")
	h.run(map[string]string{"OCF_RESOURCE_INSTANCE": "db"}, input, strings.Fields(line)...)
}

func (h *configHistory) runOperatorCommand() {
	node, value := choose(h.rng, "node1", "node2"), fmt.Sprint(h.rng.IntN(1000))
	if node == h.drained {
		return
	}
	h.operate("", choose(h.rng, "mainstay node standby "+node, "mainstay node online "+node,
		"mainstay resource stop db", "mainstay resource start db", "mainstay resource unmanage db",
		"mainstay resource ban db "+node, "crm_resource --clear -r db",
		"crm_attribute -n maintenance-mode -v "+choose(h.rng, "true", "false"),
		"mainstay node attribute "+node+" rack="+value, "crm_resource -r db -p port -v "+value,
		"crm_attribute -n batch-limit -v "+value))
}

// toggleProcedure begins or ends a procedure and an errand, past the API as the daemon does.
func (h *configHistory) toggleProcedure() {
	root := h.cluster.CIB()
	edits := procedure.RemoveEdits(root)
	if h.drained != "" {
		pair, _ := intent.UnsetNode(intent.Node(root, h.drained), intent.Params, "standby")
		edits = append(append(edits, pair.Edits...), cib.Edit{Op: cib.OpDelete, XPath: "//*[@id='errand-restart-web']"})
		h.drained = ""
	} else {
		h.drained = choose(h.rng, "node1", "node2")
		record := fmt.Appendf(nil, `{"id":"%d","state":"running","steps":[{"node":%q}],"cursor":{"drained":true}}`,
			len(h.log), h.drained)
		edits = slices.Concat(
			intent.OfSection(root, intent.Options).In("errand-procedure").
				Add("", "procedure", base64.RawURLEncoding.EncodeToString(record)).Edits,
			intent.SetNode(intent.Node(root, h.drained), intent.Params, "standby", "on").Edits,
			errand.RestartEdits(intent.Resource(root, "web"), facetest.Now()))
	}
	root, _, err := cib.Commit(root, edits, cib.Stamp{})
	if err != nil {
		h.t.Fatal(err)
	}
	h.log = append(h.log, "(drained: "+h.drained+")")
	h.cluster.Change(func(s *ops.State) { s.CIB = root })
}

func (h *configHistory) save() {
	s := savedConfig{map[string]string{}, readFacts(h.cluster.CIB()), h.drained}
	for _, flags := range showFlags {
		s.files[flags] = h.operate("", "mainstay configure show "+flags)
		h.operate(s.files[flags], "mainstay configure diff --missing-agents --replace --exit-code -")
	}
	before := h.cluster.CIB()
	h.operate(s.files["-o xml"], "mainstay configure load --missing-agents --replace -")
	if patch := cib.DiffUnversioned(before, h.cluster.CIB()); patch != nil {
		h.t.Fatalf("an unchanged file makes a change:\n%s", patch)
	}
	h.saved = append(h.saved, s)
	version := ops.ConfigVersion{Version: fmt.Sprint(1000 * len(h.saved))} // with gaps: no rollback is an undo
	h.cluster.StoreVersion(ops.StoredVersion{ConfigVersion: version, Config: h.cluster.CIB()})
}

func (h *configHistory) bringBack() {
	n, flags := h.rng.IntN(len(h.saved)), choose(h.rng, showFlags...)
	saved, before := h.saved[n], readFacts(h.cluster.CIB())
	h.log = append(h.log, fmt.Sprintf("(version %d, saved with %q)", n+1, flags))
	path := choose(h.rng, "load", "load --replace", "rollback", "console")
	switch path {
	case "rollback":
		flags = "--exact"
		h.operate("", fmt.Sprint("mainstay configure rollback --yes --missing-agents ", 1000*(n+1)))
	case "console":
		p, err := plan.Maker{Run: Run, Now: facetest.Now}.Make(h.t.Context(),
			plan.Now{CIB: h.cluster.CIB(), Node: h.cluster.State()}, ops.MakePlan{Text: saved.files[flags], Replace: true})
		if err == nil {
			_, err = p.Apply(h.t.Context(), h.env.Client())
		}
		if err != nil {
			h.t.Fatal(err)
		}
	default:
		h.operate(saved.files[flags], "mainstay configure "+path+" --missing-agents -")
	}
	after := readFacts(h.cluster.CIB())
	all := maps.Clone(after)
	maps.Copy(all, before)
	maps.Copy(all, saved.facts)
	for key := range all {
		holder, name, _ := strings.Cut(key, " ")
		want := before[key]
		stated, isStated := saved.facts[key]
		isState := strings.HasPrefix(name, "cli-ban-") ||
			slices.Contains([]string{"standby", "target-role", "is-managed", "maintenance-mode"}, name)
		switch {
		case name == "rack" || name == "port" || name == "batch-limit":
			if want = stated; !isStated && path == "load" { // crm text and XML merge differently
				continue
			}
		case name == "standby" && (holder == h.drained || holder == saved.drained):
		case isState && isStated && !strings.Contains(flags, "--intent-only"):
			want = stated
		}
		if after[key] != want {
			h.t.Fatalf("%s is %q, want %q, after:\n%s", key, after[key], want, strings.Join(h.log, "\n"))
		}
	}
}

func newConfigHistory(t *testing.T, seed uint64) *configHistory {
	cluster, env, _ := serve(t)
	h := &configHistory{t: t, rng: rand.New(rand.NewPCG(seed, 0)), cluster: cluster, env: *env}
	h.operate("node 1: node1\nnode 2: node2\nproperty stonith-enabled=false dc-version=1\n"+
		"primitive db ocf:vendor:db\nprimitive web ocf:vendor:web\n", "mainstay configure load --missing-agents -")
	return h
}

// Bringing back any saved configuration changes only intent, and the operating state that it states.
// The files saved with --exact are what release 0.1.0 saved.
func FuzzSavedConfigurations(f *testing.F) {
	for seed := range uint64(30) {
		if seed < 3 || !testing.Short() {
			f.Add(seed)
		}
	}
	f.Fuzz(func(t *testing.T, seed uint64) {
		h := newConfigHistory(t, seed)
		h.save()
		for range 60 {
			choose(h.rng, h.writeAsAgent, h.writeAsAgent, h.writeAsAgent, h.runOperatorCommand, h.runOperatorCommand,
				h.toggleProcedure, h.save, h.bringBack, h.bringBack)()
		}
	})
}

func TestRollbackUndoesTheLatestCommand(t *testing.T) {
	for later, want := range map[string]string{"": "", "master-db=1": "", "rack=1": "Stopped"} {
		h := newConfigHistory(t, 0)
		store := func() string {
			version := ops.ConfigVersion{Version: cib.VersionOf(h.cluster.CIB()).Number()}
			h.cluster.StoreVersion(ops.StoredVersion{ConfigVersion: version, Config: h.cluster.CIB()})
			return version.Version
		}
		first := store()
		h.operate("", "mainstay resource stop db")
		if store(); later != "" {
			h.operate("", "mainstay node attribute node1 "+later)
		}
		h.operate("", "mainstay configure rollback --yes --missing-agents "+first)
		if got := readFacts(h.cluster.CIB())["primitivedb target-role"]; got != want {
			t.Errorf("after %q: the target role is %q, want %q", later, got, want)
		}
	}
}

func TestEditKeepsWhatChangesMeanwhile(t *testing.T) {
	checkEdit(t, "")
	checkEdit(t, "node1 cib-bootstrap-options")
}

func checkEdit(t *testing.T, ids string) {
	h := newConfigHistory(t, 0)
	h.operate("", "mainstay node attribute node1 rack=1")
	h.operate("", "mainstay node attribute node1 master-db=1000")
	h.operate("", "mainstay node standby node1")
	h.operate("", "crm_attribute -n maintenance-mode -v true")
	opened := h.cluster.CIB()
	h.operate("", "mainstay node attribute node1 master-db=-1000")
	h.operate("", "mainstay resource stop web")
	h.operate("", "crm_resource -r db -p port -v 1")
	// The editor replaces the CIB file, as another client would while the editor is open.
	dir := t.TempDir()
	for name, text := range map[string]string{"cib": opened.String(), "later": h.cluster.CIB().String(),
		"editor": "#!/bin/sh\ncd " + dir + "; cp later cib\n" +
			`sed -i 's/rack=1/rack=2/; s/standby=on//; s/maintenance-mode=true/batch-limit=1/' "$1"`} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	vars := map[string]string{"CIB_file": dir + "/cib", "EDITOR": dir + "/editor", "TMPDIR": dir}
	h.run(vars, "", strings.Fields("mainstay configure edit --missing-agents "+ids)...)
	root, err := cib.ParseString(h.run(vars, "", "cibadmin", "--query"))
	want := readFacts(h.cluster.CIB())
	want["node1 rack"], want["crm_config batch-limit"] = "2", "1"
	delete(want, "crm_config maintenance-mode")
	delete(want, "node1 standby")
	if got := readFacts(root); err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v (error: %v)\nwant %v", got, err, want)
	}
}

func TestExactLoadLeavesABanToItsAgent(t *testing.T) {
	h := newConfigHistory(t, 0)
	h.run(map[string]string{"OCF_RESOURCE_INSTANCE": "db"}, "", strings.Fields("crm_resource -B -r db -N node1")...)
	saved := h.operate("", "mainstay configure show --exact")
	h.operate("", "crm_resource --clear -r db")
	h.operate(saved, "mainstay configure load --exact --missing-agents -")
	if owners := h.operate("", "mainstay configure owners"); !strings.Contains(owners, "agent record") {
		t.Errorf("a move could now lift the ban:\n%s", owners)
	}
}
