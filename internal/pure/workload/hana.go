package workload

import (
	"cmp"
	"strings"
)

// hana has agents whose demotion only sets an attribute. The database keeps running as a primary.
func hana() Workload {
	return Workload{
		Kind: "hana",
		Agents: []Agent{
			{Providers: from("suse", "heartbeat"), Type: "SAPHana", Demotion: DemotionNone, check: checkHANA},
			{Providers: from("suse", "heartbeat"), Type: "SAPHanaController", Demotion: DemotionNone, check: checkHANA},
		},
		RejoinParam:    "AUTOMATED_REGISTER",
		Processes:      []string{"hdbnameserver", "hdbindexserver"},
		Properties:     []string{"hana_*"},
		NodeAttributes: []string{"hana_???_*", "lpa_???_*"},
	}
}

// checkHANA reads the records by which the agents allow a takeover. That of HANA's hook comes first. Until
// the hook has reported, the primary's poll counts, which SAPHana keeps by node and SAPHanaController by site.
func checkHANA(x Instance) (Check, bool) {
	prefix := "hana_" + strings.ToLower(x.Params["SID"]) + "_"
	site, cloneState := x.Attributes[prefix+"site"], x.Attributes[prefix+"clone_state"]
	state := x.Properties[prefix+"site_srHook_"+site]
	if state == "" || state == "SWAIT" {
		state = cmp.Or(x.Attributes[prefix+"sync_state"], x.Properties[prefix+"site_srPoll_"+site], state)
	}
	c := Check{FromPrimary: true}
	switch {
	case strings.HasPrefix(cloneState, "WAITING"): // the start has succeeded nevertheless
		c.State, c.Detail = Broken, "its agent has not started HANA ("+cloneState+")"
	case site == "":
		return Check{}, false
	case site == x.PrimaryAttributes[prefix+"site"] || state == "SOK": // a site may have several nodes
	case state == "":
		c.State, c.Detail = Unknown, "its agents have recorded no replication state for site "+site
	case state == "PRIM":
		c.State, c.Detail = Broken, "site "+site+" is not registered as a secondary"
	default:
		c.State, c.Detail = Behind, "system replication to site "+site+" is not in sync ("+state+")"
	}
	return c, true
}
