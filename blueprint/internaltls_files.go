package blueprint

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"slices"
	"strings"

	"mainstay/internal/pure/pki"
)

// MemberCertificates maps the files of a controller's certificates for internal TLS to the
// addresses at which clients reach its servers, the node's own first.
func (c *Cloud) MemberCertificates(n Node) map[string][]string {
	if !c.InternalTLS {
		return nil
	}
	addresses := []string{n.Address.String(), c.Address.Addr().String(), "127.0.0.1"}
	out := map[string][]string{DatabaseCertificate: addresses, BrokerCertificate: addresses}
	if c.securesOVN() {
		out[OVNCertificate] = addresses[:1]
	}
	return out
}

func (c *Cloud) securesOVN() bool { return c.InternalTLS && c.OVN && c.Has("neutron") }

// memberCertificateFiles precede the settings that name them.
func (s *site) memberCertificateFiles() []File {
	if !s.InternalTLS {
		return nil
	}
	out := []File{s.internalAuthorityFile().toFile()}
	add := func(path, group string, agents ...string) {
		f := whole(path, "root:"+group, 0o640, s.secrets.Certificates[path])
		f.Secret, f.Reads = true, s.resources(agents)
		out = append(out, f)
	}
	add(DatabaseCertificate, "mysql", s.topology().databaseAgent())
	add(BrokerCertificate, "rabbitmq", "rabbitmq")
	if s.securesOVN() {
		add(OVNCertificate, "neutron")
		out = append(out, whole(chassisAuthority, "root:root", 0o644,
			s.secrets.deriveChassisAuthority().CertificatePEM))
	}
	return out
}

func (s *site) internalAuthorityFile() BundleFile {
	text := s.secrets.Certificates[InternalAuthority]
	return BundleFile{Path: InternalAuthority, Owner: "root:root", Mode: 0o644, Text: text}
}

func (c *Cloud) databaseTLSSettings() []setting {
	if !c.InternalTLS {
		return nil
	}
	return in("mysqld", "ssl_ca", InternalAuthority, "ssl_cert", DatabaseCertificate, "ssl_key", DatabaseCertificate)
}

// galeraTLSSettings cover replication and incremental transfers. A full transfer runs in stunnel,
// with the server's certificate.
func (c *Cloud) galeraTLSSettings() []setting {
	if !c.InternalTLS {
		return nil
	}
	return append(providerOptions("socket.ssl=yes", "socket.ssl_ca="+InternalAuthority,
		"socket.ssl_cert="+DatabaseCertificate, "socket.ssl_key="+DatabaseCertificate),
		in("sst", "ssl-mode", "VERIFY_CA")...)
}

// transport begins the addresses of Galera and OVN.
func (c *Cloud) transport() string {
	if c.InternalTLS {
		return "ssl"
	}
	return "tcp"
}

// brokerListener keeps its port with TLS, so that firewalls and stored URLs stay valid. Clients
// authenticate with their password.
func (s *site) brokerListener() []setting {
	address := s.listens() + ":5672"
	plain := in("", "listeners.tcp.1", address)
	if !s.InternalTLS {
		return plain
	}
	return append(removed(plain), in("", "listeners.tcp", "none", "listeners.ssl.1", address,
		"ssl_options.cacertfile", InternalAuthority,
		"ssl_options.certfile", BrokerCertificate, "ssl_options.keyfile", BrokerCertificate)...)
}

func (c *Cloud) brokerClientTLSSettings() []setting {
	if !c.InternalTLS {
		return nil
	}
	return in(rabbitSection, "ssl", "true", "ssl_ca_file", InternalAuthority)
}

// secureDistribution adds mutual TLS between the brokers, and for their command-line tools, to
// rabbitmq-env.conf. It keeps the operator's other arguments.
func (c *Cloud) secureDistribution(environment File) []File {
	if !c.InternalTLS {
		return []File{environment}
	}
	common := fmt.Sprintf("{cacertfile, %q}, {certfile, %q}, {verify, verify_peer}",
		InternalAuthority, BrokerCertificate)
	options := fmt.Sprintf("[{server, [%s, {fail_if_no_peer_cert, true}]},\n {client, [%[1]s]}].\n", common)
	return []File{whole(distributionOptions, "root:root", 0o644, options), amend(environment, func(f *ini) {
		for _, key := range listDistributionKeys() {
			if value, _ := f.get("", "RABBITMQ_"+key); value != "" { // it takes precedence
				key = "RABBITMQ_" + key
			}
			value, _ := f.get("", key)
			f.set("", key, addDistributionTLS(value), "=")
		}
	})}
}

const distributionOptions = "/etc/rabbitmq/openstack-distribution.config"

func listDistributionKeys() []string { return []string{"SERVER_ADDITIONAL_ERL_ARGS", "CTL_ERL_ARGS"} }

