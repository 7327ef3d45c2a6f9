package workload

// Nginx has no replicas. It is listed so that its process is watched.
const Nginx Kind = "nginx"

func nginx() Workload {
	return Workload{Kind: Nginx, Processes: []string{"nginx"}, Agents: []Agent{
		{Providers: from("heartbeat"), Type: "nginx", Records: RecordsNever, watch: watchNginx},
	}}
}
