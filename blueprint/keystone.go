package blueprint

import (
	"fmt"
	"strconv"
	"time"
)

const (
	keystonePort = 5000
	keystoneConf = "/etc/keystone/keystone.conf"
)

func keystoneService() service {
	api := program{"keystone", keystoneConf}.api("keystone", "Keystone, the identity service", keystonePort, "/healthcheck", "",
		frontend{name: "keystone", unit: "keystone", flags: closing, quick: true})
	api.Program, api.IssuesTokens = "keystone-all", true
	return service{name: "keystone", databases: []string{"keystone"}, kind: "identity", path: "/v3", daemons: []Daemon{api}, files: keystone, steps: keystoneSteps,
		credentials: []Credential{databaseCredential("keystone", keystoneConf, "database"), adminCredential()}}
}

func keystone(s *site) []File {
	out := append(s.uwsgi("keystone"), lines(keystoneConf, "root:keystone", 0o640, " = ",
		s.sql("database", "keystone", "keystone"),
		s.shared(), limitCacheTimes(), in("token", "provider", "fernet"), s.cacheNoTokens(),
		in("oslo_middleware", "enable_proxy_headers_parsing", "true")))
	if s.machine.NoAppArmor { // Debian's file asks for it, and the service would not start
		out = append(out, lines("/etc/keystone/keystone-uwsgi.ini", "root:root", 0o644, " = ",
			in("uwsgi", "plugins", "python3"), []setting{{section: "uwsgi", key: "apparmor-profile", gone: true}}))
	}
	for _, folder := range []string{"fernet-keys", "credential-keys"} {
		for _, n := range []string{"0", "1"} { // 0 is the staged key, 1 the primary one
			f := whole("/etc/keystone/"+folder+"/"+n, "keystone:keystone", 0o600, s.secrets.fernet(folder+"/"+n))
			f.Secret, f.Once = true, true
			out = append(out, f)
		}
	}
	return out
}

// limitCacheTimes lets every cache entry of Keystone expire after five seconds. A memcached that
// stalls misses invalidations, and would otherwise serve a disabled user or a revoked role for up
// to an hour. A token costs six times the CPU without the cache, so entries must outlive even a
// slow request, or an overloaded Keystone would never catch up.
func limitCacheTimes() []setting {
	const seconds = "5"
	out := in("cache", "expiration_time", seconds)
	for _, section := range []string{"domain_config", "identity", "receipt", "revoke"} { // these have defaults of their own
		out = append(out, in(section, "cache_time", seconds)...)
	}
	return out
}

// keystoneSteps leave Keystone's endpoints to the catalog step: the bootstrap command would
// replace an https URL with an http one.
func keystoneSteps(s *site) []Step {
	admin := s.bootstrapAdmin("create the admin user")
	return []Step{stepAs("keystone", "migrate the keystone database", "keystone-manage", "db_sync").
		migrating("keystone"), admin}
}

// bootstrapAdmin creates the admin user, or sets its password without needing the old one.
func (s *site) bootstrapAdmin(title string) Step {
	admin := stepAs("keystone", title, "keystone-manage", "bootstrap", "--bootstrap-region-id", s.Region)
	admin.Env = []string{"OS_BOOTSTRAP_PASSWORD=" + s.secrets.Of("admin")}
	return admin
}

// FirstStagedKey returns key 0 of a new repository, such as "fernet-keys".
func (s Secrets) FirstStagedKey(repository string) string { return s.fernet(repository + "/0") }

// ReadTokenLifetime returns how long Keystone with this keystone.conf may have to decrypt a token.
// That includes the time for which services can still use an expired token.
func ReadTokenLifetime(config string) (time.Duration, error) {
	f := readINI(config)
	var total time.Duration
	for _, option := range [][2]string{{"expiration", "3600"}, {"allow_expired_window", "172800"}} {
		text, ok := f.get("token", option[0])
		if !ok || text == "" {
			text = option[1]
		}
		seconds, err := strconv.ParseUint(unquote(text), 10, 32)
		if err != nil {
			return 0, fmt.Errorf("invalid %s %q in [token]: expected a number of seconds", option[0], text)
		}
		total += time.Duration(seconds) * time.Second
	}
	return total, nil
}
