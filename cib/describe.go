package cib

// Description tells users what a cluster option does.
type Description struct{ Name, Default, Text string }

// DescribeClusterOptions lists the cluster options under the names that crmsh and pcs
// know, each with its default. An option without a text is accepted and has no effect.
func DescribeClusterOptions() []Description {
	return []Description{
		{"batch-limit", "0", "actions that may run at the same time in the whole cluster; 0: no limit"},
		{"cluster-delay", "60s", "what is added to an action's timeout before the coordinator gives up waiting for its result. A node runs two operations for each processor at a time; the time in its queue does not count"},
		{"cluster-ipc-limit", "500", ""},
		{"cluster-name", "", "the cluster's name, for rules and agents"},
		{"cluster-recheck-interval", "15min", "how often to look for rules on dates that begin or end"},
		{"concurrent-fencing", "true", "fence several nodes at the same time"},
		{"dc-deadtime", "20s", "how long a cluster that starts waits for missing nodes before it plans"},
		{"election-timeout", "2min", ""},
		{"enable-acl", "false", "access lists bind users other than root and hacluster"},
		{"enable-startup-probes", "true", "look for running resources on a node that joins"},
		{"fence-reaction", "stop", ""},
		{"have-watchdog", "false", "set by the cluster: every node has a watchdog"},
		{"join-finalization-timeout", "30min", ""},
		{"join-integration-timeout", "3min", ""},
		{"load-threshold", "80%", ""},
		{"maintenance-mode", "false", "start, stop and monitor nothing"},
		{"migration-limit", "-1", "live migrations that may run at the same time on a node; -1: no limit"},
		{"no-quorum-policy", "stop", "what a partition without quorum does with its resources: stop, freeze (keep them, start none), demote, ignore (go on), fence (cut its own nodes off)"},
		{"node-action-limit", "0", ""},
		{"node-health-base", "0", "with node-health-strategy=progressive: score that every node begins with"},
		{"node-health-green", "0", "score of a #health attribute that says green"},
		{"node-health-red", "-INFINITY", "score of a #health attribute that says red"},
		{"node-health-strategy", "none", "how attributes that begin with #health move resources: none, migrate-on-red, only-green, progressive, custom"},
		{"node-health-yellow", "0", "score of a #health attribute that says yellow"},
		{"node-pending-timeout", "0", "fence a node that joined the membership but not the cluster for this long; 0: never"},
		{"pe-error-series-max", "-1", ""},
		{"pe-input-series-max", "4000", ""},
		{"pe-warn-series-max", "5000", ""},
		{"placement-strategy", "default", "whether and how utilization counts: default (not at all), utilization, minimal, balanced"},
		{"priority-fencing-delay", "0", "delay before fencing the node whose resources have the higher priority, so that it survives a split of two nodes"},
		{"remove-after-stop", "false", ""},
		{"shutdown-escalation", "20min", ""},
		{"shutdown-lock", "false", "resources of a node that was shut down in order wait for its return"},
		{"shutdown-lock-limit", "0", "how long they wait; 0: for ever"},
		{"start-failure-is-fatal", "true", "after one failed start, try another node; false: try until migration-threshold"},
		{"startup-fencing", "true", "fence nodes that were never seen since the cluster started"},
		{"stonith-action", "reboot", "how to cut a node off: reboot or off"},
		{"stonith-enabled", "true", "fence lost nodes, and those on which a stop failed, before their resources start elsewhere"},
		{"stonith-max-attempts", "10", ""},
		{"stonith-timeout", "60s", "how long a fencing may take"},
		{"stonith-watchdog-timeout", "0", "count a lost node as off after this time, because its watchdog has reset it; 0: do not rely on watchdogs"},
		{"stop-all-resources", "false", "stop everything"},
		{"stop-orphan-actions", "true", "cancel monitors that were removed from the configuration"},
		{"stop-orphan-resources", "true", "stop resources that were removed from the configuration"},
		{"symmetric-cluster", "true", "resources may run everywhere unless a constraint says no; false: only where one says yes"},
		{"transition-delay", "0s", ""},
	}
}
