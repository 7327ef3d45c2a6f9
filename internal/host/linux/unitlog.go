package linux

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"mainstay/internal/host"
)

const (
	journalLines   = 20
	journalTimeout = 5 * time.Second
	// journalDelay lets journald store a unit's last lines, and lets the recovery go first.
	journalDelay = 300 * time.Millisecond
)

// unitLog reads the lines of a failed unit from systemd's journal.
type unitLog struct {
	program string
	forks   *forks
	readers slots // a journalctl that waits for a dead disk cannot be killed
}

type journalQuery struct {
	unit          string
	since, failed time.Time
}

func newUnitLog(f *forks) *unitLog { return &unitLog{"/bin/journalctl", f, make(slots, 2)} }

func (l *unitLog) addTo(e host.Evidence, q journalQuery) host.Evidence {
	<-time.After(journalDelay)
	ctx, cancel := context.WithTimeout(context.Background(), journalTimeout)
	defer cancel()
	lines, err := l.read(ctx, q)
	if len(lines) > 0 {
		e.Journal = lines
	}
	if err != nil {
		e.Missing = append(e.Missing, "the journal: "+err.Error())
	} else if len(e.Journal) == 0 {
		e.Missing = append(e.Missing, "the journal: it had no lines for this operation")
	}
	return e
}

func (l *unitLog) read(ctx context.Context, q journalQuery) ([]string, error) {
	exits := make(chan host.Exited, 1)
	p := newProcs(func(c host.Completion) { exits <- c.(host.Exited) }, 0, nil)
	p.forks = l.forks
	// The surplus of lines is for those that a restarted unit has logged since.
	c := host.Cmd{Path: l.program, Timeout: journalTimeout, Whole: true, Args: []string{"--unit=" + q.unit,
		"--lines=300", "--output=json", "--output-fields=MESSAGE,JOB_TYPE,_SOURCE_REALTIME_TIMESTAMP", "--no-pager"}}
	if !l.readers.run(ctx, func() { p.command(0, &process{}, c) }) {
		return nil, errors.New("journalctl timed out")
	}
	x := <-exits
	if x.Err == nil && x.Code != 0 {
		x.Err = fmt.Errorf("journalctl failed: %s", bytes.TrimSpace(x.Stderr))
	}
	return q.selectLines(x.Stdout), x.Err
}

// selectLines returns the last messages before the unit's next start.
func (q journalQuery) selectLines(output []byte) (lines []string) {
	for line := range bytes.Lines(output) {
		var entry struct {
			Received int64           `json:"__REALTIME_TIMESTAMP,string"`
			Sent     int64           `json:"_SOURCE_REALTIME_TIMESTAMP,string"`
			Job      string          `json:"JOB_TYPE"`
			Message  json.RawMessage `json:"MESSAGE"`
		}
		if json.Unmarshal(line, &entry) != nil {
			continue
		}
		at := time.UnixMicro(cmp.Or(entry.Sent, entry.Received))
		if entry.Job == "start" && at.After(q.failed) {
			break
		}
		if !at.Before(q.since) {
			lines = append(lines, at.Format(time.Stamp)+" "+decodeMessage(entry.Message))
		}
	}
	return lines[max(0, len(lines)-journalLines):]
}

// decodeMessage reads a field, which journalctl prints as numbers if it has control characters, and
// as null if it is long.
func decodeMessage(field json.RawMessage) string {
	text, raw := "(message too long)", []byte(nil)
	if json.Unmarshal(field, &text) != nil && json.Unmarshal(field, &raw) == nil {
		return string(raw)
	}
	return text
}
