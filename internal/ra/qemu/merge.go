package qemu

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"mainstay/internal/host/hostfs"
)

// activeNode is the block node of the overlay that has the secondary's own writes.
const activeNode = "active"

// overlayMerge tracks the merge of a secondary's overlays into its disk, which QEMU starts at a
// takeover. Until it ends, the disk is inconsistent without the overlays. Afterward they are
// outdated, so a marker file records which is the case.
type overlayMerge struct{ disk, format string }

func (c Config) merge() overlayMerge { return overlayMerge{c.Disk, c.Format} }

func (m overlayMerge) marker() string { return m.disk + ".merging" }

// mark requires that the overlays have been flushed.
func (m overlayMerge) mark() error {
	if err := errors.Join(os.WriteFile(m.marker(), nil, 0o600), hostfs.SyncDir(filepath.Dir(m.disk))); err != nil {
		return fmt.Errorf("record the merge into %s: %w", m.disk, err)
	}
	return nil
}

// unmark must succeed before anything else is written to the disk.
func (m overlayMerge) unmark() error {
	if err := os.Remove(m.marker()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return hostfs.SyncDir(filepath.Dir(m.disk))
}

// wait returns when the merge is durable. The guest must be paused. QEMU does not list this job or
// report its result, so both are inferred from the block graph.
func (m overlayMerge) wait(ctx context.Context, qemu monitor) error {
	type node struct {
		Name   string `json:"node-name"`
		Driver string `json:"drv"`
	}
	var nodes []node
	err := await(ctx, func() (bool, error) {
		err := qemu.Execute(ctx, "query-named-block-nodes", object{"flat": true}, &nodes)
		return !slices.ContainsFunc(nodes, func(n node) bool { return n.Driver == "mirror_top" }), err
	})
	if err != nil {
		return err
	}
	if slices.ContainsFunc(nodes, func(n node) bool { return n.Name == activeNode }) {
		return fmt.Errorf("cannot merge the overlays into %s; check that its file system is writable and has space", m.disk)
	}
	if err := qemu.run(ctx, pauseAndFlush()); err != nil {
		return err
	}
	return m.unmark()
}

// resume completes an interrupted merge, if there is one. It leaves the overlays unchanged, so it
// can itself be interrupted and repeated.
func (m overlayMerge) resume(ctx context.Context) error {
	if _, err := os.Stat(m.marker()); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	for _, overlay := range []string{m.disk + ".hidden", m.disk + ".active"} {
		chain := "driver=qcow2,file.filename=" + quoted(overlay) + ",backing.driver=" + m.format + ",backing.file.filename=" + quoted(m.disk)
		if out, err := exec.CommandContext(ctx, "qemu-img", "commit", "-d", "-t", "writeback", "--image-opts", chain).CombinedOutput(); err != nil {
			return fmt.Errorf("merge %s into the disk: %w: %s", overlay, err, strings.TrimSpace(string(out)))
		}
	}
	return m.unmark()
}

// pauseAndFlush flushes all images, even if the guest is already paused.
func pauseAndFlush() command { return command{name: "stop"} }
