package blueprint

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"hash/crc32"
	"slices"
	"strings"
)

// The formats of bundles. A bundle has the first one unless it needs a later one, whose additional
// fields an earlier release would ignore.
const (
	BundleVersion        = 1
	BundleVersionStorage = 2
	BundleVersionCustom  = 3
)

// Bundle has the settings of one compute node. A controller renders it, so that the compute node
// needs neither the description nor the seed.
type Bundle struct {
	Version  int          `json:"version"`
	Node     string       `json:"node"`
	Digest   string       `json:"digest"`   // of the content; keyed, because it is stored in the CIB
	Packages []string     `json:"packages"` // Debian's
	Units    []string     `json:"units"`    // that the cluster starts
	Edits    []BundleFile `json:"files"`

	Prerequisites *Prerequisites `json:"prerequisites,omitempty"` // since BundleVersionStorage
	Custom        []Custom       `json:"custom,omitempty"`        // since BundleVersionCustom
}

// BundleFile describes the generated part of one file.
type BundleFile struct {
	Path     string          `json:"path"`
	Owner    string          `json:"owner"`
	Mode     uint32          `json:"mode"`
	Settings []BundleSetting `json:"settings,omitempty"` // of an INI file, or
	Text     string          `json:"text,omitempty"`     // the whole file, or the generated part of haproxy.cfg
	Then     []string        `json:"then,omitempty"`
	Restart  bool            `json:"restart,omitempty"` // a change requires a restart of the services

	// Since BundleVersionStorage:
	Finally   []string `json:"finally,omitempty"`
	Secret    bool     `json:"secret,omitempty"`
	Exclusive bool     `json:"exclusive,omitempty"` // the operator's own file must not be replaced
}

// BundleSetting is one line of an INI file.
type BundleSetting struct {
	Section string `json:"section"`
	Key     string `json:"key"`
	Value   string `json:"value,omitempty"`
	Default bool   `json:"default,omitempty"` // an existing value stays
	Remove  bool   `json:"remove,omitempty"`
}

func bundleINI(path, owner string, mode uint32, parts ...[]setting) BundleFile {
	f := BundleFile{Path: path, Owner: owner, Mode: mode, Restart: true}
	for _, s := range slices.Concat(parts...) {
		f.Settings = append(f.Settings, BundleSetting{s.section, s.key, s.value, s.keep, s.gone})
	}
	return f
}

func (b BundleFile) toFile() File {
	f := whole(b.Path, b.Owner, b.Mode, b.Text)
	if b.Path == Balancer {
		f = block(b.Path, b.Owner, b.Mode, "global\n  log /dev/log local0\n  user haproxy\n  group haproxy\n\n", b.Text)
	}
	if len(b.Settings) > 0 {
		var list []setting
		for _, s := range b.Settings {
			list = append(list, setting{section: s.Section, key: s.Key, value: s.Value, keep: s.Default, gone: s.Remove})
		}
		f = lines(b.Path, b.Owner, b.Mode, " = ", list)
	}
	if b.Exclusive {
		f = keepForeign(f)
	}
	if f.Then, f.Finally, f.Secret = b.Then, b.Finally, b.Secret; b.Restart {
		f.Reads = []string{ComputeResource}
	}
	return f
}

// Files returns the bundle's files in the order in which they are written.
func (b Bundle) Files() (files []File) {
	for _, e := range b.Edits {
		files = append(files, e.toFile())
	}
	return customize(files, b.Custom)
}

// hypervisorPackage is the usual one of the packages that provide nova-compute-hypervisor.
const hypervisorPackage = "nova-compute-kvm"

// ComputeBundle renders the settings of a compute node. They do not depend on other compute nodes.
func (c *Cloud) ComputeBundle(n Node, secrets Secrets) Bundle {
	s := &site{Cloud: c, node: n, secrets: secrets}
	removeDatabase := func(section string) []setting { return []setting{{section: section, key: "connection", gone: true}} }
	agent, _, packages := c.networkAgent()
	b := Bundle{Version: BundleVersion, Node: n.Name, Units: []string{"nova-compute", agent}, Packages: append([]string{hypervisorPackage}, packages...)}
	if c.TLS == TLSAll {
		b.Packages = append(b.Packages, "ca-certificates")
		b.Edits = append(b.Edits, BundleFile{Path: "/usr/local/share/ca-certificates/mainstay-openstack.crt", Owner: "root:root", Mode: 0o644,
			Text: secrets.Certificates[AuthorityFile], Then: []string{"update-ca-certificates"}})
	}
	s.addCertificates(&b)
	if c.proxiesBroker() {
		b.Units, b.Packages = append(b.Units, "haproxy"), append(b.Packages, "haproxy")
		b.Edits = append(b.Edits, BundleFile{Path: Balancer, Owner: "root:root", Mode: 0o644, Text: s.computeBalancer()})
	}
	b.Edits = append(b.Edits,
		bundleINI(novaConf, "root:nova", 0o640, s.novaClientSettings(), removeDatabase("api_database"), removeDatabase("database")),
		s.hypervisorFile(),
		novaStartTimeout(),
		bundleINI(neutronConf, "root:neutron", 0o640, s.bus(), removeDatabase("database")))
	b.Edits = append(b.Edits, s.computeNetworkFiles()...)
	b.Edits = append(b.Edits, s.listenerFile(b.Units))
	s.addStorage(&b)
	s.addCustom(&b)
	text, err := json.Marshal(b)
	if err != nil {
		panic(err) // strings and numbers can always be encoded
	}
	mac := hmac.New(sha256.New, secrets.Key("compute.digest"))
	mac.Write(text)
	b.Digest = hex.EncodeToString(mac.Sum(nil)[:8])
	return b
}

// computeBalancer connects a compute node to one broker, and to another while that one is down.
// Given a list of brokers instead, the services would retry a dead one indefinitely.
func (s *site) computeBalancer() string {
	preferred := s.Nodes[crc32.ChecksumIEEE([]byte(s.node.Name))%uint32(len(s.Nodes))]
	var b strings.Builder
	b.WriteString(balancerDefaults)
	(&site{Cloud: s.Cloud, node: preferred}).broker(&b)
	return b.String()
}

const novaComputeConf = "/etc/nova/nova-compute.conf"

// hypervisorFile has the settings that only nova-compute reads. Instances that were not evacuated
// start again with their host.
func (s *site) hypervisorFile() BundleFile {
	return bundleINI(novaComputeConf, "root:root", 0o644, unset(in("DEFAULT", "resume_guests_state_on_host_boot", "true")),
		in("vnc", "server_listen", s.node.Address.String(), "server_proxyclient_address", s.node.Address.String()),
		s.diskSettings(), s.portEventSettings(), s.migrationSettings())
}

// hypervisorFiles are the additional files of a controller that runs instances.
func (s *site) hypervisorFiles() []File {
	if !s.Hyperconverged {
		return nil
	}
	return Bundle{Edits: append(s.hypervisorStorageFiles(), s.hypervisorFile())}.Files()
}
