package shipped

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
)

// mariaDB is the server's process, which Galera and replication start in different ways.
type mariaDB struct{ *program }

func openMariaDB(r *resource) mariaDB {
	return mariaDB{&program{resource: r, configFlag: "--defaults-file=", file: r.pidFile()}}
}

func describeMariaDB() description {
	return description{title: "MariaDB with Galera",
		about: "Runs MariaDB with Galera, using the executable mariadbd. The server is a member of a Galera cluster. " +
			"After all members have stopped, the one with the newest data bootstraps the cluster.",
		params: selectParams(programParams("mariadbd", "/etc/mysql/my.cnf", "mysql") +
			"client_binary=mariadb datadir=/var/lib/mysql socket=/run/mysqld/mysqld.sock test_user=root test_passwd master_timeout=300 members " +
			"log=/var/log/mysql/error.log group test_table test_conf enable_creation replication_user replication_passwd replication_port max_slave_lag evict_outdated_slaves reader_attribute"),
		reloadable: []string{"members"},
		actions:    timing{start: 450, stop: 150, monitor: 30, interval: 20}.listActions(action{name: "reload-agent", timeout: 20})}
}

func (m mariaDB) Validate(ctx context.Context) error {
	if err := m.validatePorts(); err != nil {
		return err
	}
	return m.check(ctx)
}

// Reload has nothing to do, because each operation reads the reloadable parameters again.
func (mariaDB) Reload(context.Context) error { return nil }

// directories makes those of the socket, which a boot forgets, and of the log.
func (m mariaDB) directories() error {
	as, err := m.credential()
	if err != nil {
		return err
	}
	for _, name := range []string{"socket", "log"} {
		dir := filepath.Dir(m.param(name))
		if _, err := os.Stat(dir); err == nil {
			continue
		}
		err := os.MkdirAll(dir, 0o755)
		if err == nil && as != nil {
			err = os.Chown(dir, int(as.Uid), int(as.Gid))
		}
		if err != nil {
			return fmt.Errorf("create the %s directory: %w", name, err)
		}
	}
	return nil
}
