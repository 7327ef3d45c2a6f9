package blueprint

import (
	"encoding/base64"
	"errors"
	"strings"
)

const (
	barbicanPort = 9311
	barbicanConf = "/etc/barbican/barbican.conf"
	barbicanKey  = "barbican.kek"
)

func barbicanService() service {
	api := program{"barbican", barbicanConf}.api("barbican-api", "Barbican, the key manager", barbicanPort, "/healthcheck", "/v1/secrets?limit=1",
		frontend{name: "barbican", unit: "barbican-api", quick: true})
	return service{name: "barbican", optional: true, databases: []string{"barbican"}, kind: "key-manager",
		credentials: usualCredentials("barbican", barbicanConf, Credential{Name: barbicanKey, store: inStoredData}),
		daemons:     []Daemon{api}, files: barbican,
		steps: func(*site) []Step {
			return []Step{stepAs("barbican", "migrate the barbican database", "barbican-manage", "db", "upgrade").
				migrating("barbican")}
		},
		clients: func(s *site) []setting {
			return in("barbican", "auth_endpoint", s.inner(keystonePort)+"/v3", "barbican_endpoint_type", "internal", "barbican_region_name", s.Region)
		}}
}

func barbican(s *site) []File {
	database := s.sql("database", "barbican", "barbican")
	if s.release() < Caracal {
		database = append(database, in("DEFAULT", "sql_connection", s.database("barbican", "barbican"))...)
	}
	key := s.secrets.Own[barbicanKey]
	if key == "" {
		key = base64.URLEncoding.EncodeToString(s.secrets.Key(barbicanKey))
	}
	config := lines(barbicanConf, "root:barbican", 0o640, " = ", s.bus(), database, s.tokens("barbican"),
		// Without host_href, a secret's reference has the address that its client has used.
		in("DEFAULT", "host_href", "", "db_auto_create", "false"), in("simple_crypto_plugin", "kek", key),
		in("oslo_middleware", "enable_proxy_headers_parsing", "true"))
	const lost = "Barbican could no longer decrypt its secrets"
	config = protect(config, "simple_crypto_plugin", []string{"kek"}, "", lost,
		"put the current key in the passwords file, as "+barbicanKey+"; if Barbican has no secrets, delete the line")
	keepsKey := config.guard
	config.guard = func(have string) error {
		if decoded, err := base64.URLEncoding.DecodeString(key); err != nil || len(decoded) != 32 {
			return errors.New(barbicanKey + " is not a key\n  remedy: use 32 bytes in URL-safe Base64")
		}
		// A Barbican that is in use without the option encrypts with a key that is built into it.
		if current, _ := ReadOption(have, "simple_crypto_plugin", "kek"); current == "" && usesMySQL(have) && s.secrets.Own[barbicanKey] == "" {
			return errors.New("kek would replace its default, and " + lost + "\n  remedy: put the option's default value in the passwords file, as " + barbicanKey)
		}
		return keepsKey(have)
	}
	return append(s.uwsgi("barbican"), config)
}

func usesMySQL(config string) bool {
	current, _ := ReadOption(config, "database", "connection")
	older, _ := ReadOption(config, "DEFAULT", "sql_connection")
	return strings.HasPrefix(current, "mysql") || strings.HasPrefix(older, "mysql")
}
