package doctor_test

import "regexp"

func suspendedMonitorCases() []findingCase {
	const db = power + `primitive db ocf:x:y op monitor interval=10s role=Promoted op monitor interval=11s
clone dbs db meta promotable=true
location lead dbs role=Promoted 100: n1
location next dbs role=Promoted 10: n2
`
	cancelMonitor := func(c *cluster) {
		text := string(c.state.CIB.AppendXML(nil, false))
		c.rewrite(regexp.MustCompile(`<lrm_rsc_op [^>]*"db_monitor_11000"[^>]*on_node="n2"[^>]*>`).FindString(text), "")
	}
	losePrimary := func(c *cluster) {
		status := c.state.CIB.Child("status")
		lost := status.ChildID("node_state", "1").With("in_ccm", "false").With("crmd", "offline")
		c.state.CIB = c.state.CIB.Put(status.Put(lost))
	}
	return []findingCase{
		{"a promotion that waits for nothing", db, cancelMonitor, "", "ok"},
		{"monitored replicas of a lost primary", db, losePrimary, "fencing-pending:n1", "ok"},
		{"a promotion that waits for fencing", db, func(c *cluster) { cancelMonitor(c); losePrimary(c) },
			"fencing-pending:n1 monitor-suspended:db:n2", "ok"},
	}
}
