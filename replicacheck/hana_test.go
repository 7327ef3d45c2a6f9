package replicacheck_test

import (
	"testing"

	"mainstay/ops"
	"mainstay/replicacheck"
)

func TestHANAReplicaFollowsItsAgentsRecords(t *testing.T) {
	const site, hook, poll = "hana_ha1_site=B ", "hana_ha1_site_srHook_B=", " hana_ha1_site_srPoll_B="
	for _, c := range []struct {
		attributes, properties string
		want                   ops.ReplicaState
	}{
		{site + "hana_ha1_sync_state=SOK", "", ops.ReplicaCurrent},
		{site + "hana_ha1_sync_state=SOK", hook + "SFAIL", ops.ReplicaBehind},
		{site + "hana_ha1_sync_state=SFAIL", hook + "SOK", ops.ReplicaCurrent},
		{site, hook + "SWAIT" + poll + "SOK", ops.ReplicaCurrent},
		{site, hook + "SWAIT" + poll + "SFAIL", ops.ReplicaBehind},
		{site, hook + "SWAIT", ops.ReplicaBehind},
		{site, hook + "PRIM", ops.ReplicaBroken},
		{site + "hana_ha1_clone_state=WAITING4LPA", hook + "SOK", ops.ReplicaBroken},
		{"hana_ha1_site=A", "", ops.ReplicaCurrent}, // a worker of the primary site
		{site, "", ops.ReplicaUnknown},
	} {
		for _, agent := range []string{"ocf:suse:SAPHana", "ocf:heartbeat:SAPHanaController"} {
			root := started(t, "hana_ha1_site=A", c.attributes, "primitive db "+agent+" params SID=HA1\n"+
				"clone all db meta promotable=true\nproperty SAPHanaSR: hana_ha1_site_srHook_A=PRIM "+c.properties)
			for node, want := range map[string]ops.ReplicaState{"n1": ops.ReplicaCurrent, "n2": c.want} {
				if got := replicacheck.Probes(root, node, now); len(got) != 1 || got[0].State != want {
					t.Errorf("%s, %s, %s on %s: got %+v, want %s", agent, c.attributes, c.properties, node, got, want)
				}
			}
		}
	}
}
