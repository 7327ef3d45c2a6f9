package workload

// DRBD has no query, because the nodes publish its state in the CIB.
const DRBD Kind = "drbd"

func drbd() Workload {
	return Workload{
		Kind: DRBD,
		Agents: []Agent{
			{Providers: from("linbit"), Type: "drbd", Timing: millis(1000, 1000, 100, 1000), Demotion: DemotionReal},
		},
		Constraints: []string{"drbd-fence-by-handler-*"},
	}
}
