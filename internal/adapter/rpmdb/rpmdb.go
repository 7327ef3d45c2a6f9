// Package rpmdb reads and changes the package database of an RPM host.
package rpmdb

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"mainstay/migration/removal"
)

const (
	// lockWait is how long a change waits for another package manager, such as a scheduled update.
	lockWait = time.Minute
	// listFormat prints one line per package. Tabs separate its fields, and \v the items of a field.
	listFormat = `%{NAME}\t[%{REQUIRENAME}\v]\t[%{RECOMMENDNAME}\v][%{SUGGESTNAME}\v]\t` +
		`[%{PROVIDENAME}\v]\t[%{FILENAMES}\v]\n`
)

// Database is the package database.
type Database struct {
	// Run executes a command in the C locale and returns its standard output.
	Run func(ctx context.Context, argv ...string) (string, error)
}

// listCapabilities returns the names under which other packages require one of the old packages.
func listCapabilities(old string) []string {
	switch old {
	case "pacemaker":
		return []string{old, "pcmk-cluster-manager", "pacemaker-ticket-support"}
	case "pacemaker-remote":
		return []string{old, "pcmk-cluster-manager"}
	}
	return []string{old}
}

// List returns the installed packages, each with those of its files that match a pattern. The
// relations name packages rather than capabilities, and Provides names only old packages.
func (d Database) List(ctx context.Context, patterns []string) (map[string]removal.Package, error) {
	out, err := d.Run(ctx, "rpm", "--query", "--all", "--queryformat", listFormat)
	if err != nil {
		return nil, err
	}
	packages, providers := map[string]removal.Package{}, map[string][]string{}
	provide := func(name string, capabilities []string) {
		for _, c := range capabilities {
			providers[c] = append(providers[c], name)
		}
	}
	for line := range strings.Lines(out) {
		f := strings.Split(line, "\t")
		if len(f) != 5 {
			continue
		}
		files := slices.DeleteFunc(strings.Split(f[4], "\v"), func(file string) bool { return !matches(file, patterns) })
		provide(f[0], append(strings.Fields(f[3]), files...))
		p := packages[f[0]] // a name can be installed for several architectures
		p.Depends, p.Wants = append(p.Depends, strings.Fields(f[1])...), append(p.Wants, strings.Fields(f[2])...)
		p.Provides = slices.DeleteFunc(strings.Fields(f[3]), func(name string) bool {
			return !slices.Contains(removal.Old(), name)
		})
		p.Files = append(p.Files, files...)
		packages[f[0]] = p
	}
	for _, old := range removal.Old() { // also after its removal
		provide(old, listCapabilities(old))
	}
	for name, p := range packages {
		p.Depends, p.Wants = resolve(name, p.Depends, providers), resolve(name, p.Wants, providers)
		packages[name] = p
	}
	return packages, nil
}

func matches(file string, patterns []string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		prefix, open := strings.CutSuffix(pattern, "*")
		return file == pattern || open && strings.HasPrefix(file, prefix)
	})
}

// resolve returns the other packages that provide any word of a package's relations. That includes
// every name in a condition such as "(corosync >= 2.99 if pacemaker)".
func resolve(self string, words []string, providers map[string][]string) []string {
	var names []string
	for _, word := range words {
		names = append(append(names, providers[word]...), providers[strings.Trim(word, "()")]...)
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == self })
}

// ListSharedPaths returns the paths that rpm neither installs nor erases.
func (d Database) ListSharedPaths(ctx context.Context) ([]string, error) {
	out, err := d.Run(ctx, "rpm", "--eval", "%{?_netsharedpath}")
	return strings.FieldsFunc(strings.TrimSpace(out), func(r rune) bool { return r == ':' }), err
}

// InstallStandIn builds and installs the package removal.StandIn, in place of an earlier one.
func (d Database) InstallStandIn(ctx context.Context, s StandIn) error {
	f, err := os.CreateTemp("", removal.StandIn+"-*.rpm")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	_, err = f.Write(s.encode())
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	// This process has just written the file, so it has no signature.
	return d.change(ctx, "--upgrade", "--replacepkgs", "--nosignature", f.Name())
}

// RemoveStandIn undoes InstallStandIn.
func (d Database) RemoveStandIn(ctx context.Context) error {
	return d.change(ctx, "--erase", removal.StandIn)
}

// change runs rpm, which waits for its lock only on a terminal. The stand-in's own triggers would
// run for every old package that is installed.
func (d Database) change(ctx context.Context, args ...string) error {
	limit, cancel := context.WithTimeout(ctx, lockWait)
	defer cancel()
	for {
		_, err := d.Run(ctx, append([]string{"rpm", "--notriggers"}, args...)...)
		if err == nil || !strings.Contains(err.Error(), "transaction lock") {
			return err
		}
		select {
		case <-time.After(time.Second):
		case <-limit.Done():
			return err
		}
	}
}
