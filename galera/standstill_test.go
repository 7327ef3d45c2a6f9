package galera

import (
	"fmt"
	"strings"
	"testing"

	"mainstay/cib"
)

// cluster has a resource db and three nodes with attributes "NAME=VALUE …"; "off" stands for a lost node.
func cluster(t *testing.T, agent, params string, attributes ...string) *cib.Elem {
	t.Helper()
	pairs := func(list string) (xml string) {
		for i, pair := range strings.Fields(list) {
			name, value, _ := strings.Cut(pair, "=")
			xml += fmt.Sprintf(`<nvpair id="p%d" name=%q value=%q/>`, i, name, value)
		}
		return `<instance_attributes id="a">` + xml + `</instance_attributes>`
	}
	var nodes, states string
	for i, list := range attributes {
		nodes += fmt.Sprintf(`<node id="%d" uname="n%[1]d"/>`, i+1)
		states += fmt.Sprintf(`<node_state id="%d" uname="n%[1]d" in_ccm="%t"><transient_attributes>%s</transient_attributes></node_state>`,
			i+1, !strings.HasPrefix(list, "off"), pairs(list))
	}
	provider, kind, _ := strings.Cut(agent, ":")
	root, err := cib.ParseString(fmt.Sprintf(`<cib><configuration><nodes>%s</nodes><resources><clone id="c"><primitive id="db" class="ocf" provider=%q type=%q>%s</primitive></clone></resources></configuration><status>%s</status></cib>`,
		nodes, provider, kind, pairs(params), states))
	if err != nil {
		t.Fatal(err)
	}
	return root
}

func TestStandstills(t *testing.T) {
	const ours, theirs, all = "mainstay:galera", "heartbeat:galera", "wsrep_cluster_address=gcomm://n1,n2,n3"
	for _, x := range []struct {
		agent, params string
		nodes         []string
		want          string
	}{
		{ours, "", []string{"galera-db=a:7", "galera-db=a:9", "off galera-db=serving"}, "[n3] n2 [{galera-db-bootstrap a:9}]"},
		{ours, "", []string{"galera-db=a:7", "galera-db=serving", "off"}, ""},
		{ours, "", []string{"galera-db=a:7", "galera-db=a:9", "galera-db=a:9"}, ""},
		{ours, "", []string{"galera-db=a:7", "galera-db=undetermined", "galera-db=a:6"}, "[] n1 [{galera-db-bootstrap a:7}]"},
		{ours, "members=n1", []string{"galera-db=a:7", "", ""}, ""},
		{ours, "", []string{"", "", ""}, ""},
		{theirs, all, []string{"db-last-committed=7", "db-last-committed=9 db-no-grastate=true", "off"}, "[n3] n1 [{db-bootstrap true} {master-db 100}]"},
		{theirs, all, []string{"db-last-committed=7", "master-db=100", "off"}, ""},
		{theirs, "wsrep_cluster_address=gcomm://x,y?pc.wait_prim=no cluster_host_map=n1:x;n3:y", []string{"", "", "db-last-committed=1"}, "[n1] n3 [{db-bootstrap true} {master-db 100}]"},
		{"heartbeat:mysql", "", []string{"galera-db=a:7", "", ""}, ""},
	} {
		got := ""
		for _, s := range Standstills(cluster(t, x.agent, x.params, x.nodes...)) {
			best, err := s.Newest()
			if err != nil {
				t.Fatal(err)
			}
			got += fmt.Sprint(s.Missing, " ", best.Node, " ", s.Approval(best))
		}
		if got != x.want {
			t.Errorf("%+v: %s", x, got)
		}
	}
}

func TestUnknownMembersOfHeartbeatAgent(t *testing.T) {
	for n2, want := range map[string]string{
		"": "[n2]", "off": "[]", "db-last-committed=-1": "[n2]", "db-no-grastate=true": "[n2]",
		"db-last-committed=9 db-no-grastate=true": "[n2]", "db-last-committed=-1 db-no-grastate=true": "[]",
	} {
		s := Standstills(cluster(t, "heartbeat:galera", "wsrep_cluster_address=gcomm://n1,n2,n3", "db-last-committed=7", n2, "off"))
		if len(s) != 1 || fmt.Sprint(s[0].Unknown) != want {
			t.Errorf("%q: %+v, want unknown %s", n2, s, want)
		}
	}
}

func FuzzParseSavedState(f *testing.F) {
	f.Add(BootstrapState(Position{NoData, 42}))
	f.Add("WSREP: Recovered position: a:7,0-1-2\n")
	f.Fuzz(func(t *testing.T, text string) {
		at := ParseSavedState(text)
		if at.Usable() && ParseSavedState(BootstrapState(at)) != at {
			t.Errorf("%v does not survive a bootstrap", at)
		}
		if at := ParseRecoveryLog(text); at.Usable() && ParsePosition(at.String()) != at {
			t.Errorf("%v does not survive the attribute", at)
		}
	})
}

func TestParseState(t *testing.T) {
	answer := func(cluster, number, comment, readOnly string) string {
		return fmt.Sprintf("wsrep_local_state\t%s\nwsrep_local_state_comment\t%s\nwsrep_cluster_status\t%s\nwsrep_ready\tON\nread_only\t%s\n", number, comment, cluster, readOnly)
	}
	for text, want := range map[string]State{
		answer("Primary", "4", "Synced", "OFF"):          {Synced: true, Words: "Synced, Primary"},
		answer("Primary", "2", "Donor/Desynced", "ON"):   {Donor: true, ReadOnly: true, Words: "Donor/Desynced, Primary"},
		answer("non-Primary", "0", "Initialized", "OFF"): {Words: "Initialized, non-Primary"},
		"": {Words: "Galera is off, Disconnected"},
	} {
		if got := ParseState(text); got != want {
			t.Errorf("%q: %+v", text, got)
		}
	}
}
