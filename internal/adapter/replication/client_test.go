package replication

import (
	"bufio"
	"context"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"mainstay/internal/check/need"
	"mainstay/internal/pure/workload"
	"mainstay/ops"
	"mainstay/replicacheck"
)

// testServer is a real database in a directory of its own. Scripts find its port in $PORT.
type testServer struct {
	*testing.T
	dir, port string
}

func newTestServer(t *testing.T, programs ...string) testServer {
	need.Programs(t, programs...)
	dir, err := os.MkdirTemp("", "db") // t.TempDir is closed to other users
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, port, _ := net.SplitHostPort(l.Addr().String())
	return testServer{t, dir, port}
}

func (s testServer) command(ctx context.Context, script string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "sh", "-ec", "exec 2>&1; PORT="+s.port+"; "+script)
	cmd.Dir, cmd.Cancel = s.dir, func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	return cmd
}

func (s testServer) sh(script string) {
	s.Helper()
	if out, err := s.command(s.Context(), script).Output(); err != nil {
		s.Fatalf("%s: %v\n%s", script, err, out)
	}
}

// start waits until the server logs that it is ready.
func (s testServer) start(script, ready string) (stop func()) {
	ctx, cancel := context.WithCancel(s.Context())
	cmd := s.command(ctx, "exec "+script)
	stop = func() { cancel(); cmd.Wait() }
	s.Cleanup(stop)
	log, err := cmd.StdoutPipe()
	if err != nil || cmd.Start() != nil {
		s.Fatal("cannot run " + script)
	}
	text := ""
	for lines := bufio.NewScanner(log); !strings.Contains(text, ready); text += lines.Text() + "\n" {
		if !lines.Scan() {
			s.Fatal(text)
		}
	}
	go io.Copy(io.Discard, log)
	return stop
}

func (s testServer) expect(p workload.ClientProbe, want workload.Level) {
	s.Helper()
	var got workload.ClientResult
	for range 5 { // an attempt can time out on a busy machine
		got = Checker{}.ProbeClient(s.Context(), p, "127.0.0.1")
		if got.Level == want {
			return
		}
	}
	s.Errorf("got %+v, want level %d", got, want)
}

func (s testServer) expectSynchronous(p workload.ClientProbe, socket string) {
	s.Helper()
	p.Socket = socket
	got := Check(s.Context(), replicacheck.Probe{Primary: replicacheck.Kind(p.Kind), State: ops.ReplicaCurrent,
		Server: replicacheck.Server(p.Server)})
	if got.State != ops.ReplicaCurrent || got.Synchronous == nil || got.Synchronous.Needed != 1 {
		s.Errorf("got %+v, want a primary that needs one standby", got)
	}
}

func TestPostgresClient(t *testing.T) {
	need.Root(t)
	s := newTestServer(t, "pg_ctlcluster", "setpriv")
	dirs, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	as := "setpriv --reuid=postgres --regid=postgres --clear-groups " + dirs[0]
	server := as + "/postgres -F -D . -k $PWD -h 127.0.0.1 -p $PORT"
	s.sh("chown postgres .; " + as + "/initdb -N --no-locale .; sed -i '1i host template1 all all md5' pg_hba.conf")
	p, _ := workload.DefaultProbe("ocf:heartbeat:pgsqlms", "db", workload.Params{"pgport": s.port})
	stop := s.start(server, "ready to accept")
	s.expect(p, workload.Writable)
	stop()
	s.start(server+" -c 'synchronous_standby_names=ANY 1 (*)'", "ready to accept")
	s.expectSynchronous(p, s.dir)
	s.expect(p, workload.Unserved)
	s.expect(p, workload.Unserved)
	s.sh(`test $(psql -h $PWD -p $PORT -U postgres -Atc 'SELECT wait_event FROM pg_stat_activity' | grep -c SyncRep) -le 1`)
	s.sh(`psql -h $PWD -p $PORT -U postgres -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity
		WHERE application_name = 'mainstay'"`) // the server would wait for them when it stops
	p.Database = "template1"
	s.expect(p, workload.Answered)
	p.Client = s.dir + "/missing"
	s.expect(p, workload.Untested)
}

func TestMariaDBClient(t *testing.T) {
	s := newTestServer(t, "mariadbd", "mysql")
	s.start("mariadbd --no-defaults --user=$(id -un) --datadir=$PWD --socket=$PWD/s --bind-address=127.0.0.1 "+
		"--port=$PORT --skip-grant-tables --skip-innodb --default-storage-engine=MyISAM --log-bin", "ready for conn")
	set := func(values string) { s.sh("mysql --no-defaults -S s -e 'SET GLOBAL " + values + "'") }
	p, _ := workload.DefaultProbe("ocf:heartbeat:mariadb", "db", workload.Params{"replication_port": s.port})
	s.expect(p, workload.Writable)
	set("read_only=1")
	s.expect(p, workload.Unserved)
	set("read_only=0, rpl_semi_sync_master_enabled=1, rpl_semi_sync_master_timeout=4294967295")
	s.expect(p, workload.Unserved)
	s.expectSynchronous(p, s.dir+"/s")
}

func TestRedisClient(t *testing.T) {
	s := newTestServer(t, "redis-server", "redis-cli")
	config := write(t, s.dir+"/redis.conf", "bind 127.0.0.1\nunixsocket s\nrequirepass a\n")
	s.start("redis-server ./redis.conf --port $PORT", "eady to accept")
	p, _ := workload.DefaultProbe("ocf:heartbeat:redis", "db", workload.Params{"port": s.port, "config": config})
	s.expect(p, workload.Writable)
	s.sh("export REDISCLI_AUTH=a; test $(redis-cli -s s dbsize) = 0; redis-cli -s s config set min-replicas-to-write 1")
	s.expect(p, workload.Unserved)
	s.expectSynchronous(p, s.dir+"/s")
	p.Files = nil
	s.expect(p, workload.Answered)
}
