package openstack

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/internal/api/failure"
)

// retryPause grows with each attempt. On a loaded host, Galera drops a member that stalls for a
// second, and HAProxy then ends its sessions until it has rejoined.
const retryPause = 5 * time.Second

// stepLog is the file in the state directory that has the output of failed steps.
const stepLog = "openstack-steps.log"

// stepRetrier repeats a step that has failed.
type stepRetrier struct {
	run    func(context.Context, blueprint.Step) error
	report func(format string, args ...any)
	config func(context.Context) (*cib.Elem, error)
	repair schemaRepair
	pause  time.Duration
}

// retryStep runs a step's command until it succeeds or has had its attempts.
func (dep *Deployer) retryStep(ctx context.Context, step blueprint.Step) error {
	config := func(ctx context.Context) (*cib.Elem, error) { // read before each repair
		// Another setup could write to a database between its check and its repair.
		if err := dep.confirmSoleCommand(ctx); err != nil {
			return nil, err
		}
		return dep.Store.CIB(ctx)
	}
	return stepRetrier{dep.runStep, dep.Infof, config, schemaRepair{[]string{"mariadb"}}, retryPause}.perform(ctx, step)
}

func (r stepRetrier) perform(ctx context.Context, step blueprint.Step) error {
	for try := 1; ; try++ {
		err := r.run(ctx, step)
		if err == nil || try >= step.Tries {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(time.Duration(try) * r.pause):
		}
		r.report("%s (retrying)", step.Title)
		r.undoMigration(ctx, step)
	}
}

// undoMigration stops at the first database that may be in use, because the service needs the others too.
func (r stepRetrier) undoMigration(ctx context.Context, step blueprint.Step) {
	for _, database := range step.Migrates {
		switch kept, err := r.recreateIfDisabled(ctx, database, step.Serves); {
		case err != nil:
			r.report("  cannot repair database %s: %v", database, err)
			return
		case kept == "":
			r.report("  recreated database %s, which had no data", database)
		case kept != noTables:
			r.report("  kept database %s, because %s", database, kept)
			return
		}
	}
}

// recreateIfDisabled rereads the configuration, because an operator may have started the service.
func (r stepRetrier) recreateIfDisabled(ctx context.Context, database string, ids []string) (kept string, err error) {
	root, err := r.config(ctx)
	if err != nil {
		return "", err
	}
	if i := slices.IndexFunc(ids, (&site{root: root}).runs); i >= 0 {
		return ids[i] + " is enabled", nil
	}
	return r.repair.recreateIfUnused(ctx, database)
}

// describeFailedStep saves the whole output, and quotes its end.
func (dep *Deployer) describeFailedStep(step blueprint.Step, cause error, output string) error {
	summary, path := fmt.Sprintf("%s: %s: %v", step.Title, step.Command[0], cause), dep.statePath(stepLog)
	lines := strings.Split(strings.TrimSpace(output), "\n")
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err == nil {
		_, err = fmt.Fprintf(f, "== %s %s\n%s\n", dep.Now().Format(time.RFC3339), summary, output)
		err = errors.Join(err, f.Close())
	}
	if err == nil {
		lines = append(excerptOutput(lines), "the whole output is in "+path)
	}
	return failure.Newf(failure.Failed, "%s\n  %s", summary, strings.Join(lines, "\n  ")).
		WithRemedy("fix the error and run the command again; it resumes with the remaining steps")
}

// excerptOutput returns the last lines, and the database's error, which a long statement may follow.
func excerptOutput(lines []string) []string {
	const tail = 8
	cut := max(0, len(lines)-tail)
	for i, line := range slices.Backward(lines) {
		if !strings.Contains(line, "pymysql.err.") {
			continue
		}
		if i < cut {
			return append([]string{line, "..."}, lines[cut:]...)
		}
		break
	}
	return lines[cut:]
}
