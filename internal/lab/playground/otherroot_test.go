package playground

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestRoot(t *testing.T) {
	root := t.TempDir()
	if err := (file{Path: filepath.Join(root, "bin/sh"), Mode: os.ModeSymlink, Text: "dash"}).write(); err != nil {
		t.Fatal(err)
	}
	t.Chdir(root)
	if o, err := (Options{Root: "."}).defaults(); err != nil || o.Root != root || !o.Plain {
		t.Errorf("root %q, plain %v, error %v", o.Root, o.Plain, err)
	}
	for want, o := range map[string]Options{
		"not a root file system":    {Root: "bin"},
		"must not contain":          {Root: "a,b"},
		"cannot be combined":        {Root: root, Machines: true},
		"systemd is not installed":  {Root: root, Systemd: true},
		"Corosync is not installed": {Root: root, Engine: engineCorosync},
	} {
		if _, err := o.defaults(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want %q", o, err, want)
		}
	}
}
