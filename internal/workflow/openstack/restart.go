package openstack

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node"
	"mainstay/internal/pure/disruption"
	"mainstay/internal/text/bounded"
)

// restartFile records when each resource's files last changed, in Unix seconds. With it, an apply
// that was interrupted still restarts the right resources when it is repeated.
const restartFile = "openstack-restarts.json"

// Restart is a restart of resources whose files have changed.
type Restart struct {
	Resources []string
	Rolling   bool // one node at a time
}

// Args returns the arguments of the mainstay command that performs the restart.
func (r Restart) Args() []string {
	args := []string{"resource", "restart"}
	if r.Rolling {
		args = append(args, "--rolling")
	}
	return append(args, r.Resources...)
}

// listRestarts returns one rolling restart of all clones, and then a restart of each other resource.
func listRestarts(ids []string) []Restart {
	var clones []string
	var restarts []Restart
	for _, id := range ids {
		if strings.HasSuffix(id, "-clone") {
			clones = append(clones, id)
		} else {
			restarts = append(restarts, Restart{Resources: []string{id}})
		}
	}
	if len(clones) > 0 {
		restarts = slices.Insert(restarts, 0, Restart{Resources: clones, Rolling: true})
	}
	return restarts
}

// admitRestart leaves a rolling restart to the cluster, which asks before each node.
func (dep *Deployer) admitRestart(ctx context.Context, r Restart) error {
	if r.Rolling {
		return nil
	}
	root, err := dep.Store.CIB(ctx)
	if err != nil {
		return err
	}
	step := disruption.Step{Kind: disruption.Restart, Resources: r.Resources}
	if found := disruption.Admit(step, disruption.Facts{CIB: root, Now: dep.Now()}); len(found) > 0 {
		return failure.Newf(failure.Unsafe, "cannot restart %s: %s", strings.Join(r.Resources, ", "), found[0].Problem).
			WithRemedy("%s; then run this command again", found[0].Remedy)
	}
	return nil
}

func (dep *Deployer) statePath(name string) string {
	return filepath.Join(cmp.Or(dep.Getenv("MAINSTAY_STATE"), node.DefaultStateDir), name)
}

// findStale returns the resources that run on this node with outdated files, counting the changes
// that are about to be written, and since when.
func (dep *Deployer) findStale(s *site) (map[string]int64, error) {
	stale := map[string]int64{}
	if s.root == nil {
		return stale, nil
	}
	text, err := bounded.ReadFile(dep.statePath(restartFile))
	if err == nil {
		err = json.Unmarshal(text, &stale)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read %s: %w", dep.statePath(restartFile), err)
	}
	maps.DeleteFunc(stale, func(id string, changed int64) bool { return findLastStart(s.root, s.node.Name, id) > changed })
	for _, f := range s.files {
		for _, id := range f.Reads {
			if f.changes() && !s.cloud.SparesRestart(f.Path, f.have, f.want) {
				stale[id] = dep.Now().Unix()
			}
		}
	}
	maps.DeleteFunc(stale, func(id string, _ int64) bool {
		return !s.runs(id) || !slices.Contains(dep.activeOn(s.root, id), s.node.Name)
	})
	return stale, nil
}

func (dep *Deployer) recordStale(stale map[string]int64) error {
	path := dep.statePath(restartFile)
	if len(stale) == 0 {
		if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	text, err := json.Marshal(stale)
	if err != nil {
		return fmt.Errorf("encode %s: %w", path, err)
	}
	return hostfs.Save(path, text, 0o600)
}

// findLastStart returns when a resource last started on a node, or 0 if its history does not say.
func findLastStart(root *cib.Elem, nodeName, id string) (started int64) {
	for state := range root.Child("status").Named("node_state") {
		if state.Get("uname") != nodeName {
			continue
		}
		for op := range state.Path("lrm", "lrm_resources").ChildID("lrm_resource", strings.TrimSuffix(id, "-clone")).Named("lrm_rsc_op") {
			if at, err := strconv.ParseInt(op.Get("last-rc-change"), 10, 64); err == nil && op.Get("operation") == "start" {
				started = max(started, at)
			}
		}
	}
	return started
}
