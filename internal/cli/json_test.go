package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"mainstay/internal/check/facetest"
	"mainstay/internal/face"
	"mainstay/ops"
)

// notQueries have no --wait, and yet report no state: they are daemons, write files, issue secrets, or
// imitate other programs. A name that ends in " *" stands for the subcommands.
var notQueries = []string{
	"run", "remote", "metrics", "arbitrator", "witness", "nova-front", "galera health", "crm", "pcs", "sbd", "wait",
	"backup", "import", "install-tools", "install-agents", "openstack export-compute", "openstack import-compute",
	"invite", "console open", "witness invite", "witness sign", "witness forget", "replace-daemon",
	"cluster enable", "cluster disable", "migrate *", "playground", "playground *", "notify test",
}

// alsoQueries report state, although they have --wait or match notQueries.
var alsoQueries = []string{
	"plan", "node attribute", "cluster tolerance", "configure lost", "configure owners", "drill status", "patch status",
	"migrate check", "playground status", "ticket", "doctor", "configure versions", "restore",
}

func TestEveryQueryAcceptsJSON(t *testing.T) {
	var walk func(c *cobra.Command)
	walk = func(c *cobra.Command) {
		path := strings.TrimPrefix(c.CommandPath(), face.Program+" ")
		isFamily := c.HasSubCommands() && c.Use == c.Name()
		exempt := !c.IsAvailableCommand() || isFamily || c.Flags().Lookup("wait") != nil ||
			slices.Contains(notQueries, path) || slices.Contains(notQueries, strings.Fields(path)[0]+" *")
		f := c.Flags().ShorthandLookup("o")
		if (!exempt || slices.Contains(alsoQueries, path)) && (f == nil || !strings.Contains(f.Usage, "json")) {
			t.Errorf("%s does not accept -o json; use JSONFlag, or list it in notQueries", path)
		}
		for _, sub := range c.Commands() {
			walk(sub)
		}
	}
	walk(newRoot(newSession(&face.Env{})))
}

func TestQueriesPrintJSON(t *testing.T) {
	c, env := serveRunning(t, guardedCluster)
	c.Keep(ops.Transition{Number: 6, Coordinator: "n1", Started: facetest.Now(), Input: c.CIB()})
	file := filepath.Join(t.TempDir(), "input")
	text := "primitive new ocf:absent:agent params passwd=\"hunter two\"\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]string{
		"version": `"version"`, "status": `"nodes"`, "explain web": `"answer"`, "simulate --down n1": `"transition"`,
		"resource list": `"id": "web"`, "resource locate web": `"n1"`, "resource show": `"members"`,
		"resource agents": "ocf:heartbeat:Dummy", "resource agents ocf:pacemaker:remote": `"server"`,
		"node list": `"name": "n2"`, "node attribute n2": `"master-db": "10"`, "node attribute n2 master-db": `"10"`,
		"history": `"number": 6`, "history 6": `"number": 6`, "history --at 6": `"nodes"`, "history diff 6": `"moved"`,
		"history failures": "[]",
		"history users":    "[]", "fence history": "[]", "configure lost": "[]", "configure owners": "[",
		"cluster tolerance": `"seconds"`, "plan --node-down n1": `"outages"`,
		"rehearse FILE --list --nodes a,b": `"scenario"`,
		"configure show":                   `"element": "configuration"`, "configure show fs": `"id": "fs"`,
		"configure diff FILE --redact --missing-agents": "******", "configure validate FILE": `"valid": false`,
		"configure versions diff live": "[]", "configure versions show live": `"resources"`,
		"config check FILE": `"valid": false`, "openstack check FILE": `"problems"`,
		"site diff FILE": `"object": "new"`,
	} {
		var out, errs bytes.Buffer
		env.Stdout, env.Stderr = &out, &errs
		Run(t.Context(), env, strings.Fields("mainstay "+strings.Replace(line, "FILE", file, 1)+" -o json"))
		if !json.Valid(out.Bytes()) || !strings.Contains(out.String(), want) {
			t.Errorf("%s: want JSON with %s:\n%s%s", line, want, &out, &errs)
		}
	}
	for _, line := range []string{"node list -o yaml", "node attribute n1 a=b -o json", "history 6 --input -o json"} {
		expectLine(t, env, line, face.Usage)
	}
}
