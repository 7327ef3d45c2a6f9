// Package archive writes and reads reports for support: tar files in the layout of crm_report.
// It works in memory; no name from an archive reaches the file system.
package archive

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"path"
	"slices"
	"strconv"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/api/client"
	"mainstay/internal/text/redact"
	"mainstay/ops"
)

const (
	stateFile   = "cib.xml"
	historyFile = "history.json"
	inputDir    = "pengine"
)

const description = `Date: %s
By: Mainstay %s console on %s

cib.xml       configuration and status
node.json     daemon status: membership, quorum, links, alarms, fencing
fencing.json  fencing history
availability.json  measured uptime and incidents of the last 30 days
failures.json evidence of failed operations, if the user may read logs
users.json    audit log of changes and logins
history.json  transition history of all DCs
pengine/      scheduler inputs of the latest transitions

Values of parameters whose names suggest a secret are redacted.
Node logs are not included; run "crm_report --from TIME" on a node to collect them.
`

// Collect makes a report of what a node tells its client.
func Collect(ctx context.Context, node *client.Client, state ops.State, now time.Time) (ops.ReportFile, error) {
	history, err := node.History(ctx)
	if err != nil {
		return ops.ReportFile{}, err
	}
	deeds, err := client.Do[[]ops.Deed](ctx, node, ops.ReadLog{Limit: 1000})
	if err != nil {
		return ops.ReportFile{}, err
	}
	measured, err := client.Do[ops.Availability](ctx, node, ops.ReadAvailability{})
	if err != nil {
		return ops.ReportFile{}, err
	}
	var out bytes.Buffer
	packed := gzip.NewWriter(&out)
	name := "report-" + url.PathEscape(state.Cluster) + now.UTC().Format("-20060102-150405")
	w := &writer{to: tar.NewWriter(packed), dir: path.Join(name, url.PathEscape(state.Self)), now: now}
	w.text("description.txt", fmt.Appendf(nil, description, now.Format(time.RFC3339), state.Build, state.Self))
	w.document(stateFile, state.CIB, now)
	state.CIB, state.Attributes, state.History = nil, nil, nil // the other files have them, without secrets
	state.Fencing = slices.Clone(state.Fencing)
	for i, f := range state.Fencing {
		state.Fencing[i].Output = w.secrets.Text(f.Output)
	}
	w.json("node.json", state)
	w.json("fencing.json", state.Fencing)
	w.json("availability.json", measured)
	w.json("failures.json", readFailures(ctx, node))
	w.json("users.json", deeds)
	w.json(historyFile, history)
	for _, h := range history {
		if w.size > maxKept/2 { // the report must be one that Open takes
			break
		}
		t, err := node.Transition(ctx, h.Key)
		if err != nil && apiserver.AsProblem(err).Kind != ops.NotFound {
			return ops.ReportFile{}, err
		}
		if err == nil && t.Input != nil {
			w.document(path.Join(inputDir, inputName(t.Key)), t.Input, t.Started)
		}
	}
	if err := errors.Join(w.err, w.to.Close(), packed.Close()); err != nil {
		return ops.ReportFile{}, fmt.Errorf("cannot write the report: %w", err)
	}
	return ops.ReportFile{Name: name + ".tar.gz", Archive: out.Bytes()}, nil
}

// readFailures returns the evidence of failed operations, or the refusal in its place.
func readFailures(ctx context.Context, node *client.Client) any {
	list, err := client.Do[[]ops.FailureRecord](ctx, node, ops.ListFailures{})
	if err != nil {
		return map[string]string{"error": err.Error()}
	}
	return list
}

func inputName(key string) string { return "pe-input-" + url.PathEscape(key) + ".xml" }

// writer adds files to one directory of an archive, and keeps its errors for the end.
type writer struct {
	to   *tar.Writer
	dir  string
	now  time.Time
	size int
	err  error

	secrets redact.Redactor
}

func (w *writer) text(name string, text []byte) {
	err := w.to.WriteHeader(&tar.Header{Name: path.Join(w.dir, name), Mode: 0o600, Size: int64(len(text)), ModTime: w.now})
	if err == nil {
		_, err = w.to.Write(text)
	}
	w.size, w.err = w.size+len(text), errors.Join(w.err, err)
}

func (w *writer) json(name string, v any) {
	text, err := json.MarshalIndent(v, "", "  ")
	w.err = errors.Join(w.err, err)
	w.text(name, text)
}

// document writes a CIB with the time at which crm_simulate is to judge it.
func (w *writer) document(name string, root *cib.Elem, at time.Time) {
	w.text(name, w.secrets.Document(root).With("execution-date", strconv.FormatInt(at.Unix(), 10)).AppendXML(nil, true))
}
