package clouddrain

import (
	"context"
	"fmt"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/adapter/secret"
	"mainstay/procedure"
)

// DonorFile exists only while its node is drained.
const DonorFile = "/etc/mysql/mariadb.conf.d/91-mainstay-maintenance.cnf"

const (
	// passLimit leaves time to respond before the daemon gives up on a task.
	passLimit = 18 * time.Second
	// passWait is how long a pass waits for progress before it reports what it is waiting for.
	passWait = 5 * time.Second
)

// Worker performs the tasks of the preparations on a controller.
type Worker struct {
	secrets                secret.Store
	northbound, southbound string // sockets of OVN's databases
	balancer               balancer
	databaseAddress        string   // of the local load balancer
	databaseClient         []string // a command that runs SQL as the local server's administrator
	donorFile              string   // an option file that follows the generated one
	wait                   time.Duration
}

// NewWorker returns a Worker for the paths of a generated cloud.
func NewWorker(secrets secret.Store) *Worker {
	return &Worker{secrets: secrets, northbound: "/run/ovn/ovnnb_db.sock", southbound: "/run/ovn/ovnsb_db.sock",
		balancer:        balancer{admin: blueprint.AdminSocket, master: "/run/haproxy-master.sock"},
		databaseAddress: "127.0.0.1:3306", databaseClient: []string{"mariadb", "--protocol=socket"},
		donorFile: DonorFile, wait: passWait}
}

type pass func(context.Context, procedure.Work) (procedure.Outcome, error)

// Perform makes one pass.
func (w *Worker) Perform(ctx context.Context, t procedure.Task) procedure.Result {
	passes := map[procedure.TaskKind]map[string]pass{
		procedure.Assess:  {instances: w.assessInstances, gateways: w.assessGateways},
		procedure.Prepare: {instances: w.migrateInstances, gateways: w.moveGateways, routers: w.handOverRouters, addresses: w.drainAddresses, database: w.moveSessions},
		procedure.Restore: {instances: w.enableHost, gateways: w.restoreGateways, database: w.forgetDonor},
	}
	if t.Work == nil || len(t.Work.Nodes) == 0 || passes[t.Kind][t.Work.Name] == nil {
		return procedure.Result{Error: fmt.Sprintf("this release does not support the task %q", t.Key())}
	}
	ctx, cancel := context.WithTimeout(ctx, passLimit)
	defer cancel()
	outcome, err := passes[t.Kind][t.Work.Name](ctx, *t.Work)
	if err != nil {
		return procedure.Result{Error: err.Error()}
	}
	return procedure.Result{Outcome: outcome}
}

// poll repeats a step for as long as it is waiting, up to a limit, and returns its last result.
func poll(ctx context.Context, interval, limit time.Duration, step func() (procedure.Outcome, error)) (procedure.Outcome, error) {
	for began := time.Now(); ; {
		outcome, err := step()
		if err != nil || outcome.Waiting == "" || time.Since(began) >= limit {
			return outcome, err
		}
		select {
		case <-ctx.Done():
			return outcome, nil
		case <-time.After(interval):
		}
	}
}

func waiting(format string, args ...any) procedure.Outcome {
	return procedure.Outcome{Waiting: fmt.Sprintf(format, args...)}
}

// listSome names the first items of a list, which may be long.
func listSome[T any](items []T) string {
	const some = 5
	text := ""
	for i, x := range items[:min(len(items), some)] {
		if i > 0 {
			text += ", "
		}
		text += fmt.Sprint(x)
	}
	if len(items) > some {
		text += fmt.Sprintf(" and %d more", len(items)-some)
	}
	return text
}
