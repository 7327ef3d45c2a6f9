package workload

func colo() Workload {
	return Workload{
		Kind:       "colo",
		Agents:     []Agent{{Providers: from("mainstay"), Type: "colo", Demotion: DemotionReal}},
		Properties: []string{"colo-*", "failover-*"},
	}
}
