package bmft

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"mainstay/heartbeat"
	"mainstay/internal/face"
	"mainstay/internal/text/bounded"
)

// The database's files: its settings, those of a client of the other machine, and what its
// unit does more. A machine that comes back gets no address before it has the other's data.
const (
	databaseSettings = `# Written by "mainstay bm_ft".
[mariadbd]
server-id = %[1]d
gtid-domain-id = %[1]d
auto-increment-increment = 2
auto-increment-offset = %[2]d
log-bin = %[3]s
replicate-wild-do-table = %[4]s.%%
report-host = %[5]s
bind-address = *
`
	otherClient = "/etc/mysql/bm_ft-client.cnf"
	caughtUp    = "/etc/systemd/system/mariadb.service.d/bm_ft.conf"
	catchUp     = `# Written by "mainstay bm_ft".
[Service]
TimeoutStartSec=15min
ExecStartPost=/bin/sh -c 'at=$$(mariadb --defaults-file=` + otherClient + ` -N -e "select @@gtid_binlog_pos") && [ -n "$$at" ] && mariadb -N -e "select master_gtid_wait(\"$$at\", 840)" || true'
`
)

// replicate prepares the database: each machine has the same data, and follows the other.
// The cluster starts it from then on.
func (p *pairing) replicate(ctx context.Context, o *Options, other heartbeat.Machine) error {
	slave := o.Self == o.Slave
	if _, err := os.Stat(o.Snapshot); slave && errors.Is(err, fs.ErrNotExist) {
		return face.Failf(face.NoInput, "the master's snapshot %s was not found\n"+
			"  remedy: run bm_ft on the master, then copy the snapshot with: scp %s:%s %s", o.Snapshot, o.Master.Name, o.Snapshot, o.Snapshot)
	}
	offset := map[bool]int{false: 1, true: 2}[slave]
	if err := os.WriteFile(o.Conf, fmt.Appendf(nil, databaseSettings, o.Self.ID, offset, o.Binlog, o.DatabaseName, o.Self.Address), 0o644); err != nil {
		return face.Failf(face.CantCreate, "cannot write the database settings: %v\n"+
			"  remedy: install mariadb-server, or specify another file with --mysql_cnf", err)
	}
	if err := runCommand(ctx, "systemctl", "restart", "mariadb"); err != nil {
		return err
	}
	follow := fmt.Sprintf("STOP SLAVE; CHANGE MASTER TO MASTER_HOST='%s', MASTER_USER='%s', MASTER_PASSWORD='%s', MASTER_CONNECT_RETRY=1, MASTER_USE_GTID=slave_pos; START SLAVE;\n", other.Address, o.User, o.Password)
	if slave {
		data, err := bounded.ReadFile(o.Snapshot)
		if err != nil {
			return face.Failf(face.NoInput, "%v", err)
		}
		// The master must not get its own data back as news.
		if err := runSQL(ctx, "STOP SLAVE; SET sql_log_bin=0;\n"+o.account()+string(data)+"\n"+follow); err != nil {
			return err
		}
	} else {
		if err := runSQL(ctx, o.account()+"CREATE DATABASE IF NOT EXISTS `"+o.DatabaseName+"`;"); err != nil {
			return err
		}
		if err := runCommand(ctx, "mariadb-dump", "--databases", o.DatabaseName, "--gtid", "--master-data=1", "--single-transaction", "--result-file="+o.Snapshot); err != nil {
			return err
		}
		if err := runSQL(ctx, follow); err != nil {
			return err
		}
	}
	if err := os.Chmod(o.Snapshot, 0o600); err != nil {
		return err
	}
	return p.handOver(ctx, o, other)
}

// handOver stops the database, which the cluster starts from now on.
func (p *pairing) handOver(ctx context.Context, o *Options, other heartbeat.Machine) error {
	if err := os.MkdirAll(filepath.Dir(caughtUp), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(caughtUp, []byte(catchUp), 0o644); err != nil {
		return err
	}
	client := fmt.Sprintf("[client]\nhost = %s\nuser = %s\npassword = %s\nconnect-timeout = 3\n", other.Address, o.User, o.Password)
	if err := os.WriteFile(otherClient, []byte(client), 0o600); err != nil {
		return err
	}
	if err := runCommand(ctx, "systemctl", "daemon-reload"); err != nil {
		return err
	}
	if err := runCommand(ctx, "systemctl", "disable", "mariadb"); err != nil {
		p.Errorf("warning: cannot disable the mariadb unit, so it may start at boot outside of the cluster's control: %v\n", err)
	}
	return runCommand(ctx, "systemctl", "stop", "mariadb")
}

// plainWords checks words that go into SQL and into files of the database.
func plainWords(words ...string) error {
	for _, w := range words {
		if w == "" || strings.ContainsAny(w, "'\"`\\\n\r;#/ \t%") {
			return fmt.Errorf("%q is empty or contains characters that are not allowed in database settings", w)
		}
	}
	return nil
}

// account is the SQL that makes the account by which one machine follows the other.
func (o *Options) account() string {
	var b strings.Builder
	for _, from := range []string{o.Master.Address, o.Slave.Address} {
		fmt.Fprintf(&b, "CREATE USER IF NOT EXISTS '%[1]s'@'%[2]s'; ALTER USER '%[1]s'@'%[2]s' IDENTIFIED BY '%[3]s';\n"+
			"GRANT REPLICATION SLAVE ON *.* TO '%[1]s'@'%[2]s';\n",
			o.User, from, o.Password)
	}
	return b.String()
}

// runSQL has the local database carry out statements; none of them is seen in a command line.
func runSQL(ctx context.Context, text string) error {
	c := exec.CommandContext(ctx, "mariadb")
	c.Stdin = strings.NewReader(text)
	if out, err := c.CombinedOutput(); err != nil {
		return face.Failf(face.Error, "SQL statement failed: %v: %s", err, strings.TrimSpace(string(out)))
	}
	return nil
}
