package openstack

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
)

// brokerQueue is a row of "rabbitmqctl list_queues".
type brokerQueue struct {
	Name, Type string
	Members    json.RawMessage // a list, but only for quorum queues and streams
}

// setQueueSize applies to the queues that are declared before the brokers restart with their new files.
// It keeps a larger size that the operator has chosen.
const setQueueSize = "rpc:multicall(application, set_env, " +
	"[rabbit, quorum_cluster_size, erlang:max(%d, application:get_env(rabbit, quorum_cluster_size, 0))], 30000)."

// growQueues adds replicas on the running brokers to the queues that have fewer than size.
func (dep *Deployer) growQueues(ctx context.Context, running []string, size int) error {
	if err := runBrokerTool(ctx, nil, "rabbitmqctl", "eval", fmt.Sprintf(setQueueSize, size)); err != nil {
		return err
	}
	var queues []brokerQueue
	if err := runBrokerTool(ctx, &queues, "rabbitmqctl", "list_queues", "name", "type", "members"); err != nil {
		return err
	}
	for _, member := range running {
		for i, command := range planGrowth(queues, member, size) {
			if i == 0 {
				dep.Infof("add replicas of the quorum queues to %s", member)
			}
			if err := runBrokerTool(ctx, nil, command...); err != nil {
				return err
			}
		}
	}
	return nil
}

// planGrowth returns the commands that give a broker a replica of each queue that is too small.
func planGrowth(queues []brokerQueue, member string, size int) (commands [][]string) {
	grown := false
	for _, q := range queues {
		var replicas []string
		switch {
		case json.Unmarshal(q.Members, &replicas) != nil || len(replicas) >= size || slices.Contains(replicas, member):
		case q.Type == "stream":
			commands = append(commands, []string{"rabbitmq-streams", "add_replica", q.Name, member})
		case q.Type == "quorum" && !grown:
			commands, grown = append(commands, []string{"rabbitmq-queues", "grow", member, "all"}), true
		}
	}
	return commands
}
