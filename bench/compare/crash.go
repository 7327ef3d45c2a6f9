package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"syscall"
	"time"
)

const crashMonitor = 30 * time.Second

// database is a server under its OCF agent, and an exchange that succeeds only if it accepts clients.
type database struct {
	name, agent, program string
	prepare              string // shell commands
	params               []string
	port, request, reply string
}

func postgres() database {
	return database{name: "PostgreSQL", agent: "pgsql", program: "postgres",
		prepare: `ln -s "$(ls -d /usr/lib/postgresql/*/bin | tail -1)" /run/pgbin
install -d -o postgres /run/pgdata /run/postgresql
su postgres -c '/run/pgbin/initdb --no-sync -A trust /run/pgdata'
echo "listen_addresses = '*'" >>/run/pgdata/postgresql.conf
echo 'host all all samenet trust' >>/run/pgdata/pg_hba.conf`,
		params: []string{"pgdata=/run/pgdata", "pgctl=/run/pgbin/pg_ctl", "psql=/run/pgbin/psql"},
		// A login, which the server refuses until its recovery is complete.
		port: "5432", request: "\x00\x00\x00\x17\x00\x03\x00\x00user\x00postgres\x00\x00", reply: "R"}
}

func redis() database {
	return database{name: "Redis", agent: "redis", program: "redis-server",
		prepare: `echo 'protected-mode no' >/run/redis.conf`, params: []string{"config=/run/redis.conf"},
		port: "6379", request: "SET key value\r\n", reply: "+OK"}
}

func crashRow(db database) row {
	text := db.name + " is killed, with 30 s monitors → it serves a client again"
	return row{"crash-" + db.agent, false, pacemaker(), setup{nodes: 3, monitor: "30s"}, db.timeCrashes,
		[]figure{{text, "s", 2}, {text + " (mean)", "s", 2}}}
}

// timeCrashes spreads the crashes evenly over the monitor's interval, which begins at each recovery.
func (db database) timeCrashes(ctx context.Context, c *cluster) ([][]float64, error) {
	node, err := db.start(ctx, c)
	if err != nil {
		return nil, err
	}
	var outages []float64
	var sum float64
	for i := range c.reps {
		phase := crashMonitor * time.Duration(2*i+1) / time.Duration(2*c.reps)
		if err := errors.Join(c.shell(ctx, node, "crm_resource --wait"),
			sleep(ctx, phase), db.ask(ctx, c)); err != nil {
			return nil, err
		}
		pids := c.room.Processes(node, db.program)
		if len(pids) == 0 {
			return nil, fmt.Errorf("%s is not running on %s", db.program, node)
		}
		began := time.Now()
		for _, pid := range pids {
			_ = syscall.Kill(pid, syscall.SIGKILL) // a worker may have exited already
		}
		if err := db.awaitService(ctx, c); err != nil {
			return nil, err
		}
		took := time.Since(began).Seconds()
		c.say("%d of %d: %.2f s", i+1, c.reps, took)
		outages, sum = append(outages, took), sum+took
	}
	return [][]float64{outages, {sum / float64(c.reps)}}, nil
}

// start runs the database on the node that has the address.
func (db database) start(ctx context.Context, c *cluster) (node string, err error) {
	if node, err = c.holder(ctx); err != nil {
		return "", err
	}
	pin := `<rsc_location id="pin" rsc-pattern="^db" node="` + node +
		`" score="INFINITY" resource-discovery="exclusive"/>`
	primitive := primitiveXML("db", `class="ocf" provider="heartbeat" type="`+db.agent+`"`, crashMonitor.String(),
		attributesXML("instance_attributes", "db", db.params...))
	err = c.shell(ctx, node, fmt.Sprintf(`%s
cibadmin --create --scope constraints --xml-text '%s'
cibadmin --create --scope resources --xml-text '%s'`, db.prepare, pin, primitive))
	if err != nil {
		return "", err
	}
	return node, db.awaitService(ctx, c)
}

func (db database) awaitService(ctx context.Context, c *cluster) error {
	return await(ctx, db.name+" to answer", 4*probeInterval, func() error { return db.ask(ctx, c) })
}

func (db database) ask(ctx context.Context, c *cluster) error {
	conn, err := c.room.Dial(ctx, "tcp", net.JoinHostPort(virtualIP().String(), db.port))
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(5 * time.Second)); err != nil {
		return err
	}
	if _, err := io.WriteString(conn, db.request); err != nil {
		return err
	}
	reply := make([]byte, len(db.reply))
	if _, err = io.ReadFull(conn, reply); err == nil && string(reply) != db.reply {
		err = fmt.Errorf("%s replied %q", db.name, reply)
	}
	return err
}
