package conformance

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// Release is the range of Pacemaker releases whose answers a suite records.
type Release string

// The releases that can be told apart.
const (
	Reference Release = "Pacemaker after 3.0.0"
	Release30 Release = "Pacemaker 3.0"
	Older     Release = "Pacemaker 2, or an unidentified release"
)

// Suite is a directory of Pacemaker's scheduler regression cases.
type Suite struct {
	Dir      string
	Names    []string
	Disabled []string // cases in the directory that Pacemaker's own test driver does not run
	Release  Release
}

const remedy = `Pacemaker's regression cases are not part of this repository. To get them:

	git clone --depth 1 --branch Pacemaker-3.0.0 https://github.com/ClusterLabs/pacemaker ../pacemaker
	make conformance CASES=../pacemaker

CASES may name a Pacemaker source tree, its cts or cts/scheduler directory, or
/usr/share/pacemaker/tests from the package pacemaker-cts (Debian 13 and later).`

// FindSuite locates the cases in a source tree or an installation of Pacemaker.
func FindSuite(path string) (Suite, error) {
	for _, below := range []string{".", "scheduler", "cts/scheduler", "tests/scheduler"} {
		dir := filepath.Join(path, below)
		// The root of a source tree has an xml directory too, which holds schemas.
		if names, err := Names(dir); err == nil && matches(dir, "exp/*.exp") {
			s := Suite{Dir: dir, Names: names}
			s.dropDisabled()
			s.Release = s.identify()
			return s, nil
		}
	}
	return Suite{}, fmt.Errorf("no scheduler regression cases in %s\n\n%s", path, remedy)
}

// dropDisabled leaves out the cases that the driver beside the directory does not list.
// Pacemaker does not maintain their expected output.
func (s *Suite) dropDisabled() {
	driver := content(filepath.Join(s.Dir, "../cts-scheduler")) + content(filepath.Join(s.Dir, "../cts-scheduler.in"))
	listed := func(name string) bool { return strings.Contains(driver, `"`+name+`"`) }
	if slices.ContainsFunc(s.Names, listed) {
		s.Disabled = slices.DeleteFunc(slices.Clone(s.Names), listed)
		s.Names = slices.DeleteFunc(s.Names, func(name string) bool { return !listed(name) })
	}
}

// identify infers the release, which the cases do not state: the graph's stonith-timeout
// was renamed after 3.0.0, and schema 4.0 came with 3.0.0.
func (s *Suite) identify() Release {
	for _, name := range s.Names {
		if strings.Contains(content(filepath.Join(s.Dir, "exp", name+".exp")), ` fencing-timeout="`) {
			return Reference
		}
	}
	if matches(s.Dir, "../../xml/*-4.0.rng") || matches(s.Dir, "../../*-4.0.rng") {
		return Release30
	}
	return Older
}

func matches(dir, pattern string) bool {
	files, _ := filepath.Glob(filepath.Join(dir, pattern))
	return len(files) > 0
}
