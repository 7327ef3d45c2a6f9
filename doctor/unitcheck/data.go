package unitcheck

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"mainstay/agent"
)

// SameData lists the packaged units that would use the data of a resource whose agent runs the
// server itself. A resource with its own data directory or configuration has none.
func SameData(a agent.Name, params map[string]string) []string {
	isDefault := func(name string, defaults ...string) bool {
		return params[name] == "" || slices.Contains(defaults, path.Clean(params[name]))
	}
	if a.Class != "ocf" {
		return nil
	}
	switch a.Type {
	case "galera", "mysql", "mariadb", "mysql-wss":
		if isDefault("datadir", "/var/lib/mysql") {
			return []string{"mariadb.service", "mysql.service", "mysqld.service"}
		}
	case "pgsql", "pgsqlms":
		return listPostgresUnits(params)
	case "ovn-database":
		return []string{"ovn-ovsdb-server-" + params["database"] + ".service"}
	case "redis":
		if isDefault("config", "/etc/redis/redis.conf", "/etc/redis.conf") {
			return []string{"redis-server.service", "redis.service"}
		}
	case "rabbitmq-cluster", "rabbitmq-server-ha", "rabbitmq-server":
		if isDefault("mnesia_base", "/var/lib/rabbitmq/mnesia") {
			return []string{"rabbitmq-server.service"}
		}
	}
	return nil
}

// listPostgresUnits leaves out Debian's postgresql.service, which only starts the units of the instances.
func listPostgresUnits(params map[string]string) []string {
	debian := regexp.MustCompile(`(?:/etc|/var/lib)/postgresql/([0-9.]+)/([\w.-]+)`)
	for _, name := range []string{"config", "start_opts", "pgdata", "datadir"} {
		if m := debian.FindStringSubmatch(params[name]); m != nil {
			return []string{"postgresql@" + m[1] + "-" + m[2] + ".service"}
		}
	}
	if m := regexp.MustCompile(`^/var/lib/pgsql/([0-9.]+)/data/?$`).FindStringSubmatch(params["pgdata"]); m != nil {
		return []string{"postgresql-" + m[1] + ".service"}
	}
	if !strings.Contains(params["bindir"]+params["pgctl"], "/lib/postgresql/") && path.Clean(cmp.Or(params["pgdata"], "/var/lib/pgsql/data")) == "/var/lib/pgsql/data" {
		return []string{"postgresql.service"}
	}
	return nil
}
