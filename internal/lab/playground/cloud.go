package playground

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/x509"
	"embed"
	"errors"
	"fmt"
	"io/fs"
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

// Files of each node: the cloud's description, and what the node does before it applies that.
const (
	cloudDescription = "/root/cloud.conf"
	cloudPreparation = "/root/prepare.sh"
)

//go:embed files/cloud
var cloudFiles embed.FS

// PublicCloudAddress is the public address of a control plane with TLS.
func PublicCloudAddress() netip.Addr { return Networks()[1].address(100) }

// cloud is what the scenario's files are filled in with.
type cloud struct {
	facts
	VIP, Public netip.Addr
	Services    []string
	TLS         string
	Admin       string // password

	Passive, OVN, Ceph, Insecure bool

	computes  int            // how many of the nodes only run instances
	authority *x509.CertPool // of a cloud with TLS, once it is applied
}

func newCloud(o Options) *cloud {
	services := "keystone glance"
	if o.Full {
		services += " placement neutron nova cinder"
	}
	return &cloud{facts: factsOf(o), VIP: CloudAddress(), Public: PublicCloudAddress(), TLS: o.TLS, OVN: o.OVN, Ceph: o.Ceph, Admin: rand.Text(), Passive: o.DatabaseDisk != "", computes: o.Computes,
		Insecure: o.Insecure,
		Services: strings.Fields(strings.ReplaceAll(cmp.Or(o.Services, services), ",", " "))}
}

// Has reports whether the cloud has a service.
func (c *cloud) Has(service string) bool { return slices.Contains(c.Services, service) }

// TunnelAddress returns the address from which a node (from 1) tunnels tenant traffic.
func (*cloud) TunnelAddress(node int) netip.Addr {
	return Network{Prefix: netip.MustParsePrefix("10.107.3.0/24")}.Address(node)
}

// fillFile returns a file of files/cloud.
func (c *cloud) fillFile(name string) (string, error) {
	raw, err := cloudFiles.ReadFile("files/cloud/" + name)
	if err != nil {
		return "", err
	}
	return fill(name, string(raw), c)
}

