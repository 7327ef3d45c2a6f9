package crmshell_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/check/need"
	"mainstay/ops"
)

const clusterConf = `# kept
totem {
    version: 2
    cluster_name: walk
}
nodelist {
    node {
        name: n1
        nodeid: 1
        ring0_addr: 192.0.2.1
    }
    node {
        name: n2
        nodeid: 2
        ring0_addr: 192.0.2.2
    }
}
`

// remoteShell stands in for ssh. The files of n2 are in the directory n2, and n3 is down.
const remoteShell = `#!/bin/sh
[ "$1" = n2 ] || { echo "no route to host" >&2; exit 255; }
exec sh -c "$(printf %s "$2" | sed "s|$PWD/|$PWD/n2/|g")"
`

// step is a command line, its exit code, and text in its output; "!TEXT" must not be there.
type step struct {
	line string
	exit int
	want string
}

// runSteps runs commands one after the other against a fake daemon, in a new directory.
func runSteps(t *testing.T, steps []step) {
	root, err := cib.Parse([]byte(readFile(t, "testdata/cib.xml")))
	if err != nil {
		t.Fatal(err)
	}
	cluster, dir := fake.New(root, "n1", "n2"), t.TempDir()
	cluster.Keep(ops.Transition{Number: 7, Coordinator: "n1", Started: time.Now().Add(-2 * time.Hour), Input: root})
	cluster.SetConfigFile(clusterConf)
	socket := fake.Serve(t, cluster)
	t.Chdir(dir)
	writeFile(t, "cluster.conf", clusterConf)
	writeFile(t, "remote", remoteShell)
	vars := map[string]string{"HOME": dir, "CIB_shadow_dir": dir, "MAINSTAY_SSH": dir + "/remote", "EDITOR": "sed -i s/walk/edited/"}
	for _, s := range steps {
		o := runCrm(t, socket, vars, strings.ReplaceAll(s.line, " ;; ", "\n"))
		text, absent := strings.CutPrefix(s.want, "!")
		if o.Exit != s.exit || strings.Contains(o.Stdout+o.Stderr, text) == absent {
			t.Errorf("%s: exit %d, want %d and %q:\n%s%s", s.line, o.Exit, s.exit, s.want, o.Stdout, o.Stderr)
		}
		if strings.HasPrefix(s.line, "corosync link") || s.line == "corosync reload" {
			cluster.SetConfigFile(readFile(t, "cluster.conf")) // the fake does not read the file
		}
	}
}

func TestCorosyncLevel(t *testing.T) {
	runSteps(t, []step{
		{"corosync show", 0, clusterConf},
		{"corosync get nodelist.node.ring0_addr", 0, "192.0.2.1\n192.0.2.2\n"},
		{"corosync set totem.token 30000 ;; corosync get totem.token", 0, "30000\n"},
		{"corosync set totem.token soon", 1, "nothing was changed"},
		{"corosync set totem.token 1 5", 1, "invalid index"},
		{"corosync set token 1", 1, "invalid key"},
		{"corosync set nodelist.node.ring0_addr 192.0.2.22 1 ;; corosync get nodelist.node.ring0_addr", 0, "192.0.2.1\n192.0.2.22\n"},
		{"corosync set logging.to_syslog yes ;; corosync show", 0, "# kept\n"},
		{"corosync edit ;; corosync get totem.cluster_name", 0, "edited\n"},
		{"corosync link add n1=198.51.100.1 n2=198.51.100.2", 1, "corosync reload"},
		{"corosync reload", 0, ""},
		{"corosync link add n1=198.51.100.1", 1, "n2 has none"},
		{"corosync link add n1=198.51.100.1 n9=198.51.100.2", 1, "n9"},
		{"corosync link update 0 n2=192.0.2.2", 1, "mainstay node address"},
		{"corosync link remove 0", 1, "link"},
		{"corosync link add n1=198.51.100.1 n2=198.51.100.2 options knet_link_priority=5", 0, ""},
		{"corosync link show", 0, "Link 1:\n  Node addresses:\n    Node 1: n1\t198.51.100.1\n    Node 2: n2\t198.51.100.2\n\n  Options:\n    knet_link_priority:\t5\n"},
		{"corosync link update 1 options colour=red", 1, "invalid link option"},
		{"corosync link update 1 n2=198.51.100.9 options knet_link_priority=", 0, ""},
		{"corosync show", 0, "!knet_link_priority"},
		{"corosync get nodelist.node.ring1_addr", 0, "198.51.100.9"},
		{"corosync link remove 4", 1, "not found"},
		{"corosync link remove 1", 0, ""},
		{"corosync show", 0, "!198.51"},
		{"corosync status qdevice", 1, "no quorum device"},
		{"corosync log", 1, "journalctl"},
		{"cluster status", 0, "Name: edited"},
		{"cluster wait_for_startup 1", 0, ""},
	})
}

func TestRunningResourcesAreNotDeleted(t *testing.T) {
	runSteps(t, []step{
		{"configure delete a", 1, "resource a is running, can't delete it"},
		{"configure delete idle m1", 1, "resource m1 is running"},
		{"configure delete dbs", 1, "resource dbs is running"},
		{"configure rename a z", 1, "resource a is running, can't rename it"},
		{"configure delete idle", 0, ""},
		{"configure delete g", 0, ""},
		{"resource unmanage b ;; configure delete b", 0, ""},
		{"configure delete nosuch", 1, "nosuch"},
		{"options set core.force yes ;; configure delete nosuch a-on-n1", 0, "object nosuch not found"},
		{"configure show", 0, "!a-on-n1"},
	})
}

