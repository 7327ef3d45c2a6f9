package workload

// These agents have roles, but no stored data.

func conntrackd() Workload {
	return Workload{Kind: "conntrackd", Processes: []string{"conntrackd"}, Agents: []Agent{
		{Providers: from("heartbeat"), Type: "conntrackd", Demotion: DemotionReal, Records: RecordsNever},
	}}
}

func stateful() Workload {
	return Workload{Kind: "stateful", Agents: []Agent{{Providers: from("heartbeat", "pacemaker"), Type: "Stateful",
		Timing: millis(50, 50, 20, 50), Demotion: DemotionReal, Records: RecordsNever}}}
}

// sapInstance, if it is promotable, stops the enqueue server in a demotion, and starts the replicator.
func sapInstance() Workload {
	return Workload{Kind: "sapinstance", Agents: []Agent{
		{Providers: from("heartbeat"), Type: "SAPInstance", Demotion: DemotionReal, Records: RecordsNever},
	}}
}
