package blueprint

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/conf"
)

// The client ports of OVN's databases.
const (
	northboundPort = 6641
	southboundPort = 6642
)

const (
	ovnMaintenance   = "neutron-ovn-maintenance-worker"
	ovnMetadataAgent = "neutron-ovn-metadata-agent"
	chassisUnit      = "openstack-chassis.service"

	// probeInterval is the silence, in milliseconds, after which a client probes its database server.
	// It moves to another server after twice that time; Neutron's default takes two minutes.
	probeInterval = "10000"
)

func (r *reader) readNetwork(p conf.Pair) { r.cloud.OVN = r.choice(p, "openvswitch", "ovn") == 1 }

func usesOVN(c *Cloud) bool { return c.OVN }

func usesAgents(c *Cloud) bool { return !c.OVN }

// ovnDaemons are what the controllers run for OVN. ovn-controller is not among them: like Open
// vSwitch, it starts at boot, so that instances keep their network whatever the cluster does.
func ovnDaemons(neutron program) []Daemon {
	database := func(kind string) Daemon {
		return Daemon{Agent: "ovn-" + kind, packages: []string{"ovn-central", "ovn-host"}, otherUnits: []string{"ovn-ovsdb-server-" + kind}, when: usesOVN,
			definition: func(c *Cloud) string {
				var members []string
				for _, n := range c.Nodes {
					members = append(members, n.Name+"="+n.Address.String())
				}
				params := fmt.Sprintf("database=%s members=%q", kind, strings.Join(members, " "))
				if c.InternalTLS {
					params += " certificate=" + OVNCertificate + " ca_file=" + InternalAuthority
				}
				return "ocf:mainstay:ovn-database params " + params + " " + data
			}}
	}
	northd := systemdDaemon("ovn-northd", "ovn-northd") // a lock in the database makes one of them active
	northd.otherUnits, northd.when = []string{"ovn-central"}, usesOVN
	maintenance := neutron.daemon(ovnMaintenance, "Neutron's maintenance worker for OVN")
	maintenance.generatedUnit, maintenance.packages, maintenance.when = true, []string{}, usesOVN
	metadata := neutron.daemon(ovnMetadataAgent, "Neutron's metadata agent for OVN")
	metadata.User, metadata.ExtraConfig, maintenance.ExtraConfig = "root", ovnMetadataConf, ml2Conf
	metadata.when = func(c *Cloud) bool { return c.OVN && c.Hyperconverged }
	return []Daemon{database("nb"), database("sb"), northd, maintenance, metadata}
}

// CheckNetwork rejects a choice of the key "network" that cannot work. root is the cluster's CIB, or nil.
func (c *Cloud) CheckNetwork(root *cib.Elem) []conf.Problem {
	other := c.resource("ovn-nb")
	if c.OVN {
		other = c.resource("neutron-l3-agent")
	}
	deployed := false
	c.topology().findGenerated(root).Walk(func(e *cib.Elem) bool {
		deployed = deployed || e.ID() == other
		return true
	})
	switch {
	case !c.Has("neutron"):
	case deployed:
		return []conf.Problem{c.problemAt(conf.Error, "network", "restore the previous value, or deploy a new cloud",
			"the cloud is deployed with the other network backend, and its networks would stop working")}
	case c.OVN && c.Release != 0 && c.Release < Epoxy:
		return []conf.Problem{c.problemAt(conf.Error, "network", "use Debian 13, or delete this line", "OVN requires OpenStack %s or later, but %s is installed", Epoxy, c.Release)}
	}
	return nil
}

// keepBackend guards an image or an adopted cloud, whose backend no CIB shows. Debian's own file
// selects the agents, so only a file with OVN's databases tells anything.
func keepBackend(ml2 File) File {
	ml2.guard = func(have string) error {
		if servers, _ := ReadOption(have, "ovn", "ovn_nb_connection"); servers != "" {
			return errors.New("the node is configured for OVN\n  remedy: add \"network: ovn\" to the description")
		}
		return nil
	}
	return ml2
}