func addDistributionTLS(value string) string {
	const arguments = "-proto_dist inet_tls -ssl_dist_optfile " + distributionOptions
	if strings.Contains(value, arguments) {
		return value
	}
	return `"` + arguments + ` "` + value // the shell joins adjacent strings, however the operator has quoted theirs
}

// keepDistributionTLS completes Erlang arguments from the description. Without TLS, a broker could
// reach neither its peers nor its tools.
func (c *Cloud) keepDistributionTLS(x Custom) Custom {
	if c.InternalTLS && slices.Contains(listDistributionKeys(), strings.TrimPrefix(x.Key, "RABBITMQ_")) {
		x.Value = addDistributionTLS(x.Value)
	}
	return x
}

// encryptCachedTokens keeps a client of memcached from reading or forging a token's validation.
// Services with the same secret share their entries.
func (s *site) encryptCachedTokens(secret string) []setting {
	if !s.InternalTLS {
		return nil
	}
	return in("keystone_authtoken", "memcache_security_strategy", "ENCRYPT",
		"memcache_secret_key", s.secrets.inFile(secret))
}

// cacheNoTokens applies to Keystone, which cannot encrypt its cache, and would store usable tokens there.
func (c *Cloud) cacheNoTokens() (out []setting) {
	if c.InternalTLS {
		for _, section := range []string{"token", "receipt"} {
			out = append(out, in(section, "caching", "false", "cache_on_issue", "false")...)
		}
	}
	return out
}

func (c *Cloud) horizonDatabaseTLS() string {
	if !c.InternalTLS {
		return ""
	}
	return `DATABASES["default"]["OPTIONS"] = {"ssl": {"ca": "` + InternalAuthority + `"}}` + "\n"
}

// ovnTLSFlags are those of OVN's programs.
func (c *Cloud) ovnTLSFlags() []string {
	if !c.InternalTLS {
		return nil
	}
	return []string{"--private-key=" + OVNCertificate, "--certificate=" + OVNCertificate,
		"--ca-cert=" + InternalAuthority}
}

// ovnTLSSettings are Neutron's, for the databases "nb" and "sb".
func (c *Cloud) ovnTLSSettings(databases ...string) (out []setting) {
	if c.InternalTLS {
		for _, d := range databases {
			out = append(out, in("ovn", "ovn_"+d+"_private_key", OVNCertificate,
				"ovn_"+d+"_certificate", OVNCertificate,
				"ovn_"+d+"_ca_cert", InternalAuthority)...)
		}
	}
	return out
}

// ovsdb-server has one CA for its clients and for Raft, so any client could join its cluster. The
// compute nodes therefore have their own CA, which only a proxy of the southbound database trusts.
const chassisAuthority = tlsDirectory + "chassis-ca.pem"

func (s Secrets) deriveChassisAuthority() *pki.Identity {
	return must(pki.Issue(pki.DescribeAuthority("Mainstay chassis CA"), s.Key("chassis.authority"), nil))
}

const chassisProxy = "openstack-chassis"

// writeChassisProxy forwards to the local server only, because OVN's clients choose among the servers.
func (s *site) writeChassisProxy(b *strings.Builder) {
	if !s.securesOVN() {
		return
	}
	const verify = "ssl crt " + OVNCertificate + " verify required ca-file "
	fmt.Fprintf(b, "\nlisten %s from openstack\n  bind %s:%d %s\n",
		chassisProxy, s.node.Address, chassisPort, verify+chassisAuthority)
	// A busy server is late with its handshake. ovsdb-server aborts one that resumes a session.
	fmt.Fprintf(b,
		"  mode tcp\n  option tcplog\n  retries 0\n  timeout connect 30s\n  server %s %s:%d %s no-ssl-reuse\n",
		s.node.Name, s.node.Address, southboundPort, verify+InternalAuthority)
}

// listChassisRemotes returns where this host's agents reach the southbound database.
func (s *site) listChassisRemotes() string {
	if s.InternalTLS && !slices.Contains(listNames(s.Nodes), s.node.Name) {
		return s.listRemotes(chassisPort)
	}
	return s.listRemotes(southboundPort)
}

// addCertificates begins the bundle of a compute node. Its certificate does not expire, because
// nothing on that node could renew it.
func (s *site) addCertificates(b *Bundle) {
	if s.InternalTLS {
		b.Edits = append(b.Edits, s.internalAuthorityFile())
	}
	if s.securesOVN() {
		template := x509.Certificate{Subject: pkix.Name{CommonName: s.node.Name},
			KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}
		own := must(pki.Issue(template, s.secrets.Key("chassis.host."+s.node.Name), s.secrets.deriveChassisAuthority()))
		b.Version = BundleVersionStorage // for Secret
		b.Edits = append(b.Edits, BundleFile{Path: OVNCertificate, Owner: "root:neutron", Mode: 0o640,
			Text: own.CertificatePEM + own.KeyPEM, Secret: true})
	}
}
