package backup

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/errand"
	"mainstay/intent"
	"mainstay/internal/pure/ownership"
	"mainstay/sched"
)

// replicatedCIB has the clone c of db on two online nodes. record is an attribute of n1.
func replicatedCIB(t *testing.T, agent, record, constraint string) *cib.Elem {
	provider, kind, _ := strings.Cut(agent, ":")
	const online = `in_ccm="true" crmd="online" join="member" expected="member"`
	return must(cib.Parse(fmt.Appendf(nil, `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="5" num_updates="0"
		have-quorum="1"><configuration><crm_config><cluster_property_set id="o">
		<nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
		<nodes><node id="1" uname="n1"><instance_attributes id="a"><nvpair id="r" name="%s" value="1001"/>
		</instance_attributes></node><node id="2" uname="n2"/></nodes>
		<resources><clone id="c"><meta_attributes id="m"><nvpair id="p" name="promotable" value="%t"/></meta_attributes>
		<primitive id="db" class="ocf" provider="%s" type="%s"/></clone></resources><constraints>%s</constraints>
		</configuration><status><node_state id="1" uname="n1" %s/><node_state id="2" uname="n2" %[6]s/></status></cib>`,
		record, agent != "mainstay:galera", provider, kind, constraint, online)))(t)
}

func listNodesOf(root *cib.Elem, task string) (nodes string) {
	for _, a := range sched.Schedule(sched.Input{CIB: root, Now: created}).Graph.Work() {
		if a.Task == task {
			nodes += a.Node
		}
	}
	return nodes
}

func TestDecisions(t *testing.T) {
	const drbdBan = `<rsc_location id="drbd-fence-by-handler-r0-c" rsc="c"><rule id="x" role="Promoted" score="-INFINITY">
		<expression id="y" attribute="#uname" operation="ne" value="n1"/></rule></rsc_location>`
	const fullBan = `<rsc_location id="cli-ban-c-on-n1" rsc="c" role="Started" node="n1" score="-INFINITY"/>`
	for _, c := range []struct {
		agent, record, constraint string
		promoted                  string // before any agent has set a score
		startsOnOther             bool
	}{
		{"heartbeat:pgsqlms", "master-db", "", "n2", true},
		{"heartbeat:pgsqlms", "rack", fullBan, "n2", false},
		{"heartbeat:pgsql", "db-data-status", "", "", true},
		{"pacemaker:Stateful", "master-db", "", "n2", true},
		{"linbit:drbd", "rack", drbdBan, "", true},
		{"linbit:drbd", "rack", "", "", true},
		{"mainstay:galera", "galera-db-discard", "", "", false},
	} {
		root := replicatedCIB(t, c.agent, c.record, c.constraint)
		unchanged := Decisions{"c": {Unchanged: true}}
		if !must(unchanged.Apply(root))(t).Equal(root) {
			t.Errorf("%v: the records were not kept", c)
		}
		held := must(Decisions{}.Apply(root))(t)
		loaded, _ := ownership.Import(held, root, ownership.ScopeExact)
		for _, x := range []*cib.Elem{held, loaded, must(unchanged.Apply(held))(t)} {
			if listNodesOf(x, "start") != "" || cib.VersionOf(x) != cib.VersionOf(root) {
				t.Errorf("%v: not held under the archived version:\n%s", c, x)
			}
		}
		for _, from := range []*cib.Elem{root, held} {
			x := must(Decisions{"c": {Newest: "n2"}}.Apply(from))(t)
			starts := listNodesOf(x, "start")
			if listNodesOf(x, "promote") != c.promoted || findLocation(x, "mainstay-unsynced-c-on-n1") == nil ||
				!strings.Contains(starts, "n2") || strings.Contains(starts, "n1") != c.startsOnOther {
				t.Errorf("%v: starts on %s with:\n%s", c, starts, x)
			}
			for _, record := range ListAgentRecords(x) {
				if record.Holder != "n2" {
					t.Errorf("%v: %s is left", c, record.Key)
				}
			}
		}
	}
}

func TestRestoreDropsClusterRecords(t *testing.T) {
	const procedureBan = `<rsc_location id="errand-procedure-ban" rsc="c" node="n1" score="-INFINITY"/>`
	root, until := replicatedCIB(t, "pacemaker:Stateful", "fence-loop-db", procedureBan), created.Add(time.Hour)
	root = must(cib.Apply(root, errand.RestartEdits(intent.Resource(root, "c"), until)))(t)
	root = must(cib.Apply(root, errand.RestartOnEdits(root, "c", "n2", until)))(t)
	text := must(Decisions{}.Apply(root))(t).String()
	for _, left := range []string{"errand-", "rsc_location", "fence-loop"} {
		if strings.Contains(text, left) {
			t.Errorf("%s is in:\n%s", left, text)
		}
	}
}
