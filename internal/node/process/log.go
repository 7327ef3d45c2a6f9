package process

import (
	"log/slog"
	"log/syslog"
	"os"
	"strings"

	"github.com/coreos/go-systemd/v22/journal"

	"mainstay/conf"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/host"
	"mainstay/internal/host/logging"
	"mainstay/internal/node"
)

// ReadLogging is the logging section of a configuration file. Mistakes in
// the file are reported when the daemon reads it, so that they reach the log. On an
// installed Corosync both daemons read the section; each has a log file of its own.
func ReadLogging(file string) conf.Logging {
	text, err := setup.ReadConfig(file)
	if err != nil {
		return conf.Logging{}
	}
	c, _ := conf.Parse(text, file)
	if l := c.Logging; c.Engine == "corosync" {
		// The file it names is Corosync's own.
		return conf.Logging{ToSyslog: l.ToSyslog && !l.ToFile, Debug: l.Debug}
	}
	return c.Logging
}

// OpenLog opens the daemon's log: at path ("-" for standard error) if one was
// given, else where the configuration's logging section says, else at the usual
// place. Lines are JSON; in the system log they are key=value without the time,
// which it adds itself. The caller flushes the log before it exits.
func OpenLog(path string, debug bool, l conf.Logging) (*slog.Logger, error) {
	options := &slog.HandlerOptions{Level: slog.LevelInfo}
	if debug || path == "" && l.Debug {
		options.Level = slog.LevelDebug
	}
	l = destinations(path, l)
	var sinks []logging.Sink
	if l.ToFile {
		f, err := logging.OpenFile(l.File)
		if err != nil {
			return nil, err
		}
		sinks = append(sinks, logging.Sink{Writer: f, JSON: true, Options: options})
	}
	var noSyslog error // a restarted daemon that refused to run would get its node fenced
	if l.ToSyslog {
		var w *syslog.Writer
		if w, noSyslog = syslog.New(syslog.LOG_DAEMON|syslog.LOG_INFO, host.Program); noSyslog == nil {
			sinks = append(sinks, logging.Sink{Writer: priorityWriter{w}, Options: withoutTime(options)})
		}
	}
	switch toJournal, _ := journal.StderrIsJournalStream(); { // an error means that it is not
	case toJournal && l.ToSyslog && noSyslog == nil: // the journal would get every line twice
	case l.ToStderr || len(sinks) == 0:
		sinks = append(sinks, logging.Sink{Writer: os.Stderr, JSON: true, Options: options})
	case toJournal:
		sinks = append(sinks, logging.Sink{Writer: journalWriter{os.Stderr}, Options: withoutTime(&slog.HandlerOptions{Level: slog.LevelInfo})})
	}
	log := logging.New(sinks...)
	if noSyslog != nil {
		log.Warn("cannot connect to syslog; logging to syslog is disabled until the daemon restarts", "event", "log", "error", noSyslog)
	}
	return log, nil
}

// syslogWriter is the part of syslog.Writer whose priorities match slog's levels.
type syslogWriter interface {
	Debug(line string) error
	Info(line string) error
	Warning(line string) error
	Err(line string) error
}

// priorityWriter sends each line to syslog with the priority of its level, so that "journalctl
// -p warning" finds problems.
type priorityWriter struct{ syslogWriter }

// Write implements io.Writer.
func (w priorityWriter) Write(line []byte) (int, error) {
	say := w.Info
	switch level, _, _ := strings.Cut(string(line), " "); level {
	case "level=DEBUG":
		say = w.Debug
	case "level=WARN":
		say = w.Warning
	case "level=ERROR":
		say = w.Err
	}
	return len(line), say(string(line))
}

func withoutTime(o *slog.HandlerOptions) *slog.HandlerOptions {
	return &slog.HandlerOptions{Level: o.Level, ReplaceAttr: func(groups []string, a slog.Attr) slog.Attr {
		if len(groups) == 0 && a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}}
}

// destinations applies the --log flag and the default file to the logging section.
func destinations(path string, l conf.Logging) conf.Logging {
	if path != "" {
		l = conf.Logging{ToFile: path != "-", File: path, ToStderr: path == "-"}
	} else if !l.ToFile && !l.ToSyslog && !l.ToStderr {
		l.ToFile, l.File = true, node.DefaultLog
	}
	return l
}

// LogFile returns the file to which OpenLog writes, or "" if it writes to none.
func LogFile(path string, l conf.Logging) string {
	if l = destinations(path, l); l.ToFile {
		return l.File
	}
	return ""
}
