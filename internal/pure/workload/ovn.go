package workload

// ovn is a Raft cluster, in which a stopped server keeps its vote.
func ovn() Workload {
	return Workload{
		Kind:         "ovn",
		Agents:       []Agent{{Providers: from("mainstay"), Type: "ovn-database"}},
		Processes:    []string{"ovsdb-server"},
		MajorityFrom: 2,
		units:        func(params Params) []string { return []string{"ovn-ovsdb-server-" + params["database"] + ".service"} },
	}
}
