package workload

// availabilityGroup is SQL Server's. A demotion takes the replica offline, or waits until its write lease
// has expired. A promotion needs the sequence numbers of a majority, which only running instances publish,
// as private attributes. The server's unit is not listed, because the agent needs systemd to start it.
func availabilityGroup() Workload {
	return Workload{
		Kind:         "sqlserver",
		Agents:       []Agent{{Providers: from("mssql"), Type: "ag", Demotion: DemotionReal, Records: RecordsNever}},
		Processes:    []string{"sqlservr"},
		LeaseParam:   "primary_write_lease_duration",
		MajorityFrom: 3,
	}
}
