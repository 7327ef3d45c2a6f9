package crmtools

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/ops"
)

// collectFrom fetches another node's part of the report through the cluster or the remote shell.
// The shell comes first if the user configured it, or named log files, which only it can read.
func (o *reportOptions) collectFrom(ctx context.Context, env *face.Env, node string) (map[string][]byte, error) {
	ways := []func() (map[string][]byte, error){
		func() (map[string][]byte, error) { return o.collectThroughCluster(ctx, env, node) },
		func() (map[string][]byte, error) { return o.ask(ctx, node) },
	}
	if o.preferShell || len(o.logs) > 0 {
		slices.Reverse(ways)
	}
	var failures error
	for _, collect := range ways {
		parts, err := collect()
		if err == nil {
			return parts, nil
		}
		failures = errors.Join(failures, err)
	}
	return nil, failures
}

func (o *reportOptions) collectThroughCluster(ctx context.Context, env *face.Env, node string) (map[string][]byte, error) {
	file, err := client.Do[ops.ReportFile](ctx, env.Client(), ops.CollectReport{Node: node, From: o.from, To: o.to, Sanitize: o.hide, NoLogs: o.noSearch})
	if err != nil {
		return nil, err
	}
	archive, err := gzip.NewReader(bytes.NewReader(file.Archive))
	if err != nil {
		return nil, fmt.Errorf("invalid archive from %s: %w", node, err)
	}
	if len(o.logs) > 0 {
		env.Errorf("%s: the files given with --logfile were not collected from %s, because the remote shell failed\n", env.Name, node)
	}
	return readTar(archive)
}

// readAvailability returns the availability report of the period as JSON, or the error in its place.
func (o *reportOptions) readAvailability(ctx context.Context, env *face.Env) []byte {
	content, err := client.Do[ops.Availability](ctx, env.Client(), ops.ReadAvailability{From: o.from.Format(time.RFC3339), To: o.to.Format(time.RFC3339)})
	return encodeResponse(content, err)
}

// readFailures does the same for the evidence of the operations that failed in the period.
func (o *reportOptions) readFailures(ctx context.Context, env *face.Env, sanitize func(string) string) []byte {
	all, err := client.Do[[]ops.FailureRecord](ctx, env.Client(), ops.ListFailures{})
	list := []ops.FailureRecord{}
	for _, f := range all {
		if !f.At.Before(o.from) && f.At.Unix() <= o.to.Unix() {
			list = append(list, f.MapText(sanitize))
		}
	}
	return encodeResponse(list, err)
}

func encodeResponse(content any, err error) []byte {
	if err != nil {
		content = map[string]string{"error": face.Describe(err)}
	}
	text, err := json.MarshalIndent(content, "", "  ")
	if err != nil {
		return []byte(err.Error())
	}
	return append(text, '\n')
}
