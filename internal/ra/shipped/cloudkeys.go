package shipped

import (
	"cmp"
	"context"
	"os"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/internal/adapter/cloudkeys"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/api/client"
	"mainstay/ops"
)

// rotationDelay is how long the agent must have run before it rotates keys. A node that has just
// rejoined may not have received the current keys yet, and would replace them with older ones.
const rotationDelay = 10 * time.Minute

func defineKeys() definition {
	return definition{names: []string{"mainstay/openstack-keys"},
		open: func(r *resource) driver { return keysAgent{duty{presence: presence{r}, task: keyMaintenance{r}}} },
		description: description{title: "Installs and renews the keys and certificates of a generated OpenStack cloud",
			about: "Installs the cluster's Keystone keys and TLS certificates on this controller, rotates the Fernet keys on schedule, and renews generated certificates. " +
				"\"mainstay openstack apply\" configures this agent. The monitor reports any problem as degraded.",
			actions: timing{start: 30, stop: 20, monitor: 30, interval: 10}.listActions()}}
}

// keysAgent is a duty on whose first run other resources depend.
type keysAgent struct{ duty }

func (k keysAgent) Start(ctx context.Context) error {
	if err := k.duty.Start(ctx); err != nil {
		return err
	}
	_ = k.task.perform(ctx) // the monitor reports a failure
	return nil
}

// keyMaintenance is the task of openstack-keys.
type keyMaintenance struct{ *resource }

func (keyMaintenance) validate() error { return nil }

// perform reports every problem as degraded, because a restart would fix none of them.
func (k keyMaintenance) perform(ctx context.Context) error {
	daemon := client.New(k.Env("MAINSTAY_SOCKET"), "openstack-keys")
	node := cloudkeys.Node{Secrets: cmp.Or(k.Env("MAINSTAY_SECRETS"), secret.Dir), Now: time.Now(),
		Replicate: func(ctx context.Context, q ops.KeepSecrets) error { return daemon.Tell(ctx, q) }}
	started, err := os.Stat(k.pidFile())
	if err == nil {
		err = node.Maintain(ctx, time.Since(started.ModTime()) > rotationDelay)
	}
	if err != nil {
		return failf(agent.Degraded, "%s", strings.ReplaceAll(err.Error(), "\n", "; "))
	}
	return nil
}
