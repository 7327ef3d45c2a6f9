package openstack

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strings"

	"mainstay/blueprint"
	"mainstay/intent"
	"mainstay/internal/api/failure"
	"mainstay/internal/text/bounded"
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

// findCloudWideChange names a changed key whose old value no running host may keep, or returns "".
// A host that kept its local disks would rebuild an evacuated instance from its image.
func (dep *Deployer) findCloudWideChange(s *site) string {
	switch {
	case s.convertsToTLS():
		return "internal_tls"
	case s.switchesQueues() || dep.openPending(s, stoppedResources).exists():
		return "reply_queues"
	case s.movesDisks && s.root != nil && s.runs(blueprint.ComputeResource):
		return "instance_disks"
	}
	return ""
}

// checkCloudWideChange rejects such a change unless it reaches all hosts.
func (dep *Deployer) checkCloudWideChange(s *site, controllers int, o Options) error {
	switch key := dep.findCloudWideChange(s); {
	case key == "":
	case controllers < len(s.cloud.Nodes):
		return failure.Newf(failure.Unsafe, "%s must change on all controllers at once; nothing was changed", key).
			WithRemedy("run \"mainstay openstack apply --all\" while all controllers are online")
	case len(s.omittedHosts) > 0 && !o.Prune:
		return failure.Newf(failure.Unsafe, "%s must change on all compute hosts, but the description omits %s; nothing was changed", key, strings.Join(s.omittedHosts, ", ")).
			WithRemedy("list them again, or remove them with --prune")
	}
	return dep.checkConversion(s)
}

// checkImage rejects such a change in an image, which no cluster coordinates with the other nodes.
func (s *site) checkImage(o Options) error {
	if s.below == "" || o.Force {
		return nil
	}
	if !s.deployed {
		return s.rejectComputeImage()
	}
	key := "reply_queues"
	if _, err := os.Stat(s.path(blueprint.UnitOverrides + "openstack-chassis.service")); err == nil && !s.cloud.OVN {
		key = "network"
	} else if slices.ContainsFunc(s.files, func(f cloudFile) bool { return s.cloud.ReplacesAgents(f.Path, f.have) }) {
		key = "network"
	} else if cmp.Or(s.previous.ReplyQueues, blueprint.ClassicQueues) == s.settings.ReplyQueues {
		return nil
	}
	return failure.Newf(failure.Unsafe, "the image is configured with another value of %s, on which all nodes must agree; nothing was changed", key).
		WithRemedy("restore the previous value, or use --force if the cloud has the new one or has never run")
}

// rejectComputeImage keeps a controller's keys out of the image of a compute node.
func (s *site) rejectComputeImage() error {
	text, _ := bounded.ReadFile(s.path("/etc/nova/nova.conf")) // an image without it is no compute node
	address, _ := blueprint.ReadOption(string(text), "DEFAULT", "my_ip")
	for _, n := range s.cloud.Computes {
		if n.Address.String() == address {
			return failure.Newf(failure.Unsafe, "%s is the image of the compute node %s; nothing was changed", s.below, n.Name).
				WithRemedy("pass the image of %s to --root", s.node.Name)
		}
	}
	return nil
}

// prepareCloudWideChange stops the services of each compute node until it has its new settings. For
// new reply queues, it also stops the controllers' clients of the broker, deletes their queues, and
// returns the step that starts the clients again.
func (dep *Deployer) prepareCloudWideChange(ctx context.Context, s *site) ([]blueprint.Step, error) {
	key := dep.findCloudWideChange(s)
	if key == "" {
		return nil, nil
	}
	dep.Infof("stop the services that depend on %s; instances keep running", key)
	var computes []string
	for _, n := range s.cloud.Computes {
		computes = append(computes, n.Name)
	}
	if err := dep.setDigest(ctx, s, "", computes...); err != nil || key != "reply_queues" {
		return nil, err
	}
	ids, err := dep.openPending(s, stoppedResources).add(s.listRunningBrokerClients())
	ids = slices.DeleteFunc(ids, func(id string) bool { return intent.Resource(s.root, id) == nil }) // pruned meanwhile
	if err == nil && len(ids) > 0 {
		err = dep.stopResources(ctx, s, ids)
	}
	if err == nil {
		err = runBrokerTool(ctx, nil, "rabbitmqctl", "eval", deleteTransientQueues)
	}
	return []blueprint.Step{{Title: strings.Join(ids, ", "), Start: ids, OnComputes: slices.Contains(ids, blueprint.ComputeResource)}}, err
}

// deleteTransientQueues deletes the queues and exchanges that oslo.messaging names reply_ID,
// TOPIC_fanout_ID and TOPIC_fanout. rabbitmqctl has no command that deletes an exchange.
const deleteTransientQueues = `Matches = fun({resource, _, _, Name}, Pattern) -> re:run(Name, Pattern) =/= nomatch end,
[ok = rabbit_exchange:ensure_deleted(X, false, <<"mainstay">>) || X <- rabbit_exchange:list_names(), element(2, X) == <<"/">>, Matches(X, "_fanout$")],
[{ok, _} = rabbit_amqqueue:delete(Q, false, false, <<"mainstay">>) || Q <- rabbit_amqqueue:list(<<"/">>), Matches(amqqueue:get_name(Q), "(^reply|_fanout)_[0-9a-f]{32}$")],
ok.`
