package cloudarchive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"
)

// queryTimeout limits what does not depend on the size of the databases.
const queryTimeout = 5 * time.Minute

// run reports only the last line of a program's errors. MariaDB's client precedes it with the failed
// statement, which may contain secrets.
func run(ctx context.Context, in io.Reader, out io.Writer, argv ...string) error {
	var stderr strings.Builder
	c := exec.CommandContext(ctx, argv[0], argv[1:]...)
	c.Stdin, c.Stdout, c.Stderr = in, out, &stderr
	c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} // an orphaned load would collide with the next one
	runtime.LockOSThread()                                           // Pdeathsig follows the thread
	defer runtime.UnlockOSThread()
	if err := c.Run(); err != nil {
		text := strings.TrimSpace(stderr.String())
		return fmt.Errorf("%s: %w: %s", argv[0], errors.Join(ctx.Err(), err),
			text[strings.LastIndexByte(text, '\n')+1:])
	}
	return nil
}

// query returns the rows of a result from the local server, with tabs between the columns.
func query(ctx context.Context, sql string) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	var out strings.Builder
	err := run(ctx, strings.NewReader(sql), &out, "mariadb", "--batch", "--raw", "--skip-column-names")
	return strings.FieldsFunc(out.String(), func(r rune) bool { return r == '\n' }), err
}

const notSystem = " NOT IN ('mysql', 'information_schema', 'performance_schema', 'sys')"

// ListDatabases returns the local server's databases that have tables, apart from its own.
func ListDatabases(ctx context.Context) ([]string, error) {
	return query(ctx, "SELECT DISTINCT table_schema FROM information_schema.tables WHERE table_schema"+notSystem)
}

// DumpDatabases copies all databases in one transaction, which blocks no writes. Those of removed
// services and of the operator are included. The required ones must exist.
func DumpDatabases(ctx context.Context, w io.Writer, required []string) error {
	// The wait makes a Galera member catch up, or fail if it is partitioned.
	const listColumns = "SET SESSION wsrep_sync_wait = IF(@@wsrep_on, 1, 0); DO (SELECT COUNT(*) FROM mysql.db); " +
		"SELECT table_schema, table_name, column_name, column_type FROM information_schema.columns " +
		"WHERE table_schema" + notSystem + " ORDER BY 1, 2, 3"
	before, err := query(ctx, listColumns)
	if err != nil {
		return err
	}
	names, err := ListDatabases(ctx)
	if err != nil {
		return err
	}
	for _, name := range required {
		if !slices.Contains(names, name) {
			return fmt.Errorf("the database %s has no tables; complete \"mainstay openstack setup\" first", name)
		}
	}
	// Without autocommit, a large table would exceed the size of a transaction in Galera.
	dump := []string{"mariadb-dump", "--single-transaction", "--quick", "--hex-blob", "--routines", "--events",
		"--max-allowed-packet=1G", "--add-drop-database", "--skip-add-drop-table", "--skip-add-locks",
		"--skip-disable-keys", "--no-autocommit=0", "--databases", "--"}
	if err := run(ctx, nil, w, append(dump, names...)...); err != nil {
		return err
	}
	// A transaction does not isolate its reader from changes of the schema.
	after, err := query(ctx, listColumns)
	if err == nil && !slices.Equal(before, after) {
		return errors.New("a schema changed during the backup; repeat it when the migration has finished")
	}
	return err
}

// accountQuery returns the statements that show all accounts, and then their privileges.
const accountQuery = `WITH a AS (
  SELECT BINARY is_role = 'Y' AS r, CONCAT(QUOTE(user), IF(BINARY is_role = 'Y', '', CONCAT('@', QUOTE(host)))) AS name
  FROM mysql.user WHERE user <> 'PUBLIC' AND NOT (host = 'localhost' AND user IN ('root', 'mysql', 'mariadb.sys')))
SELECT IF(r, CONCAT('SELECT ', QUOTE(CONCAT('CREATE ROLE ', name, ' WITH ADMIN root@localhost'))),
  CONCAT('SHOW CREATE USER ', name)) FROM a
UNION ALL SELECT CONCAT('SHOW GRANTS FOR ', name) FROM a`

// DumpAccounts copies the users and roles, apart from the server's own. The output of
// "mariadb-dump --system=users" depends on its session's user, which Galera's other members do not have.
func DumpAccounts(ctx context.Context, w io.Writer) error {
	questions, err := query(ctx, accountQuery)
	if err != nil {
		return err
	}
	statements, err := query(ctx, strings.Join(questions, ";\n"))
	for _, s := range statements {
		if rest, ok := strings.CutPrefix(s, "CREATE "); ok {
			s = "CREATE OR REPLACE " + rest
		}
		if _, err := fmt.Fprintf(w, "%s;\n", s); err != nil {
			return err
		}
	}
	return err
}

// LoadSQL runs a dump on the local server. It can be repeated after an interruption.
func LoadSQL(ctx context.Context, dump io.Reader) error {
	return run(ctx, dump, nil, "mariadb", "--binary-mode", "--max-allowed-packet=1G")
}

// CancelVolumeDeletions keeps Cinder from resuming the deletions that were under way during a backup.
// One of them may have failed, and its volume may have been used since. It returns the volumes' IDs.
func CancelVolumeDeletions(ctx context.Context) ([]string, error) {
	const unfinished = " WHERE status = 'deleting' AND NOT deleted"
	return query(ctx, "SELECT id FROM cinder.volumes"+unfinished+
		"; UPDATE cinder.volumes SET status = 'error_deleting'"+unfinished)
}

// OVNFile returns the file of the OVN database "nb" or "sb".
func OVNFile(kind string) string { return "/var/lib/ovn/ovn" + kind + "_db.db" }

// DumpOVN copies the local server's database as a standalone file, with the same row IDs.
func DumpOVN(ctx context.Context, w io.Writer, kind string) error {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	name := map[string]string{"nb": "OVN_Northbound", "sb": "OVN_Southbound"}[kind]
	socket := "unix:/var/run/ovn/ovn" + kind + "_db.sock"
	err := run(ctx, nil, nil, "ovsdb-client", "--no-leader-only", "--timeout=60", "wait", socket, name, "connected")
	if err != nil {
		return fmt.Errorf("the local server is not part of a majority: %w", err)
	}
	return run(ctx, nil, w, "ovsdb-client", "--no-leader-only", "backup", socket, name)
}

// MayBeClustered reports whether an OVN database is more than the standalone file that its package creates.
func MayBeClustered(kind string) bool {
	const standalone = "OVSDB JSON"
	f, err := os.Open(OVNFile(kind))
	if err != nil {
		return !errors.Is(err, os.ErrNotExist)
	}
	defer f.Close()
	magic := make([]byte, len(standalone))
	_, err = io.ReadFull(f, magic)
	return err != nil || string(magic) != standalone
}
