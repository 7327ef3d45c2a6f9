package openstack

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/internal/adapter/cloudarchive"
	"mainstay/internal/api/failure"
	"mainstay/internal/workflow"
)

// listSteps returns the steps of a first start, without the resources that were disabled at the backup.
func (r *restoreRun) listSteps() (steps []blueprint.Step) {
	before := &site{root: r.saved.root}
	for _, step := range r.site.cloud.Setup(r.site.secrets) {
		step.Start = slices.DeleteFunc(slices.Clone(step.Start), func(id string) bool { return !before.runs(id) })
		if len(step.Start)+len(step.Command) > 0 {
			steps = append(steps, step)
		}
	}
	return steps
}

// splitSteps divides them where a first start begins to fill the databases.
func (r *restoreRun) splitSteps() (server, services []blueprint.Step) {
	steps := r.listSteps()
	i := slices.IndexFunc(steps, func(s blueprint.Step) bool { return s.Early })
	return steps[:i], steps[i:]
}

// performChecked also checks the resources that an interrupted attempt has enabled.
func (r *restoreRun) performChecked(ctx context.Context, step blueprint.Step) error {
	resumed := slices.ContainsFunc(step.Start, r.site.runs)
	if err := r.performStep(ctx, r.site, step); err != nil || !resumed {
		return err
	}
	return r.checkStarted(ctx, r.site, step.Start)
}

func (r *restoreRun) startDatabase(ctx context.Context) error {
	steps, _ := r.splitSteps()
	for _, step := range steps {
		if err := r.performChecked(ctx, step); err != nil {
			return err
		}
	}
	// The shared disk of an active/passive cloud was not mounted when the nodes were checked.
	found, err := cloudarchive.ListDatabases(ctx)
	for _, name := range r.site.cloud.ListState(blueprint.SQLDatabase) {
		if slices.Contains(found, name) {
			return failure.Newf(failure.Exists, "the database %s exists, and may be newer than the backup", name).
				WithRemedy("to keep the databases, delete %s on each controller and run \"mainstay openstack setup\"; "+
					"otherwise drop them", r.openRestoreLog())
		}
	}
	return err
}

func (r *restoreRun) loadDatabases(ctx context.Context) error {
	for _, name := range []string{databasesEntry, accountsEntry} {
		if err := r.readEntry(name, func(dump io.Reader) error { return cloudarchive.LoadSQL(ctx, dump) }); err != nil {
			return err
		}
	}
	if err := r.cancelDeletions(ctx); err != nil {
		return err
	}
	// The agent creates the Raft cluster from the only standalone database that has contents.
	for _, kind := range r.site.cloud.ListState(blueprint.OVNDatabase) {
		path := cloudarchive.OVNFile(kind)
		if cloudarchive.MayBeClustered(kind) {
			return failure.Newf(failure.Exists, "%s was started before its data was restored", path).
				WithRemedy("stop its resource, and move the file away on all controllers")
		}
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := r.readEntry(nameOVNEntry(kind), func(dump io.Reader) error {
			return cloudarchive.Save(path, func(w io.Writer) error {
				_, err := io.Copy(w, dump)
				return err
			})
		}); err != nil {
			return err
		}
	}
	return nil
}

func (r *restoreRun) cancelDeletions(ctx context.Context) error {
	if !r.site.cloud.Has("cinder") {
		return nil
	}
	volumes, err := cloudarchive.CancelVolumeDeletions(ctx)
	if err == nil && len(volumes) > 0 {
		r.Warn("these volumes were being deleted during the backup, and now have the status error_deleting: "+
			strings.Join(volumes, ", "), "reset each with \"openstack volume set --state\", or delete it again")
	}
	return err
}

func (r *restoreRun) readEntry(name string, load func(io.Reader) error) error {
	f, err := r.saved.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err == nil {
		err = load(io.TeeReader(f, &loadProgress{env: r.Env, name: name, size: info.Size(), shown: r.Now()}))
	}
	if err != nil {
		return fmt.Errorf("load %s: %w", name, err)
	}
	return nil
}

// loadProgress reports how much of an entry has been written to it.
type loadProgress struct {
	env        workflow.Env
	name       string
	done, size int64
	shown      time.Time
}

func (p *loadProgress) Write(data []byte) (int, error) {
	p.done += int64(len(data))
	if now := p.env.Now(); now.Sub(p.shown) >= 10*time.Second {
		p.shown = now
		p.env.Infof("%s: %d%%", p.name, 100*p.done/max(p.size, 1))
	}
	return len(data), nil
}

// startServices omits the commands of a first start, whose results are in the databases.
func (r *restoreRun) startServices(ctx context.Context) error {
	recovery := r.site.cloud.Recovery()
	if len(r.site.cloud.ComputeHosts()) > 0 {
		if err := r.checkComputesIdle(ctx); err != nil {
			return err
		}
		if _, err := r.compareHosts(ctx, r.site); err != nil {
			return err
		}
	}
	_, steps := r.splitSteps()
	for _, step := range steps {
		var err error
		if slices.Contains(step.Start, recovery.Repair.Before) {
			if err := r.performStep(ctx, r.site, recovery.Repair); err != nil && ctx.Err() == nil {
				r.Warn("OVN may lack the changes that were made during the backup: "+failure.From(err).Err.Error(),
					"run: "+strings.Join(recovery.Repair.Command, " "))
			}
		}
		if step.OnComputes { // the holds decide where these run
			err = r.transformCIB(ctx, func(root *cib.Elem) (*cib.Elem, error) {
				return withMeta(root, step.Start, "target-role", "Started")
			})
		} else if len(step.Start) > 0 {
			err = r.performChecked(ctx, step)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// checkComputesIdle finds an agent that the cluster has failed to stop.
func (r *restoreRun) checkComputesIdle(ctx context.Context) error {
	if err := r.awaitCluster(ctx, r.site); err != nil {
		return err
	}
	for _, id := range r.site.cloud.Recovery().Agents {
		if on := r.activeOn(r.site.root, id); len(on) > 0 {
			return failure.Newf(failure.Unsafe, "%s may still run on %s", id, strings.Join(on, ", ")).
				WithRemedy("stop the service there, and run \"mainstay resource cleanup %s\"", id)
		}
	}
	return nil
}
