package shipped

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"

	"mainstay/cib"
)

// Cluster is how agents on different nodes hear of each other.
type Cluster interface {
	// Say sets an attribute of this node that a reboot forgets; "" deletes it.
	Say(ctx context.Context, name, value string) error
	// Said returns the attribute of all nodes.
	Said(ctx context.Context, name string) (map[string]string, error)
	// Members lists the nodes of the cluster.
	Members(ctx context.Context) ([]string, error)
	// Node is this node's name.
	Node(ctx context.Context) (string, error)
	// Note sets an attribute of a node that stays until it is deleted, by "".
	Note(ctx context.Context, node, name, value string) error
	// Noted returns such an attribute of all nodes that have it.
	Noted(ctx context.Context, name string) (map[string]string, error)
	// Unclean lists the nodes that may still run something, though nobody hears of them.
	Unclean(ctx context.Context) ([]string, error)
	// Online maps every node, including remote nodes, to whether it is online.
	Online(ctx context.Context) (map[string]bool, error)
}

// Tools is the Cluster that Pacemaker's tools speak of, or ours by their names.
type Tools struct{}

func tool(ctx context.Context, name string, args ...string) (string, error) {
	out, err := exec.CommandContext(ctx, name, args...).Output()
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		err = fmt.Errorf("%w: %s", err, strings.TrimSpace(string(exit.Stderr)))
	}
	if err != nil {
		return "", fmt.Errorf("%s %s: %w", name, strings.Join(args, " "), err)
	}
	return string(out), nil
}

// Say implements Cluster.
func (Tools) Say(ctx context.Context, name, value string) error {
	args := []string{"-n", name, "-D"}
	if value != "" {
		args = []string{"-n", name, "-U", value}
	}
	_, err := tool(ctx, "attrd_updater", args...)
	return err
}

// noAttribute is the exit code of attrd_updater for an attribute that no node has.
const noAttribute = 78

// Said implements Cluster.
func (Tools) Said(ctx context.Context, name string) (map[string]string, error) {
	out, err := tool(ctx, "attrd_updater", "-n", name, "-Q", "-A")
	if exit := new(exec.ExitError); errors.As(err, &exit) && exit.ExitCode() == noAttribute {
		return nil, nil
	}
	said := map[string]string{}
	for line := range strings.Lines(out) {
		// Values are not escaped.
		_, rest, _ := strings.Cut(strings.TrimSpace(line), `" host="`)
		node, value, ok := strings.Cut(rest, `" value="`)
		if !ok || !strings.HasSuffix(value, `"`) {
			return nil, fmt.Errorf("attribute %s: cannot parse %q from attrd_updater", name, line)
		}
		if value = strings.TrimSuffix(value, `"`); value != "" { // empty: deleted
			said[node] = value
		}
	}
	return said, err
}

// Members implements Cluster.
func (Tools) Members(ctx context.Context) ([]string, error) {
	out, err := tool(ctx, "crm_node", "-l")
	var members []string
	for line := range strings.Lines(out) {
		f := strings.Fields(line) // id, name, state
		if len(f) < 2 {
			return nil, fmt.Errorf("cannot parse %q from crm_node -l", line)
		}
		members = append(members, f[1])
	}
	if err == nil && len(members) == 0 {
		err = errors.New("crm_node -l listed no nodes")
	}
	return members, err
}

// Node implements Cluster.
func (Tools) Node(ctx context.Context) (string, error) {
	out, err := tool(ctx, "crm_node", "-n")
	if out = strings.TrimSpace(out); err == nil && out == "" {
		err = errors.New("crm_node -n printed no node name")
	}
	return out, err
}

// Note implements Cluster.
func (Tools) Note(ctx context.Context, node, name, value string) error {
	args := []string{"--node", node, "--name", name, "--lifetime", "forever", "--delete"}
	if value != "" {
		args = append(args[:len(args)-1], "--update", value)
	}
	_, err := tool(ctx, "crm_attribute", args...)
	return err
}

// Noted implements Cluster.
func (Tools) Noted(ctx context.Context, name string) (map[string]string, error) {
	out, err := tool(ctx, "cibadmin", "--query", "--scope", "nodes")
	if err != nil {
		return nil, err
	}
	nodes, err := cib.Parse([]byte(out))
	if err != nil {
		return nil, fmt.Errorf("list the cluster nodes: %w", err)
	}
	noted := map[string]string{}
	for n := range nodes.Named("node") {
		n.Walk(func(e *cib.Elem) bool {
			if e.Name() == "nvpair" && e.Get("name") == name {
				noted[n.Get("uname")] = e.Get("value")
			}
			return true
		})
	}
	return noted, nil
}

// queryNodes returns the node list of crm_mon.
func queryNodes(ctx context.Context) (*cib.Elem, error) {
	out, err := tool(ctx, "crm_mon", "--one-shot", "--output-as", "xml", "--include", "none,nodes")
	if err != nil {
		return nil, err
	}
	status, err := cib.Parse([]byte(out))
	if err != nil {
		return nil, fmt.Errorf("read the cluster status: %w", err)
	}
	if status.Path("nodes", "node") == nil {
		return nil, errors.New("cannot determine which nodes are fenced: crm_mon listed no nodes")
	}
	return status.Child("nodes"), nil
}

// Online implements Cluster.
func (Tools) Online(ctx context.Context) (map[string]bool, error) {
	nodes, err := queryNodes(ctx)
	if err != nil {
		return nil, err
	}
	online := map[string]bool{}
	for n := range nodes.Named("node") {
		online[n.Get("name")] = n.Get("online") == "true" && n.Get("unclean") != "true"
	}
	return online, nil
}

// Unclean implements Cluster.
func (Tools) Unclean(ctx context.Context) ([]string, error) {
	nodes, err := queryNodes(ctx)
	if err != nil {
		return nil, err
	}
	var unclean []string
	for n := range nodes.Named("node") {
		if n.Get("unclean") == "true" {
			unclean = append(unclean, n.Get("name"))
		}
	}
	return unclean, nil
}
