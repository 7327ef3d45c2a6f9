// Package crmtools answers to the names of Pacemaker's tools, with their options,
// output and exit codes, for the agents and scripts that call them.
package crmtools

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mainstay/internal/face"
)

// Tool is a program: its arguments without its name, in; an exit code, out.
type Tool func(ctx context.Context, env *face.Env, args []string) face.Code

// all maps names to tools.
func all() map[string]Tool {
	return map[string]Tool{
		"attrd_updater":  attrdUpdater,
		"cibadmin":       cibadmin,
		"cibsecret":      cibsecret,
		"crm_attribute":  crmAttribute,
		"crm_diff":       crmDiff,
		"crm_error":      crmError,
		"crm_failcount":  crmFailcount,
		"crm_master":     crmMaster,
		"crm_mon":        crmMon,
		"crm_node":       crmNode,
		"crm_resource":   crmResource,
		"crm_report":     crmReport,
		"crm_rule":       crmRule,
		"crm_shadow":     crmShadow,
		"crm_standby":    crmStandby,
		"crm_ticket":     crmTicket,
		"crm_verify":     crmVerify,
		"crmadmin":       crmadmin,
		"fence_watchdog": fenceWatchdog,
		"iso8601":        iso8601,
		"stonith_admin":  stonithAdmin,
	}
}

// Lookup returns the tool of a name, nil if there is none.
func Lookup(name string) Tool {
	if t := all()[name]; t != nil {
		return t
	}
	return daemons()[name]
}

// Names lists the names that are answered to, sorted.
func Names() []string { return slices.Sorted(maps.Keys(all())) }

// Install links every name in a directory to the program; more names than these
// tools' own may be given. What Link leaves alone is reported.
func Install(dir, program string, force bool, more ...string) error {
	kept, err := Link(dir, program, force, append(Names(), more...))
	if err == nil && len(kept) > 0 {
		err = face.Failf(face.Exists, "skipped files that do not belong to Mainstay: %s\n  remedy: use --force to replace them", strings.Join(kept, " "))
	}
	return err
}

// Link links names in a directory to the program. Files that are not links to a
// program of ours are left alone and returned, unless force has them replaced.
func Link(dir, program string, force bool, names []string) (kept []string, err error) {
	for _, name := range names {
		link := filepath.Join(dir, name)
		old, err := os.Readlink(link)
		if ours := err == nil && filepath.Base(old) == filepath.Base(program); ours || force {
			if err := os.Remove(link); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return nil, fmt.Errorf("cannot replace the link: %w", err)
			}
		}
		if _, err := os.Lstat(link); err == nil {
			kept = append(kept, link)
			continue
		}
		if err := os.Symlink(program, link); err != nil {
			return nil, fmt.Errorf("cannot create the link: %w", err)
		}
	}
	return kept, nil
}
