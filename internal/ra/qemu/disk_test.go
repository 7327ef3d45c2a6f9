package qemu

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"

	"mainstay/internal/check/need"
)

// An overlay is also what a raw disk looks like after its guest has written a qcow2 header to it.
func TestImportFollowsBackingFilesOnlyIfDeclared(t *testing.T) {
	need.Programs(t, "qemu-img")
	const backed, external = "backing_file=base,backing_fmt=raw", "data_file=data"
	content := bytes.Repeat([]byte("host"), 1024)
	for _, c := range []struct {
		image, options, info, format string
		follows, refused             bool
	}{
		{image: "disk", options: backed, info: `{"/nova/disk": "raw"}`},
		{image: "disk", options: backed, info: `{"/nova/disk": "qcow2"}`, follows: true},
		{image: "disk", options: backed, format: "qcow2", follows: true},
		{image: "vm.qcow2", options: backed, follows: true},
		{image: "disk", options: "compat=1.1"},
		{image: "disk", options: "compat=0.10"},
		{image: "disk", options: backed, refused: true},
		{image: "disk", options: external, refused: true},
		{image: "disk", options: backed, info: "{", refused: true},
	} {
		t.Chdir(t.TempDir())
		err := errors.Join(os.WriteFile("base", content, 0o600), makeImage(t.Context(), c.image, "create", "-f", "qcow2", "-o", c.options, c.image, "4096"))
		if c.info != "" {
			err = errors.Join(err, os.WriteFile("disk.info", []byte(c.info), 0o600))
		}
		if err != nil {
			t.Fatal(err)
		}
		err = Config{Disk: "copy", Format: "raw"}.Import(t.Context(), c.image, c.format)
		got, _ := os.ReadFile("copy")
		if bytes.Contains(got, content) != c.follows || (err != nil) != c.refused || err != nil && !strings.Contains(err.Error(), "image_format") {
			t.Errorf("%+v: %.20q, %v", c, got, err)
		}
	}
}

func TestImportKeepsUnreadableDisk(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := errors.Join(os.Symlink("disk", "disk"), os.WriteFile("image", make([]byte, 512), 0o600)); err != nil {
		t.Fatal(err)
	}
	if err := (Config{Disk: "disk", Format: "raw"}).Import(t.Context(), "image", ""); err == nil {
		t.Error("the disk was replaced")
	}
}
