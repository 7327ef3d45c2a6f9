package cli

import (
	"bytes"
	"context"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mainstay/heartbeat"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/face"
	"mainstay/internal/node"
)

// pairOptions are the options of bm_ft.
type pairOptions struct {
	heartbeat.Pair
	dead, patience         float64
	failback, secret       string
	database               string
	user, password         string
	dir, logDir            string
	snapshot, conf, binlog string
	self                   heartbeat.Machine
}

// knownSecret is what bm_ft took for --auth_pass since 2012.
const knownSecret = "ha_password"

func (a *app) pairCommand() *cobra.Command {
	var o pairOptions
	wrong := func(err error) error {
		return face.Failf(face.BadParam, "%v\n  remedy: see \"mainstay bm_ft --help\"", err)
	}
	c := &cobra.Command{
		Use: "bm_ft master|slave", Short: "Make a pair of machines: a compute node or a database that moves when one dies", GroupID: "make",
		Long: "Run it on both machines with the same options, as \"master\" on the one that has the\n" +
			"service while both live, and as \"slave\" on the other. With --nova_compute a service\n" +
			"moves, with --common_ip an address; with --bm_db both machines have the database, and\n" +
			"the address is where it is written. For that, copy the master's snapshot to the slave\n" +
			"before you run it there.",
		Example: "  mainstay bm_ft master --master_ip=10.99.0.3 --master_name=alchemist03 \\\n" +
			"    --slave_ip=10.99.0.2 --slave_name=alchemist02 --eth=br100 --nova_compute=nova-compute",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 || args[0] != "master" && args[0] != "slave" {
				return wrong(errors.New("say which machine this is: \"master\" or \"slave\""))
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			o.self = map[string]heartbeat.Machine{"master": o.Master, "slave": o.Slave}[args[0]]
			s, err := o.complete()
			if err != nil {
				return wrong(err)
			}
			return a.makePair(c.Context(), s, &o)
		},
	}
	c.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return wrong(err) })
	o.flags(c)
	return c
}

func (o *pairOptions) flags(c *cobra.Command) {
	f := c.Flags()
	f.StringVar(&o.Master.Address, "master_ip", "", "address of the master")
	f.StringVar(&o.Master.Name, "master_name", "", "its host name, as \"uname -n\" prints it")
	f.StringVar(&o.Slave.Address, "slave_ip", "", "address of the slave")
	f.StringVar(&o.Slave.Name, "slave_name", "", "its host name")
	f.StringVar(&o.Service, "nova_compute", "", "service that moves")
	f.StringVar(&o.Address, "common_ip", "", "address that moves")
	f.StringVar(&o.database, "bm_db", "", "database that both machines have")
	f.StringVar(&o.user, "mysql_user", "replicator", "account of the replication; it is made")
	f.StringVar(&o.password, "mysql_pass", "", "its password (default: made of --auth_pass)")
	f.IntVar(&o.Master.ID, "master_id", 1, "server-id of the master's database")
	f.IntVar(&o.Slave.ID, "slave_id", 2, "server-id of the slave's database")
	f.StringVar(&o.binlog, "mysql_logbin", "mysql-bin", "name of the database's binary log")
	f.StringVar(&o.conf, "mysql_cnf", "/etc/mysql/mariadb.conf.d/90-bm_ft.cnf", "file for the database's settings; it is written anew")
	f.StringVar(&o.snapshot, "mysql_snapshot", "/tmp/snapshot.db", "the master writes its data there, and the slave reads them")
	f.StringVar(&o.Device, "eth", "eth0", "network device between the two")
	f.IntVar(&o.Port, "port", 0, "UDP port between the two (default 5405)")
	f.Float64Var(&o.dead, "dead_time", 0, "seconds of silence after which a machine is dead (default 1)")
	f.Float64Var(&o.patience, "init_dead", 32, "seconds that this command waits for the other machine")
	for _, unused := range []string{"keep_alive", "warn_time"} {
		f.Float64(unused, 0, "no effect: it follows from --dead_time")
	}
	f.StringVar(&o.failback, "auto_failback", "on", "whether the master takes its service back when it returns: on or off")
	f.StringVar(&o.secret, "auth_pass", knownSecret, "password that both machines are told; their keys are made of it")
	f.StringVar(&o.dir, "heartbeat_dir", "", "directory of the configuration (default /etc/mainstay)")
	f.StringVar(&o.logDir, "heartbeat_log_dir", "", "directory of the log (default /var/log/mainstay)")
}

