package blueprint

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// Credential is a password or key that the passwords file can set, and the places that store it.
type Credential struct {
	Name  string // in the passwords file
	store credentialStore
	user  string

	// path is a generated file that shows the value in use; "" if a change need not be detected.
	path string
	// read returns that value, and the server that it is for. A package's own file names another server.
	read func(text string) (value, server string)
}

// credentialStore is what holds a credential besides the generated files. It decides how the credential changes.
type credentialStore int

const (
	inFilesOnly     credentialStore = iota // a restart changes it
	inDatabase                             // MariaDB accepts two passwords at once
	inBroker                               // a temporary user stands in
	inKeystone                             // likewise
	inKeystoneFixed                        // trusts or stacks refer to the user, so none can stand in
	inKeystoneAdmin                        // no service uses it
	inRunningBroker                        // the members must agree, so it changes only while all are stopped
	inStoredData                           // its file refuses a change; see protect
)

const (
	brokerUser        = "openstack"
	brokerDefinitions = "/etc/rabbitmq/openstack.json"
)

func brokerCredentials() []Credential {
	return []Credential{
		{Name: "rabbitmq", store: inBroker, user: brokerUser, path: brokerDefinitions,
			read: readPattern(`"password_hash": "(.*)"`)},
		{Name: "erlang", store: inRunningBroker, path: "/var/lib/rabbitmq/.erlang.cookie", read: readPattern(`(.+)`)},
	}
}

func adminCredential() Credential {
	return Credential{Name: "admin", store: inKeystoneAdmin, path: Credentials, read: readPattern(`OS_PASSWORD='(.*)'`)}
}

func databaseCredential(user, path, section string) Credential {
	return Credential{Name: user + ".database", store: inDatabase, user: user, path: path,
		read: func(text string) (string, string) {
			u := readURL(text, section, "connection")
			password, _ := u.User.Password()
			return password, u.User.Username() + "@" + u.Hostname() + u.Path
		}}
}

func userCredential(user, path, section string) Credential {
	return Credential{Name: user, store: inKeystone, user: user, path: path, read: func(text string) (string, string) {
		password, _ := ReadOption(text, section, "password")
		return password, readURL(text, section, "auth_url").Hostname()
	}}
}

// usualCredentials are a service's accounts in MariaDB and in Keystone, followed by more.
func usualCredentials(name, path string, more ...Credential) []Credential {
	return append([]Credential{databaseCredential(name, path, "database"),
		userCredential(name, path, "keystone_authtoken")}, more...)
}

// readURL returns an empty URL if the option has no valid one.
func readURL(text, section, key string) *url.URL {
	value, _ := ReadOption(text, section, key)
	if u, err := url.Parse(value); err == nil {
		return u
	}
	return &url.URL{}
}

// readPattern reads a value from a file that is generated as a whole.
func readPattern(pattern string) func(string) (string, string) {
	return func(text string) (value, _ string) {
		if m := regexp.MustCompile(pattern).FindStringSubmatch(text); m != nil {
			value = strings.TrimSpace(m[1])
		}
		return value, ""
	}
}

func (s service) listCredentials(*Cloud) []Credential { return s.credentials }

func (c *Cloud) listCredentials() (out []Credential) {
	for _, component := range c.Components() {
		out = append(out, component.Credentials...)
	}
	return out
}

// listPasswordNames returns the names that the passwords file may have. It may keep the keys of a removed service.
func (c *Cloud) listPasswordNames() (names []string) {
	all := brokerCredentials()
	for _, s := range services() {
		if all = append(all, s.credentials...); c.Has(s.name) {
			names = append(names, s.name, s.name+".database")
		}
	}
	for _, cr := range all {
		if cr.store != inDatabase && cr.store != inKeystone {
			names = append(names, cr.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// findReplaced returns the value that the credential loses if its file changes from have to want, or "".
func (cr Credential) findReplaced(have, want string) string {
	old, oldServer := cr.read(have)
	if value, server := cr.read(want); value == old || server != oldServer {
		return ""
	}
	return old
}

// locksOut reports whether the services or apply itself would be locked out if only the files changed.
func (cr Credential) locksOut() bool { return cr.store == inDatabase || cr.store == inKeystoneAdmin }

// ChangesPassword reports whether a generated file would get another password for the same
// database, or for the admin user.
func ChangesPassword(have, want string) bool {
	for _, s := range services() {
		for _, cr := range s.credentials {
			if cr.locksOut() && cr.findReplaced(have, want) != "" {
				return true
			}
		}
	}
	return false
}
