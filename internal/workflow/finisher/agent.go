package finisher

import (
	"context"
	"fmt"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/adapter/handover"
	"mainstay/internal/adapter/settings"
	"mainstay/internal/api/client"
	"mainstay/internal/api/failure"
	"mainstay/internal/workflow/migrator"
	"mainstay/migration/removal"
)

// Agent executes a coordinator's requests on this node.
type Agent struct {
	Host   *handover.Host
	Client *client.Client // of the Mainstay daemon
	Tools  []string       // names of the tools to switch
}

// Handle executes a request. The report carries any error.
func (a *Agent) Handle(ctx context.Context, r Request) Report {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	report, err := a.finish(ctx, r)
	if err != nil {
		return Report{Error: err.Error()}
	}
	return report
}

func (a *Agent) finish(ctx context.Context, r Request) (Report, error) {
	root, err := a.identify(ctx, r)
	if err != nil {
		return Report{}, err
	}
	unlock, err := migrator.Exclude(ctx, a.Host.Remote)
	if err != nil {
		return Report{}, err
	}
	defer unlock()
	o := handover.Options{Tools: a.Tools, Uses: removal.ListUses(root)}
	files := &filePlan{host: a.Host}
	if !a.Host.Remote {
		if o.KeepCorosync, err = a.planCluster(ctx, files, root, r.Apply); err != nil {
			return Report{}, err
		}
	}
	if err := files.addVariables(); err != nil {
		return Report{}, err
	}
	report := Report{Changes: files.changes, Warnings: files.warnings}
	state, err := a.Host.State()
	if err != nil {
		return Report{}, err
	}
	if state != handover.Switched {
		report.Changes = append([]string{"switch the systemd units and tools to Mainstay"}, report.Changes...)
	}
	if report.RemovalCommand = a.Host.RemovalCommand(); report.RemovalCommand != "" {
		plan, err := a.Host.PlanRemoval(ctx, o.KeepCorosync, o.Uses)
		if err != nil {
			return Report{}, err
		}
		report.Packages = &plan
	}
	if r.Apply {
		err = a.apply(ctx, state, o, files)
	}
	return report, err
}

// planCluster adds the files of a cluster node to the plan. With apply, it first makes the
// configuration valid under its new name.
func (a *Agent) planCluster(ctx context.Context, files *filePlan, root *cib.Elem, apply bool) (onCorosync bool, err error) {
	file, err := a.Client.ConfigFile(ctx)
	if err != nil {
		return false, err
	}
	if needsPlaintextSetting(a.Host.Root, file) {
		files.changes = append(files.changes, plaintextChange)
		if apply {
			if err := a.addPlaintextSetting(ctx, file); err != nil {
				return false, err
			}
		}
	}
	config, _ := engine.ParseConfig([]byte(file.Text), file.Path) // the daemon has accepted it
	return engine.OnCorosync(config), files.addCluster(file, config, root)
}

// identify makes sure that the request has reached the node that it is meant for, and returns the CIB.
func (a *Agent) identify(ctx context.Context, r Request) (*cib.Elem, error) {
	state, err := a.Client.Node(ctx)
	if err != nil {
		return nil, describeNoDaemon(err)
	}
	if a.Host.Remote, err = a.Host.RunsRemoteDaemon(ctx); err != nil {
		return nil, err
	}
	// On a remote node, the answer comes from the cluster node that is connected to it.
	if r.Cluster != "" && (state.Cluster != r.Cluster || a.Host.Remote != r.Remote || !r.Remote && state.Self != r.Node) {
		return nil, failure.Newf(failure.Failed, "ssh has reached a host that does not run the systemd unit of this node").
			WithRemedy("run \"mainstay migrate finish --local\" on each node")
	}
	return a.Client.CIB(ctx)
}

func (a *Agent) apply(ctx context.Context, state handover.State, o handover.Options, files *filePlan) error {
	protect := a.Host.Protect
	if state != handover.Switched {
		protect = a.Host.ToMainstay
	}
	if err := protect(ctx, o); err != nil {
		return err
	}
	if err := a.Host.Adopt(ctx, files.adoptions); err != nil || !files.movesConfig {
		return err
	}
	file, err := a.Client.ConfigFile(ctx)
	if err != nil {
		return fmt.Errorf("cannot verify which configuration file the daemon uses: %w", err)
	}
	if own := settings.Cluster().Own; file.Path != own {
		return failure.Newf(failure.Failed, "the running daemon is of an earlier release, and still uses %s instead of %s", file.Path, own).
			WithRemedy("run \"mainstay replace-daemon\" on this node, which restarts no resource")
	}
	return nil
}
