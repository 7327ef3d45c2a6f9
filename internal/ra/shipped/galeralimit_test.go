package shipped

import (
	"strings"
	"testing"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/ra/nova/novatest"
	"mainstay/shell/crm"
)

func TestGaleraLimit(t *testing.T) {
	root, err := cib.ParseString(`<cib validate-with="pacemaker-4.0" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources><clone id="db-clone"><primitive id="db" class="ocf" provider="heartbeat" type="galera">
<instance_attributes id="p"><nvpair id="a" name="wsrep_cluster_address" value="gcomm://n1,n2"/></instance_attributes></primitive></clone></resources><constraints/></configuration>
<status><node_state id="1" uname="n1" in_ccm="true"><transient_attributes id="1"><instance_attributes id="s"><nvpair id="l" name="db-last-committed" value="7"/>
</instance_attributes></transient_attributes></node_state></status></cib>`)
	if err != nil {
		t.Fatal(err)
	}
	const limit, longAgo = "../mainstay/galera-limit", "db=2020-01-01T00:00:00Z"
	cluster, o := fake.New(root, "n1"), newOffice(t, novatest.New(0))
	o.env["MAINSTAY_SOCKET"] = fake.Serve(t, cluster)
	look := func(when string, gaveUp bool) {
		t.Helper()
		o.want(limit, "monitor", agent.OK)
		if strings.Contains(crm.Format(cluster.CIB()), "cli-ban-db-clone-on-n2") != gaveUp || strings.HasPrefix(o.board.said, "db=") == gaveUp {
			t.Errorf("%s it says %q:\n%s", when, o.board.said, crm.Format(cluster.CIB()))
		}
	}
	o.want(limit, "start", agent.OK)
	look("at first", false)
	o.board.said, o.board.unclean = longAgo, []string{"n2"}
	look("while n2 may serve", false)
	o.board.unclean = nil
	look("when the time is over", true)
	o.env["OCF_RESKEY_master_timeout"] = "5m"
	o.want(limit, "validate-all", agent.NotConfigured)
}
