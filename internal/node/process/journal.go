package process

import (
	"bytes"
	"io"
	"slices"
)

// journalWriter passes on the lines that an operator expects in the journal of a daemon that logs
// to a file: problems, and changes of the membership. It writes to the unit's standard error,
// where a prefix sets the priority (sd-daemon(3)).
type journalWriter struct{ to io.Writer }

// Write implements io.Writer.
func (w journalWriter) Write(line []byte) (int, error) {
	isEvent := func(kind string) bool {
		_, rest, found := bytes.Cut(line, []byte(" event="+kind))
		return found && (len(rest) == 0 || rest[0] == ' ' || rest[0] == '\n')
	}
	var priority string
	switch level, _, _ := bytes.Cut(line, []byte(" ")); {
	case string(level) == "level=ERROR":
		priority = "<3>"
	case string(level) == "level=WARN":
		priority = "<4>"
	case string(level) == "level=INFO" && slices.ContainsFunc([]string{"start", "end", "view", "quorum", "goodbye", "fence", "fenced", "watchdog"}, isEvent):
		priority = "<5>"
	default:
		return len(line), nil
	}
	_, err := w.to.Write(append([]byte(priority), line...))
	return len(line), err
}