// files are those of a node's first boot, the description first. The preparation script includes
// prepare-SERVICE.sh of each service that has one.
func (c *cloud) files() ([]file, error) {
	var out []file
	for _, path := range []string{cloudDescription, cloudPreparation} {
		text, err := c.fillFile(strings.TrimPrefix(path, "/root/"))
		if err != nil {
			return nil, err
		}
		out = append(out, file{Path: path, Mode: 0o600, Text: text})
	}
	for _, service := range c.Services {
		text, err := c.fillFile("prepare-" + service + ".sh")
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		out[1].Text += text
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
	described.ChooseInternalTLS(true)
	out := append(described.Packages(), "systemd", "resource-agents")
	if c.Has("nova") {
		out = append(out, "nova-compute-qemu")
	}
	if c.Migrates() {
		out = append(out, "openssh-server")
	}
	if c.Ceph {
		out = append(out, "ceph-mon", "ceph-mgr", "ceph-osd", "qemu-block-extra")
	}
	return out, nil
}

// cloudOptions completes the options for the scenario, or says what is missing.
func (o Options) cloudOptions() (Options, error) {
	if o.Config != "" {
		return o, errors.New("scenario openstack uses its own configuration; load yours afterwards with: mainstay playground exec node1 -- mainstay configure load FILE")
	}
	if !slices.Contains([]string{"", "public", "all"}, o.TLS) {
		return o, fmt.Errorf("invalid --tls %q: expected public or all", o.TLS)
	}
	if o.Computes < 0 || o.Computes >= o.Nodes || o.Computes > 0 && !newCloud(o).Has("nova") {
		return o, fmt.Errorf("invalid --computes %d: it requires the service nova, and fewer compute nodes than --nodes", o.Computes)
	}
	if o.Ceph && !newCloud(o).Has("glance") {
		return o, errors.New("--ceph requires the service glance")
	}
	needed, err := newCloud(o).packages()
	if err != nil {
		return o, err
	}
	// It fails if a package is unknown, and tells of the others all the same.
	installed, _ := exec.Command("dpkg-query", append([]string{"--admindir=" + o.Root + "/var/lib/dpkg", "-W", "-f", "${db:Status-Status} ${Package}\n"}, needed...)...).Output()
	missing := slices.DeleteFunc(needed, func(p string) bool { return strings.Contains("\n"+string(installed), "\ninstalled "+p+"\n") })
	if len(missing) > 0 {
		return o, fmt.Errorf("scenario openstack requires %s; install the missing packages with: apt-get install --no-install-recommends %s",
			strings.Join(missing, ", "), strings.Join(missing, " "))
	}
	o.Systemd, o.Plain = true, true
	return o, nil
}

// cloudTimeout bounds the first start: on a small machine, services in Python start slowly.
const cloudTimeout = 3 * time.Hour

// cloudFencing is what the cluster has before the cloud is applied. Built-in agents are the
// default of clusters that "mainstay init" makes.
const cloudFencing = "primitive power stonith:fence_playground op monitor interval=60s timeout=20s\nrsc_defaults resource-stickiness=100 built-in=true\n"

// raiseCloud brings the control plane up on the nodes of a cluster that has formed, the way
// of docs/openstack.md.
func (r *Room) raiseCloud(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, cloudTimeout)
	defer cancel()
	if err := r.startCeph(); err != nil {
		return err
	}
	if err := r.Load(ctx, []byte(cloudFencing)); err != nil {
		return err
	}
	if err := r.prepareSharedDisks(ctx); err != nil {
		return err
	}
	apply := "mainstay openstack apply --all " + cloudDescription
	if len(r.cloud.Controllers()) < 3 {
		apply += " --force"
	}
	for _, n := range r.Nodes() {
		if _, err := r.Exec(ctx, n, "/bin/sh", "-c", "sh "+cloudPreparation); err != nil {
			return err
		}
	}
	if err := r.awaitCeph(ctx); err != nil {
		return err
	}
	if _, err := r.Exec(ctx, nodeName(1), "/bin/sh", "-c", apply); err != nil {
		return err
	}
	if err := r.configureComputes(ctx); err != nil {
		return err
	}
	r.step("applied", "generated each node's service settings from %s", cloudDescription)
	first := nodeName(1)
	if err := r.execTo(ctx, first, nil, &steps{room: r, what: "setup"}, "mainstay", "openstack", "setup", cloudDescription); err != nil {
		return fmt.Errorf("%w: %w", errSetup, err)
	}
	if err := r.readCloudAuthority(ctx); err != nil {
		return err
	}
	if _, err := r.ExecInput(ctx, first, []byte(firstSQL), "mariadb"); err != nil {
		return err
	}
	if err := r.WaitFor(ctx, cloudTimeout, "the services to start on all nodes", r.CloudWhole); err != nil {
		return fmt.Errorf("%w: %w", errSetup, err)
	}
	r.step("running", "%s", r.summary(ctx))
	r.step("cloud", "to request a token, run: mainstay playground exec node1 -- sh -c '. /etc/mainstay/openrc; openstack token issue'")
	return nil
}

// readCloudAuthority makes the clients trust the cloud's generated CA.
func (r *Room) readCloudAuthority(ctx context.Context) error {
	if r.cloud.TLS == "" {
		return nil
	}
	text, err := r.Exec(ctx, nodeName(1), "cat", blueprint.AuthorityFile)
	r.cloud.authority = x509.NewCertPool()
	r.cloud.authority.AppendCertsFromPEM(text)
	return err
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
		if strings.HasSuffix(res.ID, "-clone") && res.NodesRunning != r.cloud.countInstances(res.ID) {
			return false
		}
	}
	return true
}
