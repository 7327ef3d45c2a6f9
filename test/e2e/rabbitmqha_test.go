//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// rabbitPolicy is sourced by the agent when it promotes the first broker.
const rabbitPolicy = `rabbitmqctl set_policy ha-all . '{"ha-mode":"all","ha-sync-mode":"automatic"}' --apply-to queues
`

// rabbitSettings let the client log in, and shorten the time in which brokers notice a lost peer.
const rabbitSettings = `default_user = shop
default_pass = shop
net_ticktime = 30
`

// rabbitEnvironment keeps Erlang from spinning: the agent starts rabbitmqctl several times for
// each operation, and all nodes share the processors.
const rabbitEnvironment = `CTL_ERL_ARGS="+S 1 +sbwt none +sbwtdcpu none +sbwtdio none"
SERVER_ADDITIONAL_ERL_ARGS="+S 1 +sbwt none +sbwtdcpu none +sbwtdio none"
`

// patientCtl is rabbitmqctl for a slow host: by itself it waits 10 s for a broker that starts.
const patientCtl = `#!/bin/sh
case "$*" in *wait*) set -- "$@" --timeout 600 ;; esac
exec /usr/sbin/rabbitmqctl "$@"
`

// serialCtl lets one broker at a time join or start. The agent has all replicas join at once, and
// RabbitMQ can then fail to merge its schema, with or without a cluster manager.
const serialCtl = `#!/bin/sh
case "$1" in join_cluster | start_app) exec flock --close /srv/san /usr/local/sbin/patient-ctl "$@" ;; esac
exec /usr/local/sbin/patient-ctl "$@"
`

// startAMQPClient runs testdata/amqp_client.py outside the cluster.
func startAMQPClient(ctx context.Context, t *testing.T, g *rig, action string, prepare func(*exec.Cmd)) *exec.Cmd {
	t.Helper()
	cmd := exec.CommandContext(ctx, "/usr/bin/python3", "testdata/amqp_client.py", action, "10.107.2.243")
	prepare(cmd)
	if err := g.StartOutside(cmd); err != nil {
		t.Fatal(err)
	}
	return cmd
}

// TestRabbitMQServerHA takes examples/rabbitmq-ha.crm through two failovers while a client
// publishes to a mirrored queue with publisher confirms.
func TestRabbitMQServerHA(t *testing.T) {
	const limit = 30 * time.Minute
	g := &rig{Room: openIn(t, *dir+"-rabbitmqha", playground.Options{Plain: true}), ctx: t.Context()}
	for _, n := range g.Nodes() {
		g.put(t, n, "/etc/rabbitmq/policy.sh", rabbitPolicy)
		g.put(t, n, "/etc/rabbitmq/rabbitmq.conf", rabbitSettings)
		g.put(t, n, "/etc/rabbitmq/rabbitmq-env.conf", rabbitEnvironment)
		g.put(t, n, "/usr/local/sbin/patient-ctl", patientCtl)
		g.put(t, n, "/usr/local/sbin/serial-ctl", serialCtl)
		g.sh(t, n, "chmod +x /usr/local/sbin/patient-ctl /usr/local/sbin/serial-ctl")
	}
	// One monitor of this agent takes several seconds of processor time.
	g.loadExample(t, "rabbitmq-ha.crm", `timeout="360"`, `timeout="1500"`, `timeout="180"`, `timeout="900"`, `timeout="120"`, `timeout="900"`,
		`interval="57"`, `interval="570"`, `interval="60"`, `interval="600"`,
		"params erlang", "params ctl=/usr/local/sbin/serial-ctl erlang")

	log, err := os.Create(filepath.Join(t.TempDir(), "confirmed"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	publisher := startAMQPClient(t.Context(), t, g, "publish", func(c *exec.Cmd) { c.Stdout, c.Stderr = log, os.Stderr })
	t.Cleanup(func() { _ = publisher.Wait() }) // it is killed when the test ends
	readConfirmed := func() []byte {
		text, err := os.ReadFile(log.Name())
		if err != nil {
			t.Fatal(err)
		}
		return text[:bytes.LastIndexByte(text, '\n')+1]
	}

	failover{address: "mq-ip", limit: limit, pace: time.Second,
		redundant: func() {
			g.cluster(t, limit, "three brokers", func(s *ops.Status) bool { return calm(s) && roles("mq", 1, 2)(s) })
			ctx, cancel := context.WithTimeout(g.ctx, limit)
			defer cancel()
			if out, err := g.Exec(ctx, g.leader(t, "mq"), "sh", "-c", `until [ "$(rabbitmqctl -s list_queues synchronised_slave_pids |
				grep -o rabbit@ | wc -l)" = 2 ]; do sleep 5; done`); err != nil {
				t.Fatalf("wait for two synchronized mirrors: %v\n%s%s", err, out, g.describe())
			}
		},
		verify: func(_, step string) {
			before := bytes.Count(readConfirmed(), []byte("\n"))
			g.eventually(t, limit, "confirms after "+step, func() bool { return bytes.Count(readConfirmed(), []byte("\n")) >= before+20 })
			confirmed := readConfirmed()
			ctx, cancel := context.WithTimeout(g.ctx, limit)
			defer cancel()
			var queued bytes.Buffer
			if err := startAMQPClient(ctx, t, g, "list", func(c *exec.Cmd) { c.Stdout, c.Stderr = &queued, os.Stderr }).Wait(); err != nil {
				t.Fatalf("list the messages after %s: %v", step, err)
			}
			requireStored(t, step, string(confirmed), queued.String())
		},
	}.run(t, g)
}
