package daemon

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"mainstay/member"
	"mainstay/ops"
)

const reportTimeout = 45 * time.Second

// findMember returns the ID of a node that is in this node's membership.
func (c *Cluster) findMember(name string) (member.NodeID, error) {
	for _, p := range c.peers() {
		if p.Name == name && c.bus.State().View.Has(p.ID) {
			return p.ID, nil
		}
	}
	return 0, ops.Problemf(ops.NotFound, "%s is not a member of the cluster", name)
}

// fetchReport returns another member's part of a support report.
func (c *Cluster) fetchReport(ctx context.Context, q ops.CollectReport) (ops.ReportFile, error) {
	id, err := c.findMember(q.Node)
	if err != nil {
		return ops.ReportFile{}, err
	}
	archive, err := c.support.Fetch(ctx, id, q)
	if err != nil {
		return ops.ReportFile{}, ops.Problemf(ops.Unavailable, "cannot collect from %s: %v", q.Node, err)
	}
	return ops.ReportFile{Name: q.Node + ".tar.gz", Archive: archive}, nil
}

// collectReport runs crm_report for this node, which also redacts the secrets.
func (c *Cluster) collectReport(ctx context.Context, q ops.CollectReport) ([]byte, error) {
	args := []string{"--single-node", "--to-standard-output", "--from=" + q.From.Format(time.RFC3339), "--to=" + q.To.Format(time.RFC3339)}
	for _, pattern := range q.Sanitize {
		args = append(args, "--sanitize="+pattern)
	}
	if q.NoLogs {
		args = append(args, "--no-search")
	}
	var archive, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, filepath.Join(c.config.RunDir, "tools", "crm_report"), args...)
	cmd.Env, cmd.WaitDelay = append(os.Environ(), "MAINSTAY_SOCKET="+c.config.Socket), time.Second
	var tar bytes.Buffer
	cmd.Stdout, cmd.Stderr = &tar, &stderr
	err := c.fork(cmd.Start)
	if err == nil {
		err = cmd.Wait()
	}
	if err != nil {
		return nil, fmt.Errorf("crm_report: %w: %s", err, strings.TrimSpace(stderr.String()))
	}
	c.background.Run(func() {
		packed := gzip.NewWriter(&archive)
		_, err = tar.WriteTo(packed)
		err = errors.Join(err, packed.Close())
	})
	return archive.Bytes(), err
}