// ReplacesAgents reports whether the cloud uses OVN, but a file's text was generated for Neutron's agents.
func (c *Cloud) ReplacesAgents(path, text string) bool {
	if !c.OVN || path != neutronConf {
		return false
	}
	agents, _ := ReadOption(text, "DEFAULT", "max_l3_agents_per_router")
	plugins, _ := ReadOption(text, "DEFAULT", "service_plugins")
	return agents != "" && !slices.Contains(splitList(plugins), "ovn-router")
}

// listRemotes returns the addresses of a database's servers.
func (c *Cloud) listRemotes(port int) string {
	var out []string
	for _, n := range c.Nodes {
		out = append(out, fmt.Sprintf("%s:%s:%d", c.transport(), n.Address, port))
	}
	return strings.Join(out, ",")
}

func ovnFiles(s *site) []File {
	flags := append(s.ovnTLSFlags(),
		"--ovnnb-db="+s.listRemotes(northboundPort), "--ovnsb-db="+s.listRemotes(southboundPort))
	// Unless this file exists, stopping Debian's ovn-northd.service also stops both databases.
	northd := whole("/etc/ovn/ovn-northd-db-params.conf", "root:root", 0o644, strings.Join(flags, " ")+"\n")
	ml2 := lines(ml2Conf, "root:neutron", 0o640, " = ",
		listItems("ml2", "mechanism_drivers", "ovn"),
		removed(listItems("ml2", "mechanism_drivers", "openvswitch", "l2population")), // Debian's
		in("ml2_type_geneve", "max_header_size", "38"), unset(in("ml2_type_geneve", "vni_ranges", "1:65536")),
		in("ovn", "ovn_nb_connection", s.listRemotes(northboundPort), "ovn_sb_connection", s.listRemotes(southboundPort), "ovn_metadata_enabled", "true"),
		reconnectSettings(), s.ovnTLSSettings("nb", "sb"))
	ml2 = amend(ml2, func(f *ini) {
		replaceItems(f, "ml2", "type_drivers", "flat,geneve", map[string]string{"vxlan": "geneve"})
		replaceItems(f, "ml2", "tenant_network_types", "geneve", map[string]string{"vxlan": "geneve"})
	})
	server := []string{"neutron-server", periodicWorkers, ovnMaintenance}
	out := slices.Concat(s.readOnlyBy([]File{northd}, "ovn-northd"), s.readOnlyBy([]File{amend(s.neutronServerFile(), selectOVNPlugins), ml2}, server...),
		s.runNeutronWorker(ovnMaintenance), s.readOnlyBy([]File{s.chassisFile(true).toFile()}))
	if s.Hyperconverged {
		metadata := s.ovnMetadataFile().toFile()
		metadata.Reads = nil
		out = append(out, s.readOnlyBy([]File{metadata}, ovnMetadataAgent)...)
	}
	return out
}

func reconnectSettings() []setting {
	return unset(in("ovn", "ovsdb_probe_interval", probeInterval, "ovsdb_retry_max_interval", "4"))
}

// selectOVNPlugins replaces the service plug-ins that need Neutron's own agents.
func selectOVNPlugins(f *ini) {
	replaceItems(f, "DEFAULT", "service_plugins", "ovn-router", map[string]string{"router": "ovn-router", "metering": ""})
}

// replaceItems changes or deletes items of a list, and keeps the operator's others.
func replaceItems(f *ini, section, key, initial string, replacements map[string]string) {
	have, _ := f.get(section, key)
	var want []string
	for _, item := range splitList(have) {
		if other, found := replacements[item]; found {
			item = other
		}
		if item != "" && !slices.Contains(want, item) {
			want = append(want, item)
		}
	}
	if len(want) == 0 {
		f.set(section, key, initial, " = ")
	} else if !slices.Equal(want, splitList(have)) {
		f.set(section, key, strings.Join(want, ","), " = ")
	}
}

