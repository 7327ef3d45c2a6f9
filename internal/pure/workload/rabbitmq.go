package workload

import (
	"cmp"
	"fmt"
	"strings"
)

// RabbitMQ is a cluster of brokers.
const RabbitMQ Kind = "rabbitmq"

// rabbitMQ needs a majority for quorum queues and pause_minority, which are not meant for a pair.
func rabbitMQ() Workload {
	login := func(params Params) Server { return Server{Port: cmp.Or(params["node_port"], params["port"], "5672")} }
	return Workload{
		Kind: RabbitMQ,
		Agents: []Agent{
			{Providers: from("rabbitmq"), Type: "rabbitmq-server", Timing: millis(5000, 3000, 300, 0), login: login,
				watch: watchRabbitMQ},
			{Providers: from("heartbeat"), Type: "rabbitmq-cluster", Timing: millis(8000, 4000, 500, 0), Peers: true,
				check: checkRabbitMQ, login: login, watch: watchRabbitMQ},
			{Providers: from("heartbeat", "rabbitmq"), Type: "rabbitmq-server-ha", Timing: millis(8000, 4000, 500, 2000),
				check: checkRabbitMQ, login: login},
			{Providers: from("systemd"), Type: "rabbitmq-server", Timing: millis(5000, 3000, 300, 0), Peers: true,
				check: checkRabbitMQ, login: login},
		},
		MajorityFrom:   3,
		Processes:      []string{"beam.smp"},
		NodeAttributes: []string{"rmq-node-attr-last-known-*"},
		Queries:        []string{rabbitStatus},
		Costly:         true, // its client starts an Erlang VM
		units:          unitsUnlessMoved("mnesia_base", []string{"/var/lib/rabbitmq/mnesia"}, "rabbitmq-server.service"),
		interpret:      interpretRabbitMQ,
		client: clientTest{
			request:   "AMQP\x00\x00\x09\x01", // the reply is the method Connection.Start
			interpret: expect("\x00\x0a\x00\x0a", ClientResult{Answered, "an AMQP greeting (publishing is not tested)"}),
		},
	}
}

// rabbitStatus allows for versions: list_running is new in 3.12, and 4.0 has no mirrored queues.
//
// It counts the local quorum queues and streams by their margin: the working replicas beyond a majority.
// A queue must be short twice, because its replicas are created and deleted one after another.
// A replica that stays in the state await_condition rejects its leader's log. It confirms nothing, and
// the consumers on its broker receive nothing.
const rabbitStatus = `Running = try rabbit_nodes:list_running()
  catch error:undef -> rabbit_mnesia:cluster_nodes(running) end,
Pids = fun(Get, Q) -> case catch amqqueue:Get(Q) of L when is_list(L) -> L; _ -> [] end end,
Stale = [P || Q <- rabbit_amqqueue:list(),
  P <- Pids(get_slave_pids, Q) -- Pids(get_sync_slave_pids, Q), node(P) =:= node()],
Short = fun() ->
  {Replies, _} = rpc:multicall(Running, rabbit_quorum_queue, all_replica_states, [], 5000),
  States = maps:from_list([R || {_, #{}} = R <- Replies]),
  Votes = fun(Q, N) -> case {amqqueue:get_type(Q), maps:find(N, States)} of
    {_, error} -> false;
    {rabbit_quorum_queue, {ok, S}} -> lists:member(maps:get(element(1, amqqueue:get_pid(Q)), S, absent),
      [leader, follower, candidate, pre_vote]);
    _ -> true end end,
  [{amqqueue:get_name(Q), Margin} || Q <- rabbit_amqqueue:list(),
    #{nodes := Members} <- [catch amqqueue:get_type_state(Q)], lists:member(node(), Members),
    Margin <- [length([N || N <- Members, Votes(Q, N)]) - length(Members) div 2 - 1],
    Margin < 0 orelse Margin =:= 0 andalso length(Members) > 2 andalso Votes(Q, node())] end,
Twice = fun(F) -> case F() of [] -> []; First -> timer:sleep(1000), First -- (First -- F()) end end,
Lasting = Twice(Short),
Stuck = Twice(fun() -> case catch rabbit_quorum_queue:all_replica_states() of
  {_, #{} = Local} -> [Id || {Id, await_condition} <- maps:to_list(Local)]; _ -> [] end end),
io:format("stuck:~ts~n", [lists:join(", ", [element(4, amqqueue:get_name(Q)) || Q <- rabbit_amqqueue:list(),
  {Id, _} <- [amqqueue:get_pid(Q)], lists:member(Id, Stuck)])]),
[io:format("~s_alarm:1~n", [What]) || {{resource_limit, What, N}, _} <- rabbit_alarm:get_alarms(), N =:= node()],
io:format("critical:~b~nminority:~b~n",
  [length([Q || {Q, 0} <- Lasting]), length([Q || {Q, Margin} <- Lasting, Margin < 0])]),
io:format("running:~b~npartitions:~b~nunsynchronized:~b~n",
  [length(Running), length(rabbit_node_monitor:partitions()), length(Stale)]).`

func checkRabbitMQ(x Instance) (Check, bool) {
	if isTrue(x.Params["use_fqdn"]) || x.Params["fqdn_prefix"] != "" { // rabbitmqctl would not find the broker
		return Check{}, false
	}
	server := Server{Client: cmp.Or(x.Params["ctl"], "/usr/sbin/rabbitmqctl")}
	return Check{Kind: RabbitMQ, Server: server, Serving: x.Active}, true
}

func interpretRabbitMQ(f fields, peers Peers) Status {
	s := newStatus(f.rabbitMQ(peers.Serving))
	if n := f.number("critical"); n > 0 {
		s.Indispensable = fmt.Sprintf("%d of its queues would lose their majority", n)
	}
	var causes []string
	for _, what := range []string{"memory", "disk"} {
		if f.number(what+"_alarm") > 0 {
			causes = append(causes, "a "+what+" alarm blocks the publishers on all brokers")
		}
	}
	if n := f.number("minority"); n > 0 {
		causes = append(causes, fmt.Sprintf("there is no majority for %d of its queues", n))
	}
	s.Blocked = strings.Join(causes, "; ")
	return s
}

func (f fields) rabbitMQ(serving int) (State, string) {
	switch running, stale := f.number("running"), f.number("unsynchronized"); {
	case running < 0 || stale < 0:
		return Unknown, ""
	case f.number("partitions") > 0:
		return Broken, "RabbitMQ reports a network partition"
	case running < int64(serving):
		return Broken, fmt.Sprintf("its RabbitMQ cluster has only %d of the %d running brokers", running, serving)
	case f["stuck"] != "": // not Broken, because a broker that has just started can pass through this state
		return Behind, "its replicas of these queues do not follow their leaders: " + f["stuck"]
	case stale > 0:
		return Behind, fmt.Sprintf("%d of its queue mirrors are not synchronized", stale)
	}
	return Current, ""
}
