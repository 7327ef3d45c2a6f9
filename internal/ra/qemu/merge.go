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

// overlayMerge tracks the merge of a secondary's overlays into its disk, which is part of a
// takeover. Until it ends, the disk is inconsistent without the overlays. Afterward they are
// outdated, so a marker file records which is the case.
type overlayMerge struct{ disk, format string }

func (c Config) merge() overlayMerge { return overlayMerge{c.Disk, c.Format} }

func (m overlayMerge) marker() string { return m.disk + ".merging" }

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

// run merges the overlays of a guest that is paused, and whose images have been flushed.
func (m overlayMerge) run(ctx context.Context, qemu monitor) error {
	if err := m.mark(); err != nil {
		return err
	}
	// Despite its name, this command needs no Xen. Leaving COLO would start the same merge, but
	// would also let the guest write to the merged disk before the marker is gone.
	if err := qemu.run(ctx, command{"xen-set-replication", object{"enable": false, "primary": false, "failover": true}}); err != nil {
		return err
	}
	if err := m.wait(ctx, qemu); err != nil {
		return err
	}
	return m.unmark()
}

// wait returns when the merged disk has been flushed. QEMU does not list the job or report its
// result, so both are inferred from the block graph.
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
	return nil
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
