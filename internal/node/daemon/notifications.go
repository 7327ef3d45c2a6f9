package daemon

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"mainstay/internal/adapter/courier"
	"mainstay/internal/node/notifier"
	"mainstay/internal/pure/incident"
	"mainstay/ops"
)

// courierGrace is how long the sending process may take beyond its own timeout.
const courierGrace = 5 * time.Second

func newNotifier(c *Cluster, receivers *notifier.Receivers) *notifier.Service {
	return notifier.New(notifier.Config{Bus: c.bus, Dir: c.config.StateDir,
		Cluster: c.static.cluster, Node: c.static.self,
		Receivers: receivers, State: c.State, Findings: c.checkup.RecentFindings, Outages: c.outages.Read,
		Procedures: c.procedures.ListEnded, Background: c.background.Run, Recheck: c.checkup.Recheck,
		Send: func(ctx context.Context, job courier.Job) error { return runCourier(ctx, job, c.fork) },
		StoreSecrets: func(ctx context.Context, list []ops.Secret) error {
			if !c.file.Load().private() {
				return &ops.Problem{Kind: ops.Failed, Remedy: "set totem.crypto_cipher in the configuration file",
					Msg: "cannot distribute the receiver, which is a secret: cluster traffic is not encrypted"}
			}
			return c.secrets.Store(ctx, list)
		}})
}

// runCourier sends a message from a process without privileges, which prints why it could not.
func runCourier(ctx context.Context, job courier.Job, fork func(start func() error) error) error {
	input, err := json.Marshal(job)
	if err != nil {
		return fmt.Errorf("cannot encode the message: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, incident.SendTimeout+incident.AcceptTimeout+courierGrace)
	defer cancel()
	child := unprivilegedChild(ctx, input, "notify", "deliver")
	for _, name := range []string{"HTTPS_PROXY", "HTTP_PROXY", "NO_PROXY", "https_proxy", "http_proxy", "no_proxy",
		"GODEBUG"} { // the last selects FIPS mode
		if value, set := os.LookupEnv(name); set {
			child.Env = append(child.Env, name+"="+value)
		}
	}
	var refusal, crash strings.Builder
	child.Stdout, child.Stderr = &refusal, &crash
	if err := fork(child.Start); err != nil {
		return fmt.Errorf("cannot start the sending process: %w", err)
	}
	if err := child.Wait(); err != nil {
		return fmt.Errorf("the sending process failed: %w: %s", err, incident.CleanLine(crash.String()))
	}
	if refusal.Len() > 0 {
		return errors.New(incident.CleanLine(refusal.String()))
	}
	return nil
}
