package workload

import (
	"cmp"
)

// Redis has one primary and asynchronous replicas.
const Redis Kind = "redis"

func redis() Workload {
	return Workload{
		Kind:       Redis,
		HasPrimary: true,
		Agents: []Agent{{Providers: from("heartbeat"), Type: "redis", Timing: millis(1000, 1000, 50, 1000),
			Demotion: DemotionReal, ProbeClaimsRole: true, check: checkRedis, login: redisServer, watch: watchRedis}},
		Processes:  []string{"redis-server"},
		Properties: []string{"*_REPL_INFO"},
		Rankings:   []string{"*_REPL_INFO"},
		Queries:    []string{"INFO"},
		units:      unitsUnlessMoved("config", redisServer(nil).Files, "redis-server.service", "redis.service"),
		interpret:  interpretRedis,
		client: clientTest{
			// The last word is empty. The server checks this like any write, but creates or changes no key.
			request:   "SETRANGE mainstay:probe 0 ",
			refusals:  []string{"NOAUTH", "WRONGPASS", "NOPERM", "invalid password", "unknown command"},
			interpret: func(string) ClientResult { return ClientResult{Writable, "an empty Redis write"} },
		},
	}
}

func redisServer(params Params) Server {
	s := Server{Files: []string{"/etc/redis.conf", "/etc/redis/redis.conf"}, Port: cmp.Or(params["port"], "6379"),
		Socket: cmp.Or(params["rundir"], "/var/run/redis") + "/" + cmp.Or(params["socket_name"], "redis.sock")}
	if params["config"] != "" {
		s.Files = []string{params["config"]}
	}
	return s
}

func checkRedis(x Instance) (Check, bool) {
	return Check{Kind: Redis, Server: redisServer(x.Params)}, true
}

func interpretRedis(f fields, _ Peers) Status {
	s := newStatus(f.redis())
	if f["min_slaves_good_slaves"] != "" { // INFO shows that min-replicas-to-write is set, but not its value
		s.Needed = 1
	}
	return s
}

func (f fields) redis() (State, string) {
	switch {
	case f["role"] == "master":
		return Broken, notAReplica
	case f.number("maxmemory") > 0 && f.number("used_memory_dataset") > f.number("maxmemory"):
		// Only a primary enforces the limit.
		return Behind, "its data exceeds maxmemory, so after a promotion it would evict keys or refuse writes"
	case f["master_link_status"] == "up":
		return Current, ""
	case f["master_sync_in_progress"] == "1":
		return Behind, "it is receiving a full copy of the data"
	case f["master_link_status"] == "down":
		return Broken, "its link to the primary " + f["master_host"] + " is down"
	}
	return Unknown, ""
}