// chassisFile is the unit that connects a host's ovn-controller, which applies a change without a
// restart. The chassis has the host name that Nova uses.
//
// The unit must precede ovs-vswitchd, which resumes the stored BFD sessions within a second. The
// network then waits for it, so it has a timeout and does not wait for basic.target.
func (s *site) chassisFile(gateway bool) BundleFile {
	options := fmt.Sprintf("external_ids:hostname=%%H external_ids:ovn-encap-type=geneve external_ids:ovn-encap-ip=%s \\\n  external_ids:ovn-remote=%s external_ids:ovn-remote-probe-interval=%s",
		s.node.Tunnel, s.listChassisRemotes(), probeInterval)
	if s.InternalTLS {
		options += fmt.Sprintf(" \\\n  -- set-ssl %s %[1]s %s", OVNCertificate, InternalAuthority)
	}
	text := generated + `[Unit]
Description=Connect this host to OVN
Wants=openvswitch-switch.service ovn-host.service
DefaultDependencies=no
After=ovsdb-server.service
Before=ovs-vswitchd.service ovn-controller.service

[Install]
WantedBy=multi-user.target

[Service]
Type=oneshot
TimeoutStartSec=60
ExecStart=/usr/bin/ovs-vsctl --no-wait --timeout=30 set Open_vSwitch . ` + options + `
# Nova plugs its ports through this socket.
ExecStart=/bin/sh -c 'ovs-vsctl get-manager | grep -q ^ptcp:6640 || \
  ovs-vsctl --no-wait -- --id=@m create Manager target=ptcp\\\\:6640\\\\:127.0.0.1 -- add Open_vSwitch . manager_options @m'
# At boot, BFD would attract traffic before ovn-controller has installed any flows. It enables BFD again.
ExecStart=/bin/sh -c 'systemctl --quiet is-active ovn-controller || ovs-vsctl --bare --columns=name find Interface type=geneve | \
  xargs -r printf " -- remove Interface %%s bfd enable" | xargs -r ovs-vsctl --no-wait'
`
	if gateway { // "add" keeps an operator's own value
		text += "ExecStart=/usr/bin/ovs-vsctl --no-wait --timeout=30 add Open_vSwitch . external_ids ovn-cms-options=enable-chassis-as-gw\n"
	}
	return BundleFile{Path: UnitOverrides + chassisUnit, Owner: "root:root", Mode: 0o644, Text: text, Then: []string{"systemctl", "enable", "--now", chassisUnit}}
}

const ovnMetadataConf = "/etc/neutron/neutron_ovn_metadata_agent.ini"

func (s *site) ovnMetadataFile() BundleFile {
	return bundleINI(ovnMetadataConf, "root:neutron", 0o640, s.metadataSettings(),
		in("ovs", "ovsdb_connection", "unix:/run/openvswitch/db.sock"),
		in("ovn", "ovn_sb_connection", s.listChassisRemotes()), reconnectSettings(), s.ovnTLSSettings("sb"))
}

// startOVN starts the databases, without which Neutron's server does not start.
func startOVN(s *site) []Step {
	if !s.OVN {
		return nil
	}
	// The chassis give up on a gateway after 1.25 s without its BFD packets; the default is 3 s.
	// "add" keeps an operator's own values.
	bfd := Step{Title: "set the failure detection of OVN's gateways", Tries: 3, Command: []string{"ovn-nbctl", "--timeout=60", "--db=" + s.listRemotes(northboundPort),
		"add", "NB_Global", ".", "options", "bfd-min-rx=250", "bfd-min-tx=250", "bfd-mult=5"}}
	bfd.Command = slices.Insert(bfd.Command, 1, s.ovnTLSFlags()...)
	return []Step{{Title: "OVN", Start: s.resources([]string{"ovn-nb", "ovn-sb", "ovn-northd"})}, bfd}
}

func ovnConstraints(w *writer) {
	if w.c.OVN {
		w.line("order neutron-after-ovn Optional: ( ovn-nb-clone ovn-sb-clone ) ( ovn-northd-clone neutron-server-clone %s-clone %s-clone )", periodicWorkers, ovnMaintenance)
	}
}

// portEventSettings let an instance start without Neutron's confirmation of its port. For three
// minutes after a controller fails, Neutron still assigns some of OVN's events to its workers.
func (c *Cloud) portEventSettings() []setting {
	if !c.OVN {
		return nil
	}
	return unset(in("DEFAULT", "vif_plugging_is_fatal", "false", "vif_plugging_timeout", "60"))
}