func TestCommandsOverSSH(t *testing.T) {
	need.Root(t) // other users would need sudo
	runSteps(t, []step{
		{`cluster run "echo 'a  b'"`, 0, "INFO: [n1]\na  b\nINFO: [n2]\na  b\n"},
		{`cluster run "echo up" n2 n3`, 1, "n3: cannot connect"},
		{`cluster run "exit 3" n2`, 1, "exit code 3"},
		{"corosync diff", 1, "No such file"},
		{"corosync push", 0, "to n2"},
		{"corosync diff", 0, "!+++"},
		{"corosync set totem.token 30000 ;; corosync diff n2", 0, "-    token: 30000"},
		{"corosync diff --checksum", 0, "n2  "},
		{"corosync pull n2 ;; corosync show", 0, "!30000"},
		{"corosync push n3", 1, "corosync reload"},
		{"cluster copy remote ;; cluster diff remote", 0, "!+++"},
		{`cluster run "stat -c %a n2/remote" n1`, 0, "700"},
		{"cluster copy nosuch", 1, "no such file"},
		{"options set core.no_ssh yes ;; cluster run true", 1, "no_ssh"},
		{"cluster init -y -N n3", 1, "n3: cannot connect"},
		{"cluster join -y -c n3", 1, "mainstay invite"},
	})
}

func TestLiveCommands(t *testing.T) {
	server := httptest.NewServer(http.FileServerFS(os.DirFS(t.TempDir())))
	defer server.Close()
	source := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("tag fetched a\n")) }))
	defer source.Close()
	runSteps(t, []step{
		{"configure load update " + source.URL + " ;; configure show type:tag", 0, "tag fetched a"},
		{"configure load replace " + server.URL + "/nosuch", 1, "404"},
		{"configure graph dot", 0, `"a" -> "b"`},
		{"resource stop g", 0, "m2 has target-role=Started, which overrides"},
		{"resource restart idle ;; configure show idle", 0, "target-role=Started"},
		{"options wait yes ;; options save", 0, ""},
		{"options show", 0, "core.wait = yes"},
		{"options reset ;; options save", 0, ""},
		{"options show", 0, "!core.wait"},
		{"options set core.obscure_pattern passw* ;; configure show a", 0, "!secret"},
		{"cib new ;; resource stop b ;; cib commit ;; configure show b ;; cib list", 0, "target-role=Stopped"},
		{"cib list", 0, "!tmp-"},
		{"cib new s ;; resource start b ;; cib use ;; configure ;; cib use s ;; show b", 0, "target-role=Started"},
		{"cib import 7 ;; cib list", 0, "pe-input-7\ns\n"},
		{"cibstatus node n1 offline ;; cibstatus simulate", 0, "OFFLINE: [ n1 ]"},
		{"cibstatus node n1 offline ;; configure simulate", 0, "OFFLINE: [ n1 ]"},
		{"cibstatus quorum false ;; cibstatus show changed ;; cibstatus origin", 0, "quorum: false\nlive (modified)\n"},
		{"cibstatus op monitor a n1 generic ;; cibstatus save out.xml ;; cibstatus load out.xml ;; cibstatus run", 0, "FAILED n1"},
		{"status", 0, "!FAILED"},
		{"history ;; peinputs 6:8", 0, "pe-input-7"},
		{"history ;; limit 1H ;; peinputs", 0, "!pe-input-7"},
		{"history show 7 status", 0, "Online: [ n1 n2 ]"},
		{"history transition 7 scores", 0, "score"},
		{"history transition showdot 7", 0, "digraph"},
		{"history transition save 7 old ;; cib use old ;; configure show b", 0, "!target-role"},
		{"history graph 7", 0, "digraph"},
		{"report -f 1H -S -d collected", 0, "collected"},
		{"cluster init ssh", 0, "skipped"},
		{"cluster init -y -i nosuch0", 1, "nosuch0"},
		{"cluster init admin -A 192.0.2.9 ;; configure show admin-ip", 0, "ip=192.0.2.9"},
		{"cluster remove -y n1", 1, "another node"},
		{"help cluster init", 0, "--admin-ip"},
	})
}

// TestRefusedCommands has a line for each refusal that the manual lists.
func TestMissingAgentIsReportedWithItsPackage(t *testing.T) {
	runSteps(t, []step{
		{"configure primitive first ocf:linbit:absent", 0, "remedy: install the package drbd-utils"},
		{"configure primitive second ocf:linbit:absent", 0, "!WARNING"},
		{"ra info ocf:booth:absent", 1, "remedy: install the package booth-pacemaker"},
	})
}

func TestRefusedCommands(t *testing.T) {
	var steps []step
	for _, line := range []string{
		"cluster rename other", "cluster crash_test --kill-sbd", "cluster health hawk2 --fix", "cluster geo_init -s a=192.0.2.1",
		"cluster geo-join -c n2", "cluster geo_init_arbitrator -c n2", "cluster init -y -s /dev/null", "cluster init -S", "cluster init sbd",
		"cluster init -o /dev/null", "cluster init --qnetd-hostname n2 --qdevice-tls off", "corosync status cpg",
		"sbd configure watchdog-timeout=30", "sbd device add /dev/null", "sbd purge", "script run apache", "configure template new apache",
		"configure rsctest a", "configure graph exportsettings", "history session list", "history source /tmp", "report -e /var/log/messages",
	} {
		steps = append(steps, step{line, 1, "not supported: "})
	}
	runSteps(t, steps)
}
