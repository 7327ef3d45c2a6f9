package qemu

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// copyMark is a file that marks the disk as another host's copy, which may be half made.
func (c Config) copyMark() string { return c.Disk + ".copy" }

// HasDisk tells whether this host has a disk image of its own.
func (c Config) HasDisk() bool {
	_, disk := os.Stat(c.Disk)
	_, mark := os.Stat(c.copyMark())
	return disk == nil && errors.Is(mark, fs.ErrNotExist)
}

// Import makes the disk of an image, with all that the image takes from backing files.
// It never replaces an existing disk. The image's format may be "".
func (c Config) Import(ctx context.Context, image, format string) error {
	_, err := os.Stat(c.Disk)
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if format == "" {
		if format, err = imageFormat(image); err != nil {
			return fmt.Errorf("cannot determine the format of %s: %w; set image_format", image, err)
		}
	}
	if err := errors.Join(os.MkdirAll(filepath.Dir(c.Disk), 0o700), c.merge().unmark()); err != nil {
		return err
	}
	// By default qemu-img does not flush, and a power loss would leave a partial disk.
	if err := makeImage(ctx, c.Disk, "convert", "-t", "writeback", "-f", format, "-O", c.Format, image, c.Disk+".new"); err != nil {
		return err
	}
	return os.Rename(c.Disk+".new", c.Disk)
}

// makeCopy makes a secondary's empty disk, and two overlays for what differs since the last
// checkpoint: the secondary's own writes, and what the primary's writes replaced.
func (c Config) makeCopy(ctx context.Context, size uint64) error {
	if err := errors.Join(os.MkdirAll(filepath.Dir(c.Disk), 0o700), os.WriteFile(c.copyMark(), nil, 0o600), c.merge().unmark()); err != nil {
		return err
	}
	for file, format := range map[string]string{c.Disk: c.Format, c.Disk + ".active": "qcow2", c.Disk + ".hidden": "qcow2"} {
		if err := makeImage(ctx, file, "create", "-f", format, file, fmt.Sprint(size)); err != nil {
			return err
		}
	}
	return nil
}

func makeImage(ctx context.Context, file string, args ...string) error {
	if out, err := exec.CommandContext(ctx, "qemu-img", args...).CombinedOutput(); err != nil {
		return fmt.Errorf("create %s: %w: %s", file, err, strings.TrimSpace(string(out)))
	}
	return nil
}
