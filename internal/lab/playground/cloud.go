package playground

import (
	"context"
	"crypto/rand"
	"embed"
	"errors"
	"fmt"
	"net/netip"
	"os/exec"
	"slices"
	"strings"
	"time"

	"mainstay/blueprint"
	"mainstay/ops"
)

// ScenarioOpenStack has the nodes run an OpenStack control plane, made by "mainstay
// openstack" as on real machines.
const ScenarioOpenStack = "openstack"

// CloudAddress is the virtual address of the control plane.
func CloudAddress() netip.Addr { return Networks()[0].address(100) }

// Ports of the services behind it.
const (
	identityPort = 5000
	imagePort    = 9292
)

// Files of each node: the cloud's description, what the node does before it applies that, and
// the resources of compute nodes.
const (
	cloudDescription = "/root/cloud.conf"
	cloudPreparation = "/root/prepare.sh"
	cloudCompute     = "/root/compute.crm"
)

//go:embed files/cloud
var cloudFiles embed.FS

// cloud is what the scenario's files are filled in with.
type cloud struct {
	facts
	VIP   netip.Addr
	Full  bool
	Admin string // password
}

func newCloud(o Options) *cloud {
	return &cloud{facts: factsOf(o), VIP: CloudAddress(), Full: o.Full, Admin: rand.Text()}
}

// files are those of a node's first boot, the description first.
func (c *cloud) files() ([]file, error) {
	var out []file
	for _, path := range []string{cloudDescription, cloudPreparation, cloudCompute} {
		name := strings.TrimPrefix(path, "/root/")
		raw, err := cloudFiles.ReadFile("files/cloud/" + name)
		if err != nil {
			return nil, err
		}
		text, err := fill(name, string(raw), c)
		if err != nil {
			return nil, err
		}
		out = append(out, file{Path: path, Mode: 0o600, Text: text})
	}
	return append(out, file{Path: "/root/passwords", Mode: 0o600, Text: "admin: " + c.Admin + "\n"}), nil
}

// packages are those of Debian that the scenario needs.
func (c *cloud) packages() ([]string, error) {
	files, err := c.files()
	if err != nil {
		return nil, err
	}
	described, problems := blueprint.Parse([]byte(files[0].Text), cloudDescription)
	if len(problems) > 0 {
		return nil, errors.New(problems[0].String())
	}
	out := append(described.Packages(), "systemd", "resource-agents")
	if c.Full {
		out = append(out, "nova-compute-qemu")
	}
	return out, nil
}

// cloudOptions completes the options for the scenario, or says what is missing.
func (o Options) cloudOptions() (Options, error) {
	if o.Config != "" {
		return o, errors.New("scenario openstack uses its own configuration; load yours afterwards with: mainstay playground exec node1 -- mainstay configure load FILE")
	}
	needed, err := newCloud(o).packages()
	if err != nil {
		return o, err
	}
	// It fails if a package is unknown, and tells of the others all the same.
	installed, _ := exec.Command("dpkg-query", append([]string{"-W", "-f", "${db:Status-Status} ${Package}\n"}, needed...)...).Output()
	missing := slices.DeleteFunc(needed, func(p string) bool { return strings.Contains("\n"+string(installed), "\ninstalled "+p+"\n") })
	if len(missing) > 0 {
		return o, fmt.Errorf("scenario openstack requires %s; install the missing packages with: apt-get install --no-install-recommends %s",
			strings.Join(missing, ", "), strings.Join(missing, " "))
	}
	o.Systemd, o.Plain = true, true
	return o, nil
}

// cloudTimeout bounds the first start: on a small machine, services in Python start slowly.
const cloudTimeout = time.Hour

// cloudFencing is what the cluster has before the cloud is applied. Built-in agents are the
// default of clusters that "mainstay init" makes.
const cloudFencing = "primitive power stonith:fence_playground op monitor interval=60s timeout=20s\nrsc_defaults resource-stickiness=100 built-in=true\n"

// raiseCloud brings the control plane up on the nodes of a cluster that has formed, the way
// of docs/openstack.md.
func (r *Room) raiseCloud(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, cloudTimeout)
	defer cancel()
	if err := r.Load(ctx, []byte(cloudFencing)); err != nil {
		return err
	}
	for _, n := range r.Nodes() {
		if _, err := r.Exec(ctx, n, "/bin/sh", "-c", "sh "+cloudPreparation+" && mainstay openstack apply "+cloudDescription); err != nil {
			return err
		}
	}
	r.step("applied", "generated each node's service settings from %s", cloudDescription)
	first := nodeName(1)
	if err := r.execTo(ctx, first, nil, &steps{room: r, what: "setup"}, "mainstay", "openstack", "setup", cloudDescription); err != nil {
		return err
	}
	if _, err := r.ExecInput(ctx, first, []byte(firstSQL), "mariadb"); err != nil {
		return err
	}
	if r.cloud.Full {
		r.step("compute", "configuring each node as a compute node")
		if _, err := r.Exec(ctx, first, "/bin/sh", "-ec", "mainstay configure load "+cloudCompute+"; "+mapHosts(len(r.machines))); err != nil {
			return err
		}
	}
	if err := r.WaitFor(ctx, cloudTimeout, "the services to start on all nodes", r.CloudWhole); err != nil {
		return err
	}
	r.step("running", "%s", r.summary(ctx))
	r.step("cloud", "to request a token, run: mainstay playground exec node1 -- sh -c '. /etc/mainstay/openrc; openstack token issue'")
	return nil
}

// mapHosts is a script that ends when Nova's cell has so many compute nodes. Nova itself looks every five minutes.
func mapHosts(n int) string {
	const manage = "runuser -u nova -- nova-manage cell_v2 "
	return fmt.Sprintf("until [ $(%[1]slist_hosts | grep -c cell1) = %d ]; do %[1]sdiscover_hosts; done", manage, n)
}

// steps tells each line that is written to it as a step.
type steps struct {
	room *Room
	what string
	rest string
}

func (s *steps) Write(p []byte) (int, error) {
	lines := strings.Split(s.rest+string(p), "\n")
	for _, l := range lines[:len(lines)-1] {
		s.room.step(s.what, "%s", l)
	}
	s.rest = lines[len(lines)-1]
	return len(p), nil
}

// CloudWhole tells whether every service runs on every node.
func (r *Room) CloudWhole(s *ops.Status) bool {
	if !settled(s) || online(s) != len(r.machines) {
		return false
	}
	for _, res := range s.Cluster.Resources {
		if strings.HasSuffix(res.ID, "-clone") && res.NodesRunning != len(r.machines) {
			return false
		}
	}
	return true
}
