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
		Use: "bm_ft master|slave", Short: "Make a pair of machines: a compute node or a database that moves when one dies", GroupID: command.GroupSetup,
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
	f.StringVar(&o.Master.Name, "master_name", "", "its host name, as \"uname -n\" prints it")
	f.StringVar(&o.Slave.Address, "slave_ip", "", "address of the slave")
	f.StringVar(&o.Slave.Name, "slave_name", "", "its host name")
	f.StringVar(&o.Service, "nova_compute", "", "service that moves")
	f.StringVar(&o.Address, "common_ip", "", "address that moves")
	f.StringVar(&o.DatabaseName, "bm_db", "", "database that both machines have")
	f.StringVar(&o.User, "mysql_user", "replicator", "account of the replication; it is made")
	f.StringVar(&o.Password, "mysql_pass", "", "its password (default: made of --auth_pass)")
	f.IntVar(&o.Master.ID, "master_id", 1, "server-id of the master's database")
	f.IntVar(&o.Slave.ID, "slave_id", 2, "server-id of the slave's database")
	f.StringVar(&o.Binlog, "mysql_logbin", "mysql-bin", "name of the database's binary log")
	f.StringVar(&o.Conf, "mysql_cnf", "/etc/mysql/mariadb.conf.d/90-bm_ft.cnf", "file for the database's settings; it is written anew")
	f.StringVar(&o.Snapshot, "mysql_snapshot", "/tmp/snapshot.db", "the master writes its data there, and the slave reads them")
	f.StringVar(&o.Device, "eth", "eth0", "network device between the two")
	f.IntVar(&o.Port, "port", 0, "UDP port between the two (default 5405)")
	f.Float64Var(&o.DeadSeconds, "dead_time", 0, "seconds of silence after which a machine is dead (default 1)")
	f.Float64Var(&o.WaitSeconds, "init_dead", 32, "seconds that this command waits for the other machine")
	for _, unused := range []string{"keep_alive", "warn_time"} {
		f.Float64(unused, 0, "no effect: it follows from --dead_time")
	}
	f.StringVar(&o.AutoFailback, "auto_failback", "on", "whether the master takes its service back when it returns: on or off")
	f.StringVar(&o.Secret, "auth_pass", bmft.DefaultSecret, "password that both machines are told; their keys are made of it")
	f.StringVar(&o.Dir, "heartbeat_dir", "", "directory of the configuration (default /etc/mainstay)")
	f.StringVar(&o.LogDir, "heartbeat_log_dir", "", "directory of the log (default /var/log/mainstay)")
}
