package pcs

import (
	"fmt"
	"strings"
	"testing"

	"mainstay/cib"
)

const twoLinks = `totem {
    version: 2
    cluster_name: c
    # a comment
    interface {
        linknumber: 1
        knet_link_priority: 5
    }
}
nodelist {
    node {
        name: n1
        nodeid: 1
        ring0_addr: 192.0.2.1
        ring1_addr: 198.51.100.1
    }
    node {
        name: n2
        nodeid: 2
        ring0_addr: 192.0.2.2
        ring1_addr: 198.51.100.2
    }
}
quorum {
    provider: corosync_votequorum
    two_node: 1
}
`

// TestHostCommands covers forms that pcs cannot run on files, so that TestPcsWalk has no
// recording of them. A wanted text that begins with "!" must be absent.
func TestHostCommands(t *testing.T) {
	root := populated(t)
	for _, c := range []struct {
		line string
		code int
		want []string
	}{
		{"cluster link add n1=203.0.113.1 n2=203.0.113.2 options link_priority=9", 0, []string{"ring2_addr: 203.0.113.2", "linknumber: 2\n        knet_link_priority: 9", "# a comment"}},
		{"cluster link add n1=203.0.113.1 n2=203.0.113.2 options linknumber=5", 0, []string{"ring5_addr: 203.0.113.1", "!ring2_addr"}},
		{"cluster link add n1=203.0.113.1", 1, []string{"address must be specified for node 'n2'"}},
		{"cluster link add n1=203.0.113.1 n2=203.0.113.2 options linknumber=1", 1, []string{"not an unused link"}},
		{"cluster link update 1 options link_priority= mcastport=6000", 0, []string{"mcastport: 6000", "!knet_link_priority"}},
		{"cluster link update 1 n1=203.0.113.1", 1, []string{"mainstay node address"}},
		{"cluster link remove 1", 0, []string{"ring0_addr: 192.0.2.2", "!ring1_addr", "!interface"}},
		{"cluster link remove 0 1", 1, []string{"at least 1 link"}},
		{"cluster config update totem 'token=1\nkeyfile: x'", 1, []string{"cannot hold"}},
		{"cluster config uuid generate", 0, []string{"cluster_uuid: 0123"}},
		{"quorum device add model net host=h algorithm=lms", 1, []string{"mainstay witness join"}},
		{"quorum device add model net host=h algorithm=ffsplit --force", 0, []string{"votes: 1", "!two_node"}},
		{"quorum unblock", 1, []string{"'n2'", "--yes", "!stonith_admin"}},
		{"quorum unblock --yes", 0, []string{"stonith_admin[-C n2] corosync-cmapctl[-s quorum.cancel_wait_for_all u8 1]", "!-C n1"}},
		{"status pcsd", 2, []string{"n1: Online", "n2: Offline"}},
		{"pcsd status n1", 0, []string{"n1: Online"}},
		{"host deauth n2", 0, []string{"nothing to do"}},
		{"cluster authkey corosync", 0, []string{"[cluster rekey]"}},
		{"cluster node remove n2 n3", 0, []string{"[node remove n2]", "[node remove n3]"}},
		{"cluster node add-remote r1 host1", 0, []string{`id="r1"`, `value="host1"`}},
		{"cluster node add-remote 192.0.2.9 r1", 0, []string{`id="r1"`, `value="192.0.2.9"`}},
		{"stonith sbd device setup device=/a", 1, []string{"--yes", "!create"}},
		{"stonith sbd device setup device=/a device=/b watchdog-timeout=60 msgwait-timeout=120 --yes", 0, []string{"[sbd -d /a -d /b -1 60 -4 120 create]"}},
		{"stonith sbd device message /a n2 test", 0, []string{"[sbd -d /a message n2 test]"}},
		{"stonith sbd status --full", 0, []string{"sbd[-d /dev/sbd list] sbd[-d /dev/sbd dump]"}},
		{"status wait 30min", 0, []string{"Seconds:1800"}},
		{"status wait 0", 0, []string{"Seconds:3600"}},
		{"status wait soon", 1, []string{"not a valid interval"}},
		{"resource enable a --wait", 0, []string{"Running:true"}},
		{"resource create new ocf:pacemaker:Dummy clone --disabled --wait", 0, []string{"Stopped:true"}},
		{"resource delete g", 0, []string{"stop [g]"}},
		{"resource delete g --force", 0, []string{"stop []"}},
		{"-f file resource ban a n1 --wait", 0, []string{"!crm_resource[--wait"}},
		{"cib element description a 'two words'", 0, []string{`description="two words"`}},
		{"cib element description l text", 1, []string{"is not one of"}},
		{"alert config --output-format=json", 0, []string{`"recipients":[{"description":null,"id":"y"`, `"select":null`}},
		{"alert config --output-format=cmd", 0, []string{"pcs -- alert create path=/p id=z;\npcs -- alert recipient add z value=1 id=y\n"}},
		{"node attribute --output-format=json", 0, []string{`{"nodes":[{`, `"uname":"n1"`}},
		{"property describe no-quorum-policy --output-format=json", 0, []string{`"name":"no-quorum-policy"`, `"readonly_properties":["cluster-infrastructure"`}},
		{"--version --full", 0, []string{"0.11.5\nbooth.", " pcmk.cib.roles.promoted-unpromoted ", "! sbd "}},
		{"resource disable a --dis", 1, []string{"'--disabled' is not supported"}},
	} {
		w := &watchedWorld{world: world{root: root}}
		r := Run(w, words(c.line))
		if change, ok := r.Effect.(Reconfigure); ok {
			r.Out, r.Effect = r.Out+change.After, nil
		}
		got := fmt.Sprintf("%s%s %v %+v %v stop [%v]", r.Out, r.Err, r.Effect, r.Wait, w.calls, r.StopFirst)
		if r.Root != nil {
			got += r.Root.String()
		}
		for _, want := range c.want {
			if text, absent := strings.CutPrefix(want, "!"); r.Code != c.code || strings.Contains(got, text) == absent {
				t.Errorf("pcs %s: want exit code %d and %q, got %d:\n%.1500s", c.line, c.code, want, r.Code, got)
			}
		}
	}
}

func TestFailCountsAreSummed(t *testing.T) {
	root, err := cib.ParseString(`<cib><configuration/><status><node_state id="1" uname="n1"><transient_attributes id="1"><instance_attributes id="s">
		<nvpair id="x" name="fail-count-a#monitor_10000" value="2"/><nvpair id="y" name="fail-count-a#start_0" value="3"/>
		</instance_attributes></transient_attributes></node_state></status></cib>`)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := Run(&world{root: root}, words("resource failcount show a")).Out, "Failcounts for resource 'a'\n  n1: 5\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
