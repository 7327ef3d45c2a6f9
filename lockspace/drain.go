package lockspace

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/fence"
	"mainstay/graph"
	"mainstay/internal/pure/disruption"
	"mainstay/internal/pure/forecast"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/status"
)

// DrainAttribute is the transient attribute of a node that was put in standby to replace its daemon.
const DrainAttribute = disruption.DrainAttribute

// IsDrained reports whether a node has DrainAttribute.
func IsDrained(root *cib.Elem, node string) bool {
	value, _ := cib.Transient(cib.NodeState(root, node), "", DrainAttribute)
	return value != ""
}

// IsControlDaemon reports whether a member of a process group is dlm_controld.
func IsControlDaemon(m ops.GroupMember) bool { return strings.HasPrefix(m.Group, "dlm:") }

// CheckDrain says why standby would not stop DLM on a node cleanly, or would stop it in the whole
// cluster. The members are those of that node.
func CheckDrain(root *cib.Elem, now time.Time, node string, members []ops.GroupMember) error {
	return CheckDrainWithReplicas(root, now, node, members, nil)
}

// CheckDrainWithReplicas is CheckDrain for a caller that knows the state of the replicas.
func CheckDrainWithReplicas(root *cib.Elem, now time.Time, node string, members []ops.GroupMember,
	replicas []ops.Replica) error {
	cluster := sched.Unpack(sched.Input{CIB: root, Now: now})
	if err := admitDrain(node, disruption.Facts{CIB: root, Now: now, Cluster: cluster, Replicas: replicas}); err != nil {
		return err
	}
	all := ListActive(resolve.New(root, now), cluster)
	local := slices.DeleteFunc(slices.Clone(all), func(i Instance) bool { return i.Node != node })
	var lockspaces []string
	for _, m := range members {
		if name, ok := strings.CutPrefix(m.Group, "dlm:ls:"); ok {
			lockspaces = append(lockspaces, name)
		}
	}
	if err := checkOwnership(local, lockspaces); err != nil {
		return err
	}
	if id := findUnmanaged(cluster, node); id != "" { // an unmount would kill its processes
		return fmt.Errorf("%s is unmanaged or blocked", id)
	}
	drained, err := forecast.After(root, now, forecast.Standby(node))
	if err != nil {
		return err
	}
	work := drained.Work()
	for _, i := range local {
		if !stops(work, i) {
			return fmt.Errorf("the stop of %s is blocked", i.ID)
		}
	}
	if !slices.ContainsFunc(all, func(i Instance) bool { return i.Use == ControlDaemon && !stops(work, i) }) {
		return errors.New("no other node would keep running DLM")
	}
	for _, i := range all {
		if i.Node != node && stops(work, i) {
			return fmt.Errorf("%s would also stop on %s", i.ID, i.Node)
		}
	}
	return nil
}

func findUnmanaged(cluster *status.Cluster, node string) (id string) {
	cluster.Each(func(r *status.Resource) {
		if id == "" && r.Kind == status.Primitive && (!r.Managed || r.Blocked) && slices.ContainsFunc(r.Places, func(p status.Place) bool { return p.Node == node }) {
			id = r.BaseID
		}
	})
	return id
}

func stops(work []*graph.Action, i Instance) bool {
	return slices.ContainsFunc(work, func(a *graph.Action) bool {
		return a.Task == "stop" && a.Node == i.Node && a.Rsc != nil && strings.HasPrefix(a.Rsc.ID+":", i.ID+":")
	})
}

func admitDrain(node string, facts disruption.Facts) error {
	if found := disruption.Admit(disruption.Step{Kind: disruption.DLMDrain, Node: node}, facts); len(found) > 0 {
		return errors.New(found[0].Problem)
	}
	if slices.ContainsFunc(facts.Cluster.Nodes, func(n status.Node) bool { return n.Name == node && n.Maintenance }) {
		return errors.New("the node is in maintenance mode")
	}
	return nil
}

// checkOwnership looks for what the cluster would not stop. dlm_controld refuses to exit while a
// lockspace is left, and its failed stop would get the node fenced. The configuration does not name
// the lockspace of a file system, so those are counted.
func checkOwnership(local []Instance, lockspaces []string) error {
	count := map[Use]int{}
	for _, i := range local {
		count[i.Use]++
	}
	if count[ControlDaemon] == 0 {
		return errors.New("dlm_controld was not started by the cluster")
	}
	var held []string
	for _, name := range lockspaces {
		switch {
		case !strings.HasPrefix(name, "lvm_"):
			held = append(held, name)
		case count[VolumeLocks] == 0:
			return fmt.Errorf("the lockspace %s belongs to an lvmlockd that was not started by the cluster", name)
		}
	}
	if len(held) > count[Holder] {
		return fmt.Errorf("not every lockspace (%s) belongs to a Filesystem resource", strings.Join(held, ", "))
	}
	return nil
}

// Node is what a node knows about its DLM.
type Node struct {
	Name       string
	RunsDLM    bool
	Lockspaces []string
}

// CheckStop refuses to stop the daemons of nodes on which DLM would be left running and get the node
// fenced. That happens on the built-in ring, and wherever lockspaces keep a watchdog armed.
func CheckStop(root *cib.Elem, now time.Time, onRing bool, nodes []Node) error {
	config := resolve.New(root, now)
	// A node's report can be older than the status, so it is compared with what may run there.
	var configured, active []Instance
	for _, r := range config.Resources() {
		if use := UseOf(r); use != Unrelated {
			configured = append(configured, Instance{Use: use})
		}
	}
	if len(configured) > 0 {
		active = ListActive(config, sched.Unpack(sched.Input{CIB: root, Now: now}))
	}
	setup := fence.FromCIB(root)
	for _, n := range nodes {
		if !onRing && (len(n.Lockspaces) == 0 || !setup.Enabled || setup.Watchdog == 0 || !setup.NeedsWatchdog(n.Name)) {
			continue
		}
		var err error
		if i := slices.IndexFunc(active, func(i Instance) bool { return i.Node == n.Name && !i.Managed }); i >= 0 {
			err = fmt.Errorf("%s is unmanaged", active[i].ID)
		} else if n.RunsDLM || len(n.Lockspaces) > 0 {
			err = checkOwnership(configured, n.Lockspaces)
		}
		if err != nil {
			return &ops.Problem{Kind: ops.Unsafe, Msg: fmt.Sprintf("%s would be fenced, because the cluster cannot stop DLM there: %v", n.Name, err),
				Remedy: "let the cluster manage DLM and its users, or stop them yourself; use --force to override"}
		}
	}
	return nil
}
