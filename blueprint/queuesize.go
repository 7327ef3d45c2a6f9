package blueprint

import (
	"fmt"
	"strings"
)

// defaultQueueReplicas is what RabbitMQ gives a quorum queue, whatever the number of brokers.
const defaultQueueReplicas = 3

const brokerStartArguments = "SERVER_START_ARGS"

// QueueReplicas returns how many replicas a queue needs to tolerate as many failures as the controllers
// do. An even number would tolerate no more than the odd one below it.
func (c *Cloud) QueueReplicas() int { return max(defaultQueueReplicas, (len(c.Nodes)-1)/2*2+1) }

// queueSizeSettings belong in rabbitmq-env.conf, because rabbitmq.conf has no such key in RabbitMQ 3.
// The setting may stay when controllers leave: a queue never has more replicas than there are brokers.
func (c *Cloud) queueSizeSettings() []setting {
	if c.QueueReplicas() == defaultQueueReplicas {
		return nil
	}
	return in("", brokerStartArguments, fmt.Sprintf(`"-rabbit quorum_cluster_size %d"`, c.QueueReplicas()))
}

// keepQueueSize completes start arguments from the description, which replace the generated ones.
func (c *Cloud) keepQueueSize(x Custom) Custom {
	if strings.TrimPrefix(x.Key, "RABBITMQ_") != brokerStartArguments ||
		strings.Contains(x.Value, "quorum_cluster_size") {
		return x
	}
	for _, size := range c.queueSizeSettings() {
		x.Value = size.value + `" "` + x.Value // the shell joins adjacent strings
	}
	return x
}
