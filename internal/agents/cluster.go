package agents

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"

	"mainstay/cib"
)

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
		var attribute, node, value string
		if _, err := fmt.Sscanf(line, "name=%q host=%q value=%q", &attribute, &node, &value); err == nil {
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
		if f := strings.Fields(line); len(f) > 1 { // id, name, state
			members = append(members, f[1])
		}
	}
	return members, err
}

// Node implements Cluster.
func (Tools) Node(ctx context.Context) (string, error) {
	out, err := tool(ctx, "crm_node", "-n")
	return strings.TrimSpace(out), err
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
		return nil, fmt.Errorf("nodes of the cluster: %w", err)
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

// Unclean implements Cluster.
func (Tools) Unclean(ctx context.Context) ([]string, error) {
	out, err := tool(ctx, "crm_mon", "--one-shot", "--output-as", "xml", "--include", "none,nodes")
	if err != nil {
		return nil, err
	}
	status, err := cib.Parse([]byte(out))
	if err != nil {
		return nil, fmt.Errorf("status of the cluster: %w", err)
	}
	var unclean []string
	for n := range status.Child("nodes").Named("node") {
		if n.Get("unclean") == "true" {
			unclean = append(unclean, n.Get("name"))
		}
	}
	return unclean, nil
}
