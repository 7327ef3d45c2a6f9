package workload

// hana has agents whose demotion only sets an attribute. The database keeps running as a primary.
func hana() Workload {
	return Workload{
		Kind: "hana",
		Agents: []Agent{
			{Providers: from("suse", "heartbeat"), Type: "SAPHana", Demotion: DemotionNone},
			{Providers: from("suse", "heartbeat"), Type: "SAPHanaController", Demotion: DemotionNone},
		},
		Processes:      []string{"hdbnameserver", "hdbindexserver"},
		Properties:     []string{"hana_*"},
		NodeAttributes: []string{"hana_???_*", "lpa_???_*"},
	}
}
