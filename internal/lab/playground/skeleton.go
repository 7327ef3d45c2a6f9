package playground

import (
	_ "embed" // the replacement of runuser
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

//go:embed files/runuser
var runuserScript string

const (
	skeletonDir = "skeleton"
	// skeletonDepth is how deep the writable directories reach, as in /usr/local/bin.
	skeletonDepth = 3
)

// skeleton builds the root file system of nodes in a user namespace. There, the kernel refuses to
// overlay a directory with mounts below it, and to modify what the host's root owns. The skeleton
// belongs to the user: it has a copy of /etc, an empty /var, and directories that cover those of /usr.
type skeleton struct {
	dir, source string   // source is "" for the host's root
	mounts      []string // the host's mount points
	layers      []string // the directories of the source that a node overlays
}

// buildSkeleton returns the layers of a node.
func buildSkeleton(dir string, o Options) ([]string, error) {
	mountinfo, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil {
		return nil, err
	}
	s := &skeleton{dir: dir, source: o.Root, layers: []string{"/"}}
	for line := range strings.Lines(string(mountinfo)) {
		s.mounts = append(s.mounts, strings.ReplaceAll(strings.Fields(line)[4], `\040`, " "))
	}
	if err = s.populate(); err == nil {
		err = s.mergeUsers()
	}
	if err == nil && o.Payload[0] == programPath { // a node could not replace the host's tools
		script := installTools(o.Engine, `"$1"`, `"$2"`)
		if out, failed := exec.Command("/bin/sh", "-c", script, "sh", o.Binary, dir).CombinedOutput(); failed != nil {
			err = fmt.Errorf("install the tools: %w: %s", failed, out)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("prepare the nodes' root file system: %w", err)
	}
	return s.layers, nil
}

func (s *skeleton) populate() error {
	var errs []error
	for _, dir := range []string{"/root", "/home", "/mnt", "/var/tmp"} {
		errs = append(errs, os.MkdirAll(s.dir+dir, 0o755))
	}
	for _, top := range strings.Fields("/etc /var /usr /opt /bin /sbin /lib /lib32 /lib64") {
		errs = append(errs, filepath.WalkDir(s.source+top, s.visit))
	}
	root, err := os.OpenRoot(s.dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for _, dir := range []string{"etc", "usr/bin", "usr/sbin"} { // an absolute link would send later writes to the host
		_, err := root.Stat(dir)
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

func isBelow(path, dir string) bool { return strings.HasPrefix(path, dir+"/") }

// visit leaves out what the user cannot read.
func (s *skeleton) visit(from string, e fs.DirEntry, unreadable error) error {
	path := strings.TrimPrefix(from, s.source)
	overlaid := isBelow(path, s.layers[len(s.layers)-1])
	switch {
	case unreadable != nil:
		return nil
	case e.IsDir():
		return s.addDirectory(path, overlaid)
	case overlaid || path == "/var/tmp":
		return nil
	case e.Type() == fs.ModeSymlink:
		target, err := os.Readlink(from)
		return errors.Join(err, os.Symlink(target, s.dir+path))
	case !e.Type().IsRegular() || isBelow(path, "/var"):
		return nil
	}
	info, err := e.Info()
	if text, unreadable := os.ReadFile(from); unreadable == nil && err == nil {
		return os.WriteFile(s.dir+path, text, info.Mode().Perm())
	}
	return nil
}

func (s *skeleton) addDirectory(path string, overlaid bool) error {
	from := s.source + path
	if err := os.MkdirAll(s.dir+path, 0o755); err != nil {
		return err
	}
	if _, err := os.Stat(from + "/."); err != nil || path == "/var/tmp" || from == filepath.Dir(s.dir) {
		return fs.SkipDir
	}
	switch {
	case isBelow(path+"/", "/etc"):
		return nil
	case overlaid || isBelow(path+"/", "/var"):
	case slices.ContainsFunc(s.mounts, func(mount string) bool { return isBelow(mount, from) }):
		return nil
	default:
		s.layers = append(s.layers, path)
	}
	if strings.Count(path, "/") >= skeletonDepth && !isBelow(path+"/", "/usr/lib/ocf") {
		return fs.SkipDir
	}
	return nil
}

// mergeUsers gives every user and group the only ID that exists, so that services can switch to
// their accounts. runuser and su need a replacement, because they also set supplementary groups.
func (s *skeleton) mergeUsers() error {
	for name, ids := range map[string][]string{"/etc/passwd": {"0", "0"}, "/etc/group": {"0"}} {
		text, err := os.ReadFile(s.source + name)
		if err != nil {
			return err
		}
		var merged strings.Builder
		for line := range strings.Lines(string(text)) {
			if fields := strings.Split(line, ":"); len(fields) > 2+len(ids) {
				copy(fields[2:], ids)
				merged.WriteString(strings.Join(fields, ":"))
			}
		}
		if err := (file{Path: s.dir + name, Mode: 0o644, Text: merged.String()}).write(); err != nil {
			return err
		}
	}
	return errors.Join(file{Path: s.dir + "/usr/sbin/runuser", Mode: 0o755, Text: runuserScript}.write(),
		file{Path: s.dir + "/usr/bin/su", Mode: os.ModeSymlink, Text: "../sbin/runuser"}.write())
}
