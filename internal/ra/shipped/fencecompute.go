package shipped

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/internal/ra/nova"
)

// FenceCompute is the name of the fence agent that notes which compute nodes were cut off.
const FenceCompute = "fence_compute"

// FenceCall is one run of FenceCompute.
type FenceCall struct {
	In       io.Reader // its parameters, "name=value" lines
	Args     []string  // or "-o ACTION"
	Cluster  Cluster
	Out, Err io.Writer
}

func describeFenceCompute() description {
	return description{title: "Requests evacuation of a compute node that another fence device has powered off",
		params: selectParams(cloudAccount + "record_only plug"), renamed: accountNames()}
}

// Run carries out what the cluster asks of the device. It switches nothing off: it stands
// behind the device that does, in the same level of the topology.
func (c FenceCall) Run(ctx context.Context) error {
	given := map[string]string{"action": "off"}
	if len(c.Args) == 2 && c.Args[0] == "-o" {
		given["action"] = c.Args[1]
	} else {
		lines := bufio.NewScanner(c.In)
		for lines.Scan() {
			if name, value, ok := strings.Cut(strings.TrimSpace(lines.Text()), "="); ok {
				given[strings.ReplaceAll(name, "-", "_")] = value
			}
		}
		if err := lines.Err(); err != nil { // an unread action must not default to "off"
			return fmt.Errorf("read parameters: %w", err)
		}
	}
	older := map[string]string{"username": "login", "password": "passwd", "plug": "port", "domain": "compute_domain"}
	r := &resource{description: describeFenceCompute(), Call: Call{Cluster: c.Cluster, Err: c.Err, Env: func(name string) string {
		name = strings.TrimPrefix(name, "OCF_RESKEY_")
		if name == "plug" && given["nodename"] != "" { // the cluster's name, whatever the device calls the node
			return given["nodename"]
		}
		return cmp.Or(given[name], given[older[name]])
	}}}
	switch action := given["action"]; action {
	case "metadata":
		_, err := c.Out.Write(fenceMetadata())
		return err
	case "off":
		return r.cutOff(ctx)
	case "on": // when it may run Nova's compute node again is not for this agent to say
		return nil
	case "monitor", "validate-all":
		if agent.IsTrue(r.param("record_only")) {
			return nil
		}
		_, err := r.account()
		return err
	default:
		return fmt.Errorf("unsupported action %q: expected off, on or monitor", action)
	}
}

// cutOff notes that a node is off. That must be in the cluster's configuration before
// others hear that it was fenced; Nova, which may be away itself, is told now or later.
func (r *resource) cutOff(ctx context.Context) error {
	node := r.param("plug")
	if node == "" {
		return fmt.Errorf("a node name is required; specify plug=NAME")
	}
	if err := r.Cluster.Note(ctx, node, evacuateAttribute, time.Now().UTC().Format(time.RFC3339)); err != nil {
		return err
	}
	if agent.IsTrue(r.param("record_only")) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	if err := r.forceDown(ctx, node); err != nil {
		fmt.Fprintf(r.Err, "cannot mark %s as down in Nova now; this will be retried later: %v\n", node, err)
	}
	return nil
}

func (r *resource) forceDown(ctx context.Context, node string) error {
	cloud, hosts, err := r.openCloud(ctx)
	if err != nil {
		return err
	}
	names := nova.Naming{Domain: r.param("domain")}
	host, err := names.Find(hosts, node)
	if err != nil {
		return err
	}
	if !names.IsExact(host, node) {
		return fmt.Errorf("Nova's host %s may be another machine; set the parameter domain if it is not", host.Name)
	}
	return cloud.ForceDown(ctx, host, true)
}

// fenceMetadata describes the fence agent. It does not offer to list whom it can fence: for
// that it would have to ask Nova, and nobody could be fenced while Nova is away.
func fenceMetadata() []byte {
	s := describeFenceCompute()
	actions := cib.New("actions")
	for _, name := range []string{"off", "on", "monitor", "metadata", "validate-all"} {
		actions = actions.Append(cib.New("action", cib.Attr{Name: "name", Value: name}))
	}
	return cib.New("resource-agent", cib.Attr{Name: "name", Value: FenceCompute}, cib.Attr{Name: "shortdesc", Value: s.title}).
		Append(cib.New("longdesc").WithText(s.title+". This agent does not fence the node itself: list it after the node's power fence device in the same fencing topology level."),
			s.described(), actions).AppendXML([]byte("<?xml version=\"1.0\"?>\n"), true)
}
