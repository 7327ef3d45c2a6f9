package openstack

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"mainstay/blueprint"
	"mainstay/insight"
	"mainstay/internal/face"
)

// cloudFile is one file with both texts.
type cloudFile struct {
	blueprint.File
	path       string
	have, want string
	there      bool
}

func (f cloudFile) changes() bool { return !f.there || !f.Once && f.have != f.want }

// read compares all files with what they should be.
func (s *site) read() error {
	_, err := os.Stat("/sys/module/apparmor")
	m := blueprint.Machine{}
	if s.below == "" {
		m = blueprint.Machine{NoAppArmor: err != nil, CPUs: runtime.NumCPU()}
	}
	for _, f := range s.cloud.Files(s.node, s.secrets, m) {
		path := filepath.Join("/", s.below, f.Path)
		if s.below != "" {
			path = filepath.Join(s.below, f.Path)
		}
		text, err := os.ReadFile(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return &face.Failure{Code: face.NoInput, Err: err}
		}
		if bytes.IndexByte(text, 0) >= 0 {
			return face.Failf(face.BadData, "%s is not a UTF-8 text file\n  remedy: convert it to UTF-8, or remove it", path)
		}
		s.files = append(s.files, cloudFile{File: f, path: path, have: string(text), want: f.Text(string(text)), there: err == nil})
	}
	return nil
}

// printFileChanges prints the changes to files with secrets redacted, and returns the number
// of files.
func (dep *Deployer) printFileChanges(s *site) int {
	changed := 0
	for _, f := range s.files {
		if !f.changes() {
			continue
		}
		changed++
		dep.Printf("%s\n", f.path)
		if f.Secret {
			dep.Printf("  (secret content not shown)\n")
			continue
		}
		said := map[string]bool{}
		for _, l := range insight.Diff(blueprint.Outline(f.have), blueprint.Outline(f.want)) {
			if l = s.secrets.Hide(l); !said["-"+strings.TrimPrefix(l, "+")] {
				dep.Printf("  %s\n", l)
			} else {
				dep.Printf("  +(another secret)\n")
			}
			said[l] = true
		}
	}
	return changed
}

// warnOfConflicts warns about existing settings that conflict with the generated ones.
func (dep *Deployer) warnOfConflicts(s *site) {
	var all []blueprint.Source
	for _, f := range s.files {
		if !f.Secret {
			all = append(all, blueprint.Source{Path: f.path, Text: f.want, Sure: true})
		}
		if info, err := os.Stat(f.path); err == nil && f.Mode&0o007 == 0 && info.Mode()&0o007 != 0 {
			dep.Errorf("%s: warning: the file contains passwords and is world-readable\n    remedy: chmod o= %s\n", f.path, f.path)
		}
	}
	for _, p := range blueprint.Check(all) {
		dep.Errorf("%s\n", FormatProblem(p))
	}
}

func owner(names string) (uid, gid int, err error) {
	name, group, _ := strings.Cut(names, ":")
	u, err := user.Lookup(name)
	if err != nil {
		return 0, 0, fmt.Errorf("user %s not found", name)
	}
	g, err := user.LookupGroup(group)
	if err != nil {
		return 0, 0, fmt.Errorf("group %s not found", group)
	}
	uid, _ = strconv.Atoi(u.Uid) // numbers on every Linux
	gid, _ = strconv.Atoi(g.Gid)
	return uid, gid, nil
}

// writeFiles writes what differs, and returns the resources that read it at their start.
func (dep *Deployer) writeFiles(ctx context.Context, s *site) ([]string, error) {
	var stale []string
	for _, f := range s.files {
		if !f.changes() {
			continue
		}
		if f.Path == blueprint.Balancer {
			if err := validateHAProxy(ctx, f); err != nil {
				return stale, err
			}
		}
		if err := f.write(s.below != ""); err != nil {
			return stale, &face.Failure{Code: face.CantCreate, Err: fmt.Errorf("%w\n  remedy: fix the error and run the command again; it resumes where it stopped", err)}
		}
		dep.Printf("wrote %s\n", f.path)
		if f.Path == blueprint.Balancer && s.below == "" && s.runs("haproxy-clone") {
			if out, err := exec.CommandContext(ctx, "systemctl", "reload", "haproxy").CombinedOutput(); err != nil {
				dep.Errorf("warning: cannot reload HAProxy, which still uses its previous configuration: %v: %s\n", err, out)
			}
		}
		for _, id := range f.Reads {
			if !slices.Contains(stale, id) {
				stale = append(stale, id)
			}
		}
	}
	return stale, nil
}

// write replaces the file as a whole. A new one, and a new folder of keys, get their owner.
func (f cloudFile) write(anywhere bool) error {
	uid, gid, err := owner(f.Owner)
	if err != nil && !anywhere && !f.there {
		return err
	}
	known := err == nil && os.Getuid() == 0
	folder := filepath.Dir(f.path)
	if _, err := os.Stat(folder); errors.Is(err, fs.ErrNotExist) {
		mode := fs.FileMode(0o755)
		if f.Mode&0o077 == 0 {
			mode = 0o700
		}
		if err := os.MkdirAll(folder, mode); err != nil {
			return err
		}
		if known && mode == 0o700 {
			if err := os.Chown(folder, uid, gid); err != nil {
				return err
			}
		}
	}
	if f.there || !known {
		return face.Save(f.path, []byte(f.want), fs.FileMode(f.Mode))
	}
	// The owner first, so that no moment has the text with the wrong one.
	empty, err := os.OpenFile(f.path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, fs.FileMode(f.Mode)&0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(empty.Chown(uid, gid), empty.Chmod(fs.FileMode(f.Mode)), empty.Close()); err != nil {
		return err
	}
	if err := face.Save(f.path, []byte(f.want), fs.FileMode(f.Mode)); err != nil {
		_ = os.Remove(f.path) // no empty file stays on a full disk
		return err
	}
	return nil
}

// validateHAProxy has HAProxy check its new file before the file is written.
func validateHAProxy(ctx context.Context, f cloudFile) error {
	c := exec.CommandContext(ctx, "haproxy", "-c", "-f", "/dev/stdin")
	c.Stdin = strings.NewReader(f.want)
	out, err := c.CombinedOutput()
	var refused *exec.ExitError
	if errors.As(err, &refused) {
		why := ""
		for l := range strings.Lines(string(out)) {
			if _, alert, ok := strings.Cut(l, "[ALERT]"); ok {
				_, alert, _ = strings.Cut(alert, "config : ")
				why += "  " + strings.ReplaceAll(alert, "/dev/stdin", "line")
			}
		}
		return face.Failf(face.BadConfig, "%s: HAProxy rejects the new configuration:\n"+
			"%s  remedy: correct the part of the file that Mainstay does not generate", f.path, cmp.Or(why, string(out)))
	}
	return nil // without HAProxy there is nobody to ask
}
