package apiserver

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"mainstay/internal/text/redact"
	"mainstay/ops"
)

// logWindow is how many bytes at the end of the log are searched. It bounds the daemon's work.
const logWindow = 2 << 20

// daemonLog returns the last entries of the log file, newest first.
func (s *Server) daemonLog(r *http.Request, q ops.ReadDaemonLog) ([]ops.LogEntry, error) {
	var lowest slog.Level
	if lowest.UnmarshalText([]byte(cmp.Or(q.Level, "debug"))) != nil || q.Limit < 0 {
		return nil, ops.Problemf(ops.Invalid, "invalid query: expected a level of debug, info, warn or error, and a positive limit")
	}
	if s.logFile == "" {
		return nil, &ops.Problem{Kind: ops.NotFound, Msg: "this node does not log to a file", Remedy: `run "journalctl -u mainstay" on the node`}
	}
	tail, err := readTail(s.logFile, logWindow)
	if err != nil {
		return nil, ops.Problemf(ops.Unavailable, "cannot read the daemon log: %v", err)
	}
	out, redactor, match := []ops.LogEntry{}, s.redactor(nil), strings.ToLower(q.Match)
	for _, line := range slices.Backward(bytes.Split(tail, []byte("\n"))) {
		var fields map[string]any
		decoder := json.NewDecoder(bytes.NewReader(line))
		decoder.UseNumber()
		if decoder.Decode(&fields) != nil { // the window or a crash cut the line
			continue
		}
		var level slog.Level
		if level.UnmarshalText(fmt.Append(nil, fields["level"])) != nil || level < lowest {
			continue
		}
		if e := logEntry(fields, redactor); strings.Contains(strings.ToLower(e.Message+" "+e.Details), match) {
			out = append(out, e)
		}
		if len(out) == min(cmp.Or(q.Limit, 200), 1000) || r.Context().Err() != nil {
			break
		}
	}
	return out, nil
}

func logEntry(fields map[string]any, r *redact.Redactor) ops.LogEntry {
	at, _ := time.Parse(time.RFC3339Nano, fmt.Sprint(fields["time"])) // zero if there is none
	var details []string
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if key != "time" && key != "level" && key != "msg" {
			details = append(details, key+"="+r.Value(key, r.Log(fmt.Sprint(fields[key]))))
		}
	}
	return ops.LogEntry{At: at, Level: fmt.Sprint(fields["level"]), Message: r.Log(fmt.Sprint(fields["msg"])), Details: strings.Join(details, " ")}
}

func readTail(path string, size int64) ([]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() { // opening a pipe would block
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.NewSectionReader(f, max(0, info.Size()-size), size))
}
