package heartbeatcmd

import (
	"errors"

	"github.com/spf13/cobra"

	"mainstay/heartbeat"
	"mainstay/internal/cli/command"
	"mainstay/internal/compat/bmft"
	"mainstay/internal/face"
)

func (a *app) pairCommand() *cobra.Command {
	var o bmft.Options
	wrong := func(err error) error {
		return face.Failf(face.BadParam, "%v\n  remedy: see \"mainstay bm_ft --help\"", err)
	}
	c := &cobra.Command{
		Use: "bm_ft master|slave", Short: "Set up a two-node failover pair for a compute service or a database", GroupID: command.GroupSetup,
		Long: "Run this command on both nodes with the same options: as \"master\" on the\n" +
			"preferred node, and as \"slave\" on the other.\n\n" +
			"--nova_compute names a service that fails over, and --common_ip a floating IP\n" +
			"address. With --bm_db, the database is replicated between both nodes, and\n" +
			"clients write to it through the floating address. In that case, copy the\n" +
			"master's snapshot to the slave before running the command there.",
		Example: "  mainstay bm_ft master --master_ip=10.99.0.3 --master_name=alchemist03 \\\n" +
			"    --slave_ip=10.99.0.2 --slave_name=alchemist02 --eth=br100 --nova_compute=nova-compute",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 || args[0] != "master" && args[0] != "slave" {
				return wrong(errors.New("expected one argument, the role of this node: \"master\" or \"slave\""))
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			o.Self = map[string]heartbeat.Machine{"master": o.Master, "slave": o.Slave}[args[0]]
			s, err := o.Complete()
			if err != nil {
				return wrong(err)
			}
			return bmft.SetUp(c.Context(), a.Session, s, &o)
		},
	}
	c.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return wrong(err) })
	addPairFlags(c, &o)
	return c
}

func addPairFlags(c *cobra.Command, o *bmft.Options) {
	f := c.Flags()
	f.StringVar(&o.Master.Address, "master_ip", "", "address of the master")
	f.StringVar(&o.Master.Name, "master_name", "", "host name of the master, as printed by \"uname -n\"")
	f.StringVar(&o.Slave.Address, "slave_ip", "", "address of the slave")
	f.StringVar(&o.Slave.Name, "slave_name", "", "host name of the slave")
	f.StringVar(&o.Service, "nova_compute", "", "service to fail over")
	f.StringVar(&o.Address, "common_ip", "", "floating IP address")
	f.StringVar(&o.DatabaseName, "bm_db", "", "database to replicate between the nodes")
	f.StringVar(&o.User, "mysql_user", "replicator", "replication user to create")
	f.StringVar(&o.Password, "mysql_pass", "", "password of the replication user (default: derived from --auth_pass)")
	f.IntVar(&o.Master.ID, "master_id", 1, "server-id of the master's database")
	f.IntVar(&o.Slave.ID, "slave_id", 2, "server-id of the slave's database")
	f.StringVar(&o.Binlog, "mysql_logbin", "mysql-bin", "name of the database's binary log")
	f.StringVar(&o.Conf, "mysql_cnf", "/etc/mysql/mariadb.conf.d/90-bm_ft.cnf", "file for the database settings; it is overwritten")
	f.StringVar(&o.Snapshot, "mysql_snapshot", "/tmp/snapshot.db", "database snapshot, which the master writes and the slave loads")
	f.StringVar(&o.Device, "eth", "eth0", "network interface that connects the nodes")
	f.IntVar(&o.Port, "port", 0, "UDP port for cluster traffic (default 5405)")
	f.Float64Var(&o.DeadSeconds, "dead_time", 0, "seconds without traffic after which a node is declared dead (default 1)")
	f.Float64Var(&o.WaitSeconds, "init_dead", 32, "seconds to wait for the other node")
	for _, unused := range []string{"keep_alive", "warn_time"} {
		f.Float64(unused, 0, "ignored, because the value is derived from --dead_time")
	}
	f.StringVar(&o.AutoFailback, "auto_failback", "on", "move resources back to the master when it returns: on or off")
	f.StringVar(&o.Secret, "auth_pass", bmft.DefaultSecret, "shared password from which both nodes derive their keys")
	f.StringVar(&o.Dir, "heartbeat_dir", "", "configuration directory (default /etc/mainstay)")
	f.StringVar(&o.LogDir, "heartbeat_log_dir", "", "log directory (default /var/log/mainstay)")
}
