package face

import (
	"fmt"
	"log/syslog"
	"net"
	"os"
	"time"
)

// WarnTolerated reports a mistake in a call that succeeds because the original tool accepts it.
func (e *Env) WarnTolerated(format string, args ...any) {
	line := fmt.Sprintf("%s: warning: %s\n", e.Name, fmt.Sprintf(format, args...))
	if e.DivertWarning == nil || !e.DivertWarning(line) {
		e.Errorf("%s", line)
	}
}

// WarnUnused is WarnTolerated for an argument that is ignored.
func (e *Env) WarnUnused(arg string) { e.WarnTolerated("ignoring argument %q", arg) }

// warningRoute keeps warnings that the original tools do not print away from programs, which may
// parse standard error or take any text on it for a failure.
type warningRoute struct {
	stdout, stderr *os.File
	syslogSocket   string
}

// divert logs a warning unless a user sees standard error, and reports whether to omit it there.
// Without syslog, it is omitted only if it would become part of the output, as with 2>&1.
func (r warningRoute) divert(line string) bool {
	if isTerminal(r.stderr) {
		return false
	}
	if r.log(line) == nil {
		return true
	}
	out, outErr := r.stdout.Stat()
	errs, errsErr := r.stderr.Stat()
	return outErr == nil && errsErr == nil && os.SameFile(out, errs)
}

// log does not use syslog.Writer, which would block an agent for as long as the log daemon hangs.
func (r warningRoute) log(line string) error {
	conn, err := net.DialUnix("unixgram", nil, &net.UnixAddr{Name: r.syslogSocket})
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := conn.SetWriteDeadline(time.Now().Add(100 * time.Millisecond)); err != nil {
		return err
	}
	_, err = fmt.Fprintf(conn, "<%d>%s", syslog.LOG_DAEMON|syslog.LOG_WARNING, line)
	return err
}
