package intent_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/colo"
	"mainstay/drbd"
	"mainstay/errand"
	"mainstay/intent"
)

const olderCIB = `<cib epoch="3"><configuration>
<crm_config><cluster_property_set id="o"><nvpair id="v" name="dc-version" value="old-release"/>
<nvpair id="c" name="cluster-name" value="former-name"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"><instance_attributes id="n1"><nvpair id="d" name="pgsql-data-status" value="LATEST"/></instance_attributes></node><node id="2" uname="removed"/></nodes>
<resources><primitive id="db" class="ocf" provider="x" type="y"><instance_attributes id="i"><nvpair id="m" name="master-port" value="old-port"/></instance_attributes></primitive></resources>
<constraints><rsc_location id="` + drbd.BanPrefix + `lifted" rsc="db" node="n1" score="-INFINITY"/></constraints>
</configuration><status/></cib>`

const currentCIB = `<cib epoch="9"><configuration>
<crm_config><cluster_property_set id="o"><nvpair id="v" name="dc-version" value="new-release"/><nvpair id="s" name="maintenance-mode" value="true"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"><instance_attributes id="n1"><nvpair id="d" name="pgsql-data-status" value="DISCONNECT"/><nvpair id="b" name="standby" value="on"/></instance_attributes></node><node id="3" uname="joined"/></nodes>
<resources><primitive id="db" class="ocf" provider="x" type="y"><instance_attributes id="i"><nvpair id="m" name="master-port" value="new-port"/></instance_attributes></primitive>
<primitive id="added" class="ocf" provider="x" type="y"/></resources>
<constraints><rsc_location id="` + drbd.BanPrefix + `outdated" rsc="db" node="n1" score="-INFINITY"/><rsc_location id="` + drbd.BanPrefix + `added" rsc="added" node="n1" score="-INFINITY"/></constraints>
</configuration><status><node_state id="1"/></status></cib>`

func TestRollback(t *testing.T) {
	check := func(root *cib.Elem, err error) *cib.Elem {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return root
	}
	old, now := check(cib.ParseString(olderCIB)), check(cib.ParseString(currentCIB))
	old = check(cib.Apply(old, errand.RestartOnEdits(old, "db", "n1", time.Unix(0, 0))))
	now = check(cib.Apply(now, errand.RestartEdits(intent.Resource(now, "db"), time.Unix(0, 0))))
	record, _ := colo.Write{New: colo.Record{Secondary: "n1"}}.Edit(now, "vm")
	now = check(cib.Apply(now, record.Edits))
	for _, x := range []struct {
		exact            bool
		has, lacks, kept string
	}{
		{false, "DISCONNECT outdated colo-vm errand-restart-db\"", "LATEST lifted cli-ban errand-restart-ban", "colo-vm " + drbd.BanPrefix + "lifted " + drbd.BanPrefix + "outdated pgsql-data-status"},
		{true, "LATEST lifted", "DISCONNECT outdated colo-vm", ""},
	} {
		after, kept, err := intent.Rollback(now, old, x.exact)
		text := check(after, err).String()
		for _, word := range strings.Fields(x.has + ` old-port new-release joined node_state epoch="9"`) {
			if !strings.Contains(text, word) {
				t.Errorf("exact=%t: %s is missing:\n%s", x.exact, word, text)
			}
		}
		for _, word := range strings.Fields(x.lacks + " former-name added removed standby maintenance-mode") {
			if strings.Contains(text, word) {
				t.Errorf("exact=%t: %s is present:\n%s", x.exact, word, text)
			}
		}
		if !slices.Equal(kept, strings.Fields(x.kept)) {
			t.Errorf("exact=%t: kept %q", x.exact, kept)
		}
	}
	if after, kept, err := intent.Rollback(now, now, false); err != nil || len(kept) > 0 || !after.Equal(now) {
		t.Errorf("a rollback to the current version changes something: %q, %v\n%s", kept, err, after)
	}
}

// Without these records, a database member with other transactions would join the cluster.
func TestRollbackKeepsDivergenceRecords(t *testing.T) {
	for _, name := range []string{"galera-db-passed", "galera-db-diverged", "galera-db-discard", "mysql-history-db"} {
		old, err := cib.ParseString(olderCIB)
		if err != nil {
			t.Fatal(err)
		}
		now, err := cib.ParseString(strings.Replace(currentCIB, `"standby"`, `"`+name+`"`, 1))
		if err != nil {
			t.Fatal(err)
		}
		if after, _, err := intent.Rollback(now, old, false); err != nil || !strings.Contains(after.String(), name) {
			t.Errorf("%s is lost (error: %v)", name, err)
		}
	}
}
