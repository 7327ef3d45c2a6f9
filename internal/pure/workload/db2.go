package workload

func db2() Workload {
	return Workload{
		Kind:           "db2",
		Agents:         []Agent{{Providers: from("heartbeat"), Type: "db2"}},
		Processes:      []string{"db2sysc"},
		NodeAttributes: []string{"db2hadr_*"},
	}
}
