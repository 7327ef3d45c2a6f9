package shipped

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"log/syslog"
	"net/netip"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"mainstay/agent"
	"mainstay/blueprint"
	"mainstay/internal/api/client"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/pure/hang"
	"mainstay/internal/ra/cloudwatch"
)

const (
	healthAgent = "openstack-health"
	// reportLifetime is how long the report of the health checks is valid.
	reportLifetime = time.Minute
)

func healthAgents() []definition {
	return []definition{{names: []string{"mainstay/" + healthAgent},
		open: func(r *resource) driver { return healthWatcher{&program{resource: r, file: r.pidFile()}} },
		description: description{title: "Finds the hung processes of a generated OpenStack cloud",
			about: "Checks the cloud's processes on this node, and kills a hung one so that it is restarted. " +
				"The monitor names hung and slow processes in a degraded result. " +
				"\"mainstay openstack apply\" configures this agent.",
			actions: timing{start: 30, stop: 30, monitor: 30, interval: 10}.listActions()}}}
}

// healthWatcher runs package cloudwatch in a process of its own, with the operation "keep".
type healthWatcher struct{ *program }

func (healthWatcher) Validate(context.Context) error { return nil }

func (h healthWatcher) Start(ctx context.Context) error {
	if _, err := h.processes(ctx); err == nil {
		return nil
	}
	c := exec.Command(filepath.Join(h.Env("OCF_ROOT"), "resource.d/mainstay", healthAgent), "keep")
	c.Dir, c.SysProcAttr = "/", &syscall.SysProcAttr{Setsid: true}
	if err := h.launch(c); err != nil {
		return err
	}
	return h.awaitStart(ctx, h.healthCheck())
}

// Stop cannot fail, because that would get the node fenced. A watcher that survives is harmless:
// it kills nothing while its resource is stopped.
func (h healthWatcher) Stop(ctx context.Context) error {
	if pids, err := h.processes(ctx); err == nil {
		_ = syscall.Kill(pids[0], syscall.SIGKILL) // it may hang too, and has nothing to save
	}
	h.logError(errors.Join(h.stop(ctx), os.RemoveAll(h.healthReportFile())))
	return nil
}

func (h healthWatcher) Monitor(ctx context.Context) error {
	if pids, err := h.processes(ctx); err == nil && runsOtherBuild(pids[0]) {
		return errors.Join(h.Stop(ctx), h.Start(ctx))
	}
	return h.awaitHealth(ctx, h.healthCheck())
}

// runsOtherBuild reports whether this program has been upgraded since a process of it started.
func runsOtherBuild(pid int) bool {
	own, ownErr := os.Stat("/proc/self/exe")
	its, err := os.Stat(fmt.Sprintf("/proc/%d/exe", pid))
	return ownErr == nil && err == nil && !os.SameFile(own, its)
}

func (h healthWatcher) healthCheck() healthCheck {
	return healthCheck{processes: h.processes, every: step, judge: func(context.Context, []int) error {
		report, err := h.readHealthReport()
		if len(report) > 0 {
			return failf(agent.Degraded, "%s", report)
		}
		return err
	}}
}

func (h healthWatcher) Keep(ctx context.Context) error {
	node, err := h.Cluster.Node(ctx)
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.WithoutCancel(ctx), syscall.SIGTERM) // it outlives the timeout of start
	defer stop()
	log := io.Discard
	if journal, err := syslog.New(syslog.LOG_DAEMON|syslog.LOG_WARNING, healthAgent); err == nil {
		log = journal
	}
	cluster := client.New(h.Env("MAINSTAY_SOCKET"), healthAgent)
	w := cloudwatch.New(cloudwatch.Config{Checks: blueprint.HealthChecks(),
		Log:            slog.New(slog.NewTextHandler(log, nil)),
		PrepareRestart: cloudwatch.Restarter{Cluster: cluster, Node: node, Self: h.name}.Prepare,
		FindListener: func(pids []int, port int) (netip.AddrPort, error) {
			return (&daemon{resource: h.resource}).address(sockets(pids), port)
		}})
	var saved []byte
	for began, savedAt := time.Now(), time.Now(); ; {
		text, err := json.Marshal(w.Sample(ctx, time.Since(began)))
		due := !bytes.Equal(text, saved) || time.Since(savedAt) > reportLifetime/6
		if err == nil && due && hostfs.Save(h.healthReportFile(), text, 0o644) == nil { // or the monitor fails
			saved, savedAt = text, time.Now()
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(hang.Interval):
		}
	}
}

// healthReportFile is the same for all resources of a node.
func (r *resource) healthReportFile() string {
	return filepath.Join(filepath.Dir(r.stateFile("")), healthAgent+".json")
}

func (r *resource) readHealthReport() (report hang.Report, err error) {
	file := r.healthReportFile()
	if info, err := os.Stat(file); err != nil || time.Since(info.ModTime()).Abs() > reportLifetime {
		return nil, fmt.Errorf("the health checks have not updated %s", file)
	}
	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &report)
	}
	return report, err
}

// excuseFailure turns a failed monitor into a degraded one if the health checks have found that the
// service is merely slow, or waits for a hung one.
func (r *resource) excuseFailure(failed error) error {
	if r.op != "monitor" || codeOf(failed) != agent.GenericError {
		return failed
	}
	report, _ := r.readHealthReport() // only a generated cloud has one
	if why := report.Excuse(r.name); why != "" {
		return failf(agent.Degraded, "%s; %v", why, failed)
	}
	return failed
}