// complete checks the options.
func (o *pairOptions) complete() (*heartbeat.Setup, error) {
	for _, need := range [][2]string{{"master_ip", o.Master.Address}, {"master_name", o.Master.Name}, {"slave_ip", o.Slave.Address}, {"slave_name", o.Slave.Name}} {
		if need[1] == "" {
			return nil, fmt.Errorf("--%s is missing", need[0])
		}
	}
	switch o.failback {
	case "on", "legacy":
		o.Failback = true
	case "off":
	default:
		return nil, fmt.Errorf("--auto_failback is %q; it is on or off", o.failback)
	}
	if o.dead != 0 && (o.dead < 0.02 || o.dead > 600) {
		return nil, fmt.Errorf("--dead_time is %v; it is from 0.02 to 600 seconds", o.dead)
	}
	o.Dead = time.Duration(o.dead * float64(time.Second))
	if o.logDir != "" {
		o.Log = filepath.Join(o.logDir, "mainstay.log")
	}
	if o.database != "" {
		if o.Address == "" {
			return nil, errors.New("--bm_db wants a --common_ip, by which clients find the database")
		}
		if o.password == "" {
			o.password = hex.EncodeToString(o.derive("replication", 16))
		}
		if err := plainWords(o.database, o.user, o.password, o.binlog); err != nil {
			return nil, err
		}
		o.Database = &heartbeat.Database{Name: o.database, User: o.user, Password: o.password}
	}
	return o.Setup()
}

// derive makes a secret of the password, the same on both machines.
func (o *pairOptions) derive(what string, size int) []byte {
	key, err := pbkdf2.Key(sha256.New, o.secret, []byte("bm_ft "+what+" "+o.Master.Name+" "+o.Slave.Name), 600_000, size)
	if err != nil {
		panic(err) // only for sizes that nobody asks for
	}
	return key
}

// makePair sets this machine up. The one that comes second loads the resources.
func (a *app) makePair(ctx context.Context, s *heartbeat.Setup, o *pairOptions) error {
	if o.secret == knownSecret {
		a.Errorf("warning: --auth_pass is not given, so anybody can make the keys of this pair\n")
	}
	host := o.Host(serviceHere)
	config, resources := s.Config(host), s.Resources(host)
	files := setupOptions{name: o.self.Name, etc: o.dir, state: node.DefaultStateDir, port: setup.Port, force: a.Force}
	if err := files.complete(); err != nil {
		return err
	}
	if err := a.writePair(&files, config, o.derive("link", 256)); err != nil {
		return err
	}
	if exists("/lib/systemd/system/heartbeat.service") {
		if err := run(ctx, "systemctl", "disable", "--now", "heartbeat"); err != nil {
			return err
		}
	}
	other := o.Slave
	if o.self == o.Slave {
		other = o.Master
	}
	if o.database != "" && exists(caughtUp) {
		a.Printf("the database follows that of %s already and stays as it is; to load the snapshot anew, remove %s first\n", other.Name, caughtUp)
	} else if o.database != "" {
		if err := a.replicate(ctx, o, other); err != nil {
			return err
		}
	}
	if err := a.startNode(ctx, &files); err != nil {
		return err
	}
	if !a.bothThere(ctx, time.Duration(o.patience*float64(time.Second))) {
		a.Printf("%s is set up. Now run the same on %s; services start then.\n", o.self.Name, other.Name)
		return nil
	}
	if err := a.awaitNode(ctx, a.Client()); err != nil {
		return err
	}
	if err := a.load(ctx, "resources", []byte(resources), loadOptions{quiet: true, missing: true}); err != nil {
		return err
	}
	a.Printf("%s and %s are a pair; \"mainstay status\" shows what runs where\n", o.Master.Name, o.Slave.Name)
	return nil
}

// writePair writes the node's files, unless an earlier run wrote the same.
func (a *app) writePair(files *setupOptions, config string, key []byte) error {
	oldConfig, err := os.ReadFile(files.configFile())
	oldKey, keyErr := os.ReadFile(files.keyFile())
	if err == nil && keyErr == nil && string(oldConfig) == config && bytes.Equal(oldKey, key) {
		files.kept = true
		return nil
	}
	return a.writeNode(files, config, key)
}

// bothThere waits until the cluster has quorum, which a pair has once both were there.
func (a *app) bothThere(ctx context.Context, patience time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for {
		if n, err := a.Client().Node(ctx); err == nil && n.Quorum.Quorate {
			return true
		}
		select {
		case <-ctx.Done():
			return false
		case <-tick.C:
		}
	}
}

