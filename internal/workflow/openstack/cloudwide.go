package openstack

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mainstay/blueprint"
	"mainstay/internal/api/failure"
)

// switchesQueues reports whether the description changes the type of a running cloud's reply and
// fanout queues. That cannot be done one node at a time: a fanout exchange is either durable or not,
// and a service of the other kind fails to declare it.
func (s *site) switchesQueues() bool {
	return s.root != nil && s.runs(blueprint.BrokerResource) && cmp.Or(s.previous.ReplyQueues, blueprint.ClassicQueues) != s.settings.ReplyQueues
}

func (s *site) listRunningBrokerClients() []string {
	return slices.DeleteFunc(s.cloud.BrokerClients(), func(id string) bool { return !s.runs(id) })
}

// checkQueueSwitch rejects a switch that would leave a controller with the old type.
func (s *site) checkQueueSwitch(nodes int) error {
	if s.switchesQueues() && nodes < len(s.cloud.Nodes) {
		return failure.Newf(failure.Unsafe, "reply_queues must change on all controllers at once; nothing was changed").
			WithRemedy("run \"mainstay openstack apply --all\" while all controllers are online")
	}
	return nil
}

// prepareQueueSwitch stops the broker's clients and deletes their reply and fanout queues. It returns
// the step that starts the controllers' clients again; compute nodes follow with their new settings.
func (dep *Deployer) prepareQueueSwitch(ctx context.Context, s *site) ([]blueprint.Step, error) {
	if !s.switchesQueues() {
		return nil, nil
	}
	ids := s.listRunningBrokerClients()
	dep.Infof("stop the services that use RabbitMQ, to change the type of their queues; instances keep running")
	var computes []string
	for _, n := range s.cloud.Computes {
		computes = append(computes, n.Name)
	}
	err := dep.setDigest(ctx, s, "", computes...)
	if err == nil && len(ids) > 0 {
		err = dep.stopResources(ctx, s, ids)
	}
	if err == nil {
		err = runBrokerTool(ctx, nil, "rabbitmqctl", "eval", deleteTransientQueues)
	}
	if err != nil {
		return nil, failure.From(err).WithOutcome("services may be stopped; repeat this command, and then run \"mainstay openstack setup\"")
	}
	return []blueprint.Step{{Title: strings.Join(ids, ", "), Start: ids, OnComputes: slices.Contains(ids, blueprint.ComputeResource)}}, nil
}

// deleteTransientQueues deletes the queues and exchanges that oslo.messaging names reply_ID,
// TOPIC_fanout_ID and TOPIC_fanout. rabbitmqctl has no command that deletes an exchange.
const deleteTransientQueues = `Matches = fun({resource, _, _, Name}, Pattern) -> re:run(Name, Pattern) =/= nomatch end,
[ok = rabbit_exchange:ensure_deleted(X, false, <<"mainstay">>) || X <- rabbit_exchange:list_names(), element(2, X) == <<"/">>, Matches(X, "_fanout$")],
[{ok, _} = rabbit_amqqueue:delete(Q, false, false, <<"mainstay">>) || Q <- rabbit_amqqueue:list(<<"/">>), Matches(amqqueue:get_name(Q), "(^reply|_fanout)_[0-9a-f]{32}$")],
ok.`
