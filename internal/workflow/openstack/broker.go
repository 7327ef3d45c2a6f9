package openstack

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/api/failure"
)

// brokerTimeout limits one command of RabbitMQ. Adding a replica copies the queue's messages.
const brokerTimeout = 10 * time.Minute

// departureTimeout is how long RabbitMQ may take to notice that a member has died.
const departureTimeout = time.Minute

type brokerCluster struct {
	Members []string `json:"disk_nodes"`
	Running []string `json:"running_nodes"`
}

// awaitBrokerDepartures returns RabbitMQ's members once only wanted ones run, or after the timeout.
func awaitBrokerDepartures(ctx context.Context, wanted []string, timeout time.Duration) (brokerCluster, error) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for end := time.Now().Add(timeout); ; <-tick.C {
		var cluster brokerCluster
		err := runBrokerTool(ctx, &cluster, "rabbitmqctl", "cluster_status")
		leaving := slices.ContainsFunc(cluster.Running, func(member string) bool { return !slices.Contains(wanted, member) })
		if err != nil || !leaving || !time.Now().Before(end) {
			return cluster, err
		}
	}
}

// updateBrokerMembers makes RabbitMQ forget removed controllers, and gives each quorum queue enough
// replicas. Without this, the queues would not survive the next failure.
func (dep *Deployer) updateBrokerMembers(ctx context.Context, s *site) error {
	if !slices.Contains(dep.activeOn(s.root, blueprint.BrokerResource), s.node.Name) {
		dep.Warn("RabbitMQ does not run on this node, so its members were not checked",
			"after adding or removing a controller, run this command on another one")
		return nil
	}
	wanted := s.cloud.BrokerNodes()
	cluster, err := awaitBrokerDepartures(ctx, wanted, departureTimeout)
	if err != nil {
		return err
	}
	for _, member := range cluster.Members {
		switch {
		case slices.Contains(wanted, member):
		case slices.Contains(cluster.Running, member):
			dep.Warn(fmt.Sprintf("%s is still a member of RabbitMQ, because it is running", member),
				"stop RabbitMQ on that machine, and run this command again")
		default:
			dep.Infof("remove %s from RabbitMQ", member)
			if err := runBrokerTool(ctx, nil, "rabbitmqctl", "forget_cluster_node", member); err != nil {
				return err
			}
		}
	}
	running := slices.DeleteFunc(wanted, func(member string) bool { return !slices.Contains(cluster.Running, member) })
	return dep.growQueues(ctx, running, s.cloud.QueueReplicas())
}

// runBrokerTool runs a command of RabbitMQ, and decodes its output unless result is nil. It repeats a
// command that could not connect: on a busy host, Erlang's first TLS handshake exceeds its time limit.
func runBrokerTool(ctx context.Context, result any, command ...string) (err error) {
	const attempts, unreachable = 3, "unable to perform an operation on node"
	for range attempts {
		if err = tryBrokerTool(ctx, result, command); err == nil || !strings.Contains(err.Error(), unreachable) {
			break
		}
	}
	return err
}

func tryBrokerTool(ctx context.Context, result any, command []string) error {
	ctx, cancel := context.WithTimeout(ctx, brokerTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	if result != nil {
		cmd.Args = append(cmd.Args, "--formatter", "json")
	}
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &stdout, &stderr, time.Second
	err := cmd.Run()
	if err == nil && result != nil {
		if err = json.Unmarshal(stdout.Bytes(), result); err != nil {
			err = fmt.Errorf("unexpected output: %w", err)
		}
	}
	if err != nil {
		return failure.Newf(failure.Failed, "%s: %v\n  %s", strings.Join(command, " "), err, strings.TrimSpace(stderr.String())).
			WithRemedy("fix the error and run the command again")
	}
	return nil
}
