package blueprint

import (
	"cmp"
	"slices"

	"mainstay/conf"
)

// QueueType is the type of the reply and fanout queues, which the services create for themselves.
type QueueType string

// The values of the description's key "reply_queues".
const (
	ClassicQueues QueueType = "classic" // on one broker, and lost with it
	QuorumQueues  QueueType = "quorum"
)

const rabbitSection = "oslo_messaging_rabbit"

func (r *reader) readReplyQueues(p conf.Pair) {
	if i := r.choice(p, string(ClassicQueues), string(QuorumQueues)); i >= 0 {
		r.cloud.ReplyQueues = []QueueType{ClassicQueues, QuorumQueues}[i]
	}
}

// supportsQuorumReplies reports whether the other queues are quorum queues, and oslo.messaging can
// use that type for all.
func (c *Cloud) supportsQuorumReplies() bool {
	return c.release() >= Caracal && slices.Contains(c.topology().queueSettings(), setting{section: rabbitSection, key: "rabbit_quorum_queue", value: "true"})
}

// ChooseReplyQueues completes the description and returns the type in effect. A deployed cloud keeps
// its current type, "" for classic, because a change interrupts it.
func (c *Cloud) ChooseReplyQueues(deployed bool, current QueueType) QueueType {
	if !deployed && c.supportsQuorumReplies() {
		current = QuorumQueues
	}
	c.ReplyQueues = cmp.Or(c.ReplyQueues, current, ClassicQueues)
	return c.ReplyQueues
}

func (c *Cloud) reviewReplyQueues() []conf.Problem {
	switch supported := c.supportsQuorumReplies(); {
	case c.ReplyQueues == QuorumQueues && !supported:
		return []conf.Problem{c.problemAt(conf.Error, "reply_queues", "use \"reply_queues: classic\"",
			"quorum queues for replies require OpenStack %s or later, and an active/active cloud with \"queues: quorum\"", Caracal)}
	case c.ReplyQueues == ClassicQueues && supported && c.lines["reply_queues"] == 0:
		return []conf.Problem{c.problemAt(conf.Warning, "reply_queues", "add \"reply_queues: quorum\" in a maintenance window, or \"reply_queues: classic\" to silence this warning",
			"reply and fanout queues are not replicated, so calls in progress can fail with a controller")}
	}
	return nil
}

// replyQueueSettings keep the queues' random names. With oslo.messaging's queue manager, two
// processes that happen to have one name would take each other's replies.
func (c *Cloud) replyQueueSettings() []setting {
	if c.ReplyQueues != QuorumQueues && c.lines["reply_queues"] == 0 { // an operator's own setting stays
		return nil
	}
	return []setting{{section: rabbitSection, key: "rabbit_transient_quorum_queue", value: "true", gone: c.ReplyQueues != QuorumQueues}}
}

// permitClassicQueues lets the services declare classic reply queues, which RabbitMQ 4.3 refuses by
// default. The setting stays when they no longer do, so that the broker needs no restart.
func (s *site) permitClassicQueues() []setting {
	if slices.Compare([]int{s.machine.RabbitMQ, s.machine.RabbitMQMinor}, []int{4, 3}) < 0 || s.ReplyQueues == QuorumQueues {
		return nil
	}
	return in("", "deprecated_features.permit.transient_nonexcl_queues", "true")
}

// hastenFailureDetection has quorum queues replace a dead leader within two seconds, where the
// default takes five to ten. A false suspicion at most changes the leader.
//
// Messages for the consumers of a dead node wait until Erlang drops it. That takes up to a quarter
// longer than net_ticktime, because RabbitMQ overrides net_tickintensity. The value replaces that of
// brokerSettings. It is about the default stall tolerance, and a shorter one would disconnect brokers
// during more of the stalls that the cluster tolerates.
func (s *site) hastenFailureDetection() []setting {
	if s.machine.RabbitMQ < 4 || !s.supportsQuorumReplies() {
		return nil
	}
	return append(in("", "net_ticktime", "8"), unset(in("", "raft.adaptive_failure_detector.poll_interval", "1000"))...)
}

// BrokerClients lists the controllers' resources that may use reply or fanout queues.
func (c *Cloud) BrokerClients() []string {
	var ids []string
	for _, p := range c.chosen() {
		if slices.ContainsFunc(findService(p.name).daemons, func(d Daemon) bool { return d.UsesBroker }) {
			for _, d := range p.daemons {
				if d.definition == nil {
					ids = append(ids, c.resource(d.Agent))
				}
			}
		}
	}
	if c.Hyperconverged {
		ids = append(ids, ComputeResource)
	}
	return ids
}
