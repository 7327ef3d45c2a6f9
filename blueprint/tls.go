package blueprint

import (
	"slices"
	"strings"

	"mainstay/conf"
)

// TLS selects the virtual addresses on which HAProxy terminates TLS.
type TLS string

// The values of the description's key "tls".
const (
	TLSOff    TLS = "off"
	TLSPublic TLS = "public"
	TLSAll    TLS = "all"
)

// Enabled reports whether at least the public address uses TLS.
func (t TLS) Enabled() bool { return t == TLSPublic || t == TLSAll }

// The files of a controller that uses TLS. A certificate's file also contains its key.
const (
	PublicCertificate   = "/etc/haproxy/openstack-public.pem"
	InternalCertificate = "/etc/haproxy/openstack-internal.pem"
	AuthorityFile       = "/etc/mainstay/openstack-ca.pem"
)

func (r *reader) readTLS(p conf.Pair) {
	switch strings.Join(splitList(strings.ToLower(p.Value)), " ") {
	case "off", "no", "false", "none":
		r.cloud.TLS = TLSOff
	case "public", "on", "yes", "true":
		r.cloud.TLS = TLSPublic
	case "all", "internal", "public internal", "internal public":
		r.cloud.TLS = TLSAll
	default:
		r.fail(p.Line, p.Name, "use public, all or off", "invalid value %q", p.Value)
	}
}

func (r *reader) readCertificate(p conf.Pair) {
	paths := splitList(p.Value)
	if len(paths) == 0 {
		r.fail(p.Line, p.Name, "list the PEM files of the certificate, its chain and its key", "no file is specified")
	}
	for _, path := range paths {
		r.cloud.Certificate = append(r.cloud.Certificate, r.path(conf.Pair{Name: p.Name, Value: path, Line: p.Line}))
	}
}

// checkTLS validates the combination of the TLS keys with the addresses and the mode.
func (r *reader) checkTLS(seen map[string]int) {
	c := r.cloud
	proxied := c.topology().proxiesInternalAddress()
	const public = "add a line such as public: 203.0.113.5/24 cloud.example.org"
	switch {
	case len(c.Certificate) > 0 && c.TLS == TLSOff:
		r.fail(seen["certificate"], "certificate", "delete this line or the line \"tls: off\"", "not used without TLS")
	case len(c.Certificate) > 0 && !c.hasPublicAddress() && (c.Host == "" || !proxied):
		r.fail(seen["certificate"], "certificate", public, "the certificate is for the public address, but there is none")
	case c.TLS == TLSAll && !proxied:
		r.fail(seen["tls"], "tls", "use \"tls: public\" with a public address", "in an active/passive cloud, the services listen on the internal address themselves, without TLS")
	case c.TLS == TLSPublic && !c.hasPublicAddress():
		r.fail(seen["tls"], "tls", public+", or use \"tls: all\"", "there is no separate public address")
	}
}

// defaultTLS is the setting of a new cloud whose description has none.
func (c *Cloud) defaultTLS() TLS {
	switch {
	case c.hasPublicAddress():
		return TLSPublic
	case c.Host != "" && c.topology().proxiesInternalAddress(): // users and services share the address and its ports
		return TLSAll
	}
	return TLSOff
}

// listCertificates returns the files that HAProxy serves on each address, the default one first.
func (c *Cloud) listCertificates() (internal, public []string) {
	if c.TLS == TLSAll {
		internal = []string{InternalCertificate}
	}
	if c.TLS.Enabled() && c.hasPublicAddress() {
		public = []string{PublicCertificate}
	} else if c.TLS == TLSAll && c.Host != "" {
		internal = append(internal, PublicCertificate)
	}
	return internal, public
}

// CertificateNames maps each certificate file of the cloud to the names that it must be valid for.
func (c *Cloud) CertificateNames() map[string][]string {
	internal, public := c.listCertificates()
	out := map[string][]string{}
	for _, path := range slices.Concat(internal, public) {
		out[path] = []string{c.Address.Addr().String()}
		if path == PublicCertificate {
			out[path] = slices.Compact([]string{c.PublicHost(), c.Public.Addr().String()})
		}
	}
	return out
}

func certificateFiles(s *site) []File {
	var out []File
	internal, public := s.listCertificates()
	for _, path := range slices.Concat(internal, public) {
		f := whole(path, "root:root", 0o600, s.secrets.Certificates[path])
		f.Secret = true
		out = append(out, f)
	}
	authority := s.secrets.Certificates[AuthorityFile]
	if authority != "" {
		out = append(out, whole(AuthorityFile, "root:root", 0o644, authority))
	}
	if s.TLS == TLSAll { // every client library of every service reads the system's CAs
		f := whole("/usr/local/share/ca-certificates/mainstay-openstack.crt", "root:root", 0o644, authority)
		f.Then = []string{"update-ca-certificates"}
		out = append(out, f)
	}
	return out
}

// FindDowngrade returns a line of a file that uses TLS now and would not after the change, or "".
func FindDowngrade(have, want string) string {
	after := strings.Split(Outline(want), "\n")
	for _, line := range strings.Split(Outline(have), "\n") {
		plain := strings.ReplaceAll(line, "https://", "http://")
		if bind, _, found := strings.Cut(line, " ssl "); found && strings.HasPrefix(strings.TrimSpace(line), "bind ") {
			plain = bind
		}
		if plain != line && !slices.Contains(after, line) && slices.Contains(after, plain) {
			return strings.TrimSpace(line)
		}
	}
	return ""
}