// run carries out a command of the machine.
func run(ctx context.Context, command ...string) error {
	if out, err := exec.CommandContext(ctx, command[0], command[1:]...).CombinedOutput(); err != nil {
		return face.Failf(face.Error, "%s: %v: %s", strings.Join(command, " "), err, strings.TrimSpace(string(out)))
	}
	return nil
}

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
func (a *app) replicate(ctx context.Context, o *pairOptions, other heartbeat.Machine) error {
	slave := o.self == o.Slave
	if _, err := os.Stat(o.snapshot); slave && errors.Is(err, fs.ErrNotExist) {
		return face.Failf(face.NoInput, "there are no data of the master in %s\n  remedy: scp %s:%s %s, once bm_ft has run there", o.snapshot, o.Master.Name, o.snapshot, o.snapshot)
	}
	offset := map[bool]int{false: 1, true: 2}[slave]
	if err := os.WriteFile(o.conf, fmt.Appendf(nil, databaseSettings, o.self.ID, offset, o.binlog, o.database, o.self.Address), 0o644); err != nil {
		return face.Failf(face.CantCreate, "settings of the database: %v\n  remedy: install mariadb-server, or name another file with --mysql_cnf", err)
	}
	if err := run(ctx, "systemctl", "restart", "mariadb"); err != nil {
		return err
	}
	follow := fmt.Sprintf("STOP SLAVE; CHANGE MASTER TO MASTER_HOST='%s', MASTER_USER='%s', MASTER_PASSWORD='%s', MASTER_CONNECT_RETRY=1, MASTER_USE_GTID=slave_pos; START SLAVE;\n", other.Address, o.user, o.password)
	if slave {
		data, err := os.ReadFile(o.snapshot)
		if err != nil {
			return face.Failf(face.NoInput, "%v", err)
		}
		// The master must not get its own data back as news.
		if err := sql(ctx, "STOP SLAVE; SET sql_log_bin=0;\n"+o.account()+string(data)+"\n"+follow); err != nil {
			return err
		}
	} else {
		if err := sql(ctx, o.account()+"CREATE DATABASE IF NOT EXISTS `"+o.database+"`;"); err != nil {
			return err
		}
		if err := run(ctx, "mariadb-dump", "--databases", o.database, "--gtid", "--master-data=1", "--single-transaction", "--result-file="+o.snapshot); err != nil {
			return err
		}
		if err := sql(ctx, follow); err != nil {
			return err
		}
	}
	if err := os.Chmod(o.snapshot, 0o600); err != nil {
		return err
	}
	return a.handOver(ctx, o, other)
}

// handOver stops the database, which the cluster starts from now on.
func (a *app) handOver(ctx context.Context, o *pairOptions, other heartbeat.Machine) error {
	if err := os.MkdirAll(filepath.Dir(caughtUp), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(caughtUp, []byte(catchUp), 0o644); err != nil {
		return err
	}
	client := fmt.Sprintf("[client]\nhost = %s\nuser = %s\npassword = %s\nconnect-timeout = 3\n", other.Address, o.user, o.password)
	if err := os.WriteFile(otherClient, []byte(client), 0o600); err != nil {
		return err
	}
	if err := run(ctx, "systemctl", "daemon-reload"); err != nil {
		return err
	}
	if err := run(ctx, "systemctl", "disable", "mariadb"); err != nil {
		a.Errorf("warning: the machine itself may start the database when it boots, too: %v\n", err)
	}
	return run(ctx, "systemctl", "stop", "mariadb")
}

// plainWords checks words that go into SQL and into files of the database.
func plainWords(words ...string) error {
	for _, w := range words {
		if w == "" || strings.ContainsAny(w, "'\"`\\\n\r;#/ \t%") {
			return fmt.Errorf("%q has characters that a database would misread", w)
		}
	}
	return nil
}

// account is the SQL that makes the account by which one machine follows the other.
func (o *pairOptions) account() string {
	var b strings.Builder
	for _, from := range []string{o.Master.Address, o.Slave.Address} {
		fmt.Fprintf(&b, "CREATE USER IF NOT EXISTS '%[1]s'@'%[2]s'; ALTER USER '%[1]s'@'%[2]s' IDENTIFIED BY '%[3]s';\n"+
			"GRANT REPLICATION SLAVE ON *.* TO '%[1]s'@'%[2]s';\n",
			o.user, from, o.password)
	}
	return b.String()
}

// sql has the local database carry out statements; none of them is seen in a command line.
func sql(ctx context.Context, text string) error {
	c := exec.CommandContext(ctx, "mariadb")
	c.Stdin = strings.NewReader(text)
	if out, err := c.CombinedOutput(); err != nil {
		return face.Failf(face.Error, "the database refuses: %v: %s", err, strings.TrimSpace(string(out)))
	}
	return nil
}
