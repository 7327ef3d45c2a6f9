package clouddrain

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/host/hostfs"
	"mainstay/procedure"
)

const databaseProxy = blueprint.DatabaseProxy

// closeSessions ends the sessions that have been idle outside a transaction for %d ms, and prints
// the number of the others. The services test a pooled session before they use it, and replace it
// if it has ended. Each session is read again just before it is ended, to exclude a new statement.
//
// MariaDB caches its list of transactions. If that list has the script's own transaction, it is
// current for the sessions whose last statement had ended before.
const closeSessions = `SET SESSION group_concat_max_len = 1048576;
SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ;
DELIMITER //
BEGIN NOT ATOMIC
  DECLARE busy LONGTEXT;
  DECLARE CONTINUE HANDLER FOR 1094 BEGIN END;
  FOR s IN (SELECT id, query_id FROM information_schema.processlist WHERE ` + isClient + ` AND command = 'Sleep' AND time_ms >= %d) DO
    IF busy IS NULL THEN
      START TRANSACTION WITH CONSISTENT SNAPSHOT;
      SELECT COALESCE(GROUP_CONCAT(trx_mysql_thread_id), '') INTO busy FROM information_schema.innodb_trx;
      COMMIT;
    END IF;
    IF FIND_IN_SET(CONNECTION_ID(), busy) AND NOT FIND_IN_SET(s.id, busy)
        AND EXISTS (SELECT 1 FROM information_schema.processlist WHERE id = s.id AND query_id = s.query_id AND command = 'Sleep' AND time_ms >= %[1]d) THEN
      KILL CONNECTION s.id;
    END IF;
  END FOR;
  SELECT COUNT(*) FROM information_schema.processlist WHERE ` + isClient + `;
END//`

// isClient selects the sessions that came through TCP, except the load balancers' checks.
const isClient = `host <> 'localhost' AND id <> CONNECTION_ID() AND user NOT IN ('haproxy', 'unauthenticated user', 'system user', 'event_scheduler')`

// moveSessions sends new sessions to the writer, and ends those of the local server as they become idle.
func (w *Worker) moveSessions(ctx context.Context, work procedure.Work) (procedure.Outcome, error) {
	if err := w.chooseDonor(work.Args["donor"]); err != nil {
		return procedure.Outcome{}, err
	}
	settled := 0
	return poll(ctx, 200*time.Millisecond, w.wait, func() (procedure.Outcome, error) {
		changed, err := w.chooseWriter(ctx, work.Args["writer"], strings.Fields(work.Args["members"]))
		if err != nil {
			return procedure.Outcome{}, err
		}
		left, err := w.closeIdleSessions(ctx, chooseIdleTime(time.Since(work.Since)))
		if settled++; changed || left > 0 {
			settled = 0
		}
		if settled < 2 { // another load balancer may have stored the former writer at the same moment
			return waiting("%d sessions use the former database server", left), err
		}
		return procedure.Outcome{}, err
	})
}

// chooseIdleTime halves every three seconds. The longer a session has been idle, the less likely it
// is to be used at this very moment, but a busy one must move, too.
func chooseIdleTime(waited time.Duration) time.Duration {
	return max(time.Second>>max(waited/(3*time.Second), 0), 5*time.Millisecond)
}

// chooseDonor names a single donor for the node's next start. From the generated list, Galera would
// choose that of an incremental transfer by its cache, not by its place. The final comma allows any
// other donor if this one is down, so a file that is left behind does no harm.
func (w *Worker) chooseDonor(donor string) error {
	if donor == "" {
		return nil
	}
	text := "# Written by \"mainstay patch\", which deletes it when the node is back.\n[mysqld]\nwsrep_sst_donor = " + donor + ",\n"
	return hostfs.WriteFileMode(w.donorFile, []byte(text), 0o644)
}

func (w *Worker) forgetDonor(context.Context, procedure.Work) (procedure.Outcome, error) {
	if err := os.Remove(w.donorFile); !errors.Is(err, fs.ErrNotExist) {
		return procedure.Outcome{}, err
	}
	return procedure.Outcome{}, nil
}

// chooseWriter has the load balancers store another server. HAProxy cannot set an entry's server,
// but replicates the one that a session chooses while the table is empty.
func (w *Worker) chooseWriter(ctx context.Context, writer string, members []string) (changed bool, err error) {
	table, err := command(ctx, w.balancer.admin, "show table "+databaseProxy)
	if err != nil || slices.Contains(strings.Fields(table), "server_key="+writer) {
		return false, err
	}
	var exclude, include []string
	for _, m := range members {
		if m != writer {
			exclude, include = append(exclude, "set weight "+databaseProxy+"/"+m+" 0"), append(include, "set weight "+databaseProxy+"/"+m+" 100%")
		}
	}
	if err := w.checkWriter(ctx, writer); err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, w.balancer.set(context.WithoutCancel(ctx), include...)) }()
	if err := w.balancer.set(ctx, append(exclude, "clear table "+databaseProxy)...); err != nil {
		return false, err
	}
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", w.databaseAddress)
	if err == nil {
		defer conn.Close()
		_ = conn.SetReadDeadline(time.Now().Add(2 * time.Second)) // it fails only on a closed connection
		_, err = conn.Read(make([]byte, 256))                     // the greeting
	}
	if err != nil {
		return false, fmt.Errorf("connect to the database on %s: %w", writer, err)
	}
	return true, nil
}

// checkWriter keeps the load balancer from being left without a server.
func (w *Worker) checkWriter(ctx context.Context, writer string) error {
	const statusColumn = 17
	servers, err := command(ctx, w.balancer.admin, "show stat "+databaseProxy+" 4 -1")
	for line := range strings.Lines(servers) {
		if f := strings.Split(line, ","); len(f) > statusColumn && f[1] == writer && (f[statusColumn] == "UP" || f[statusColumn] == "no check") {
			return nil
		}
	}
	return errors.Join(err, fmt.Errorf("the database on %s does not pass the load balancer's check", writer))
}

func (w *Worker) closeIdleSessions(ctx context.Context, idle time.Duration) (left int, err error) {
	cmd := exec.CommandContext(ctx, w.databaseClient[0], slices.Concat(w.databaseClient[1:], []string{"--batch", "--skip-column-names"})...)
	var problem strings.Builder
	cmd.Stdin, cmd.Stderr = strings.NewReader(fmt.Sprintf(closeSessions, idle.Milliseconds())), &problem
	text, err := cmd.Output()
	if err == nil {
		left, err = strconv.Atoi(strings.TrimSpace(string(text)))
	}
	if err != nil {
		return 0, fmt.Errorf("end the idle database sessions: %w: %s", err, strings.TrimSpace(problem.String()))
	}
	return left, nil
}
