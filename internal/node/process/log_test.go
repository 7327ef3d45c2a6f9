package process

import (
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/conf"
	"mainstay/internal/host/logging"
)

func TestLogGoesWhereItIsToGo(t *testing.T) {
	dir := t.TempDir()
	config := filepath.Join(dir, "cluster.conf")
	named := filepath.Join(dir, "sub", "named.log")
	if err := os.WriteFile(config, []byte("logging {\n to_logfile: yes\n logfile: "+named+"\n debug: on\n}\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	log, err := OpenLog("", false, ReadLogging(config))
	if err != nil {
		t.Fatal(err)
	}
	log.Debug("fine", "key", 7)
	logging.Flush(log, time.Minute)
	given := filepath.Join(dir, "given.log")
	if log, err = OpenLog(given, false, ReadLogging(config)); err != nil {
		t.Fatal(err)
	}
	log.Debug("too fine")
	log.Info("coarse")
	logging.Flush(log, time.Minute)
	for file, want := range map[string]string{named: `"msg":"fine","key":7`, given: `"msg":"coarse"`} {
		b, err := os.ReadFile(file)
		if err != nil || strings.Count(string(b), "\n") != 1 || !strings.Contains(string(b), want) {
			t.Errorf("%s: %s %v", file, b, err)
		}
	}
	if _, err := OpenLog("", false, conf.Logging{ToFile: true, File: "/dev/null/x"}); err == nil {
		t.Error("a log below a file was opened")
	}
	if err := os.WriteFile(config, []byte("system {\n engine: corosync\n}\nlogging {\n to_logfile: yes\n logfile: "+named+"\n debug: on\n}\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if l := ReadLogging(config); l != (conf.Logging{Debug: true}) {
		t.Errorf("Corosync's log file is used: %+v", l)
	}
	if l := ReadLogging(filepath.Join(dir, "none")); l != (conf.Logging{}) {
		t.Errorf("%+v", l)
	}
}

// said takes the place of the system log.
type said []string

func (s *said) keep(weight, line string) error {
	*s = append(*s, weight+" "+strings.TrimSpace(line))
	return nil
}

func (s *said) Debug(line string) error { return s.keep("debug", line) }

func (s *said) Info(line string) error { return s.keep("info", line) }

func (s *said) Warning(line string) error { return s.keep("warning", line) }

func (s *said) Err(line string) error { return s.keep("err", line) }

func TestSystemLogKnowsWeights(t *testing.T) {
	var s said
	log := slog.New(slog.NewTextHandler(priorityWriter{&s}, withoutTime(&slog.HandlerOptions{Level: slog.LevelDebug})))
	log.Debug("a")
	log.Info("level=ERROR")
	log.Warn("db FAILED")
	log.Error("d")
	want := []string{`debug level=DEBUG msg=a`, `info level=INFO msg="level=ERROR"`, `warning level=WARN msg="db FAILED"`, `err level=ERROR msg=d`}
	if !slices.Equal(s, want) {
		t.Errorf("have %q\nwant %q", s, want)
	}
}

func TestJournalGetsProblemsAndMembership(t *testing.T) {
	var got strings.Builder
	log := slog.New(slog.NewTextHandler(journalWriter{&got}, withoutTime(&slog.HandlerOptions{})))
	log.Info("a", "event", "operation")
	log.Info("b", "event", "fenced")
	log.Info("c", "event", "viewer")
	log.Warn("d")
	log.Error("e")
	if want := "<5>level=INFO msg=b event=fenced\n<4>level=WARN msg=d\n<3>level=ERROR msg=e\n"; got.String() != want {
		t.Errorf("got %q", got.String())
	}
}
