package disruption_test

import (
	"testing"

	"mainstay/internal/pure/disruption"
	"mainstay/ops"
)

func TestQueuesKeepTheirMajority(t *testing.T) {
	const brokers = "primitive mq systemd:rabbitmq-server\nclone mqs mq"
	facts := disruption.Facts{CIB: start(t, brokers), Replicas: []ops.Replica{
		{Resource: "mqs", Node: "n2", State: ops.ReplicaCurrent, Indispensable: "2 queues"}}}
	for _, kind := range []disruption.Kind{disruption.Patch, disruption.Drill, disruption.Roll, disruption.Manual} {
		expect(t, disruption.Step{Kind: kind, Node: "n2"}, facts, "mqs is needed on n2: 2 queues")
		expect(t, disruption.Step{Kind: kind, Node: "n3"}, facts, "")
		expect(t, disruption.Step{Kind: kind, Node: "n2", Resources: []string{"dbs"}}, facts, "")
	}
	facts = disruption.Facts{CIB: start(t, brokers+"\nnode 4: n4")}
	expect(t, disruption.Step{Node: "n2"}, facts, "")
	facts = disruption.Facts{CIB: start(t, brokers+"\nnode 4: n4\nprimitive health ocf:mainstay:openstack-health")}
	expect(t, disruption.Step{Node: "n2"}, facts, "mqs would lose its own quorum")
}
