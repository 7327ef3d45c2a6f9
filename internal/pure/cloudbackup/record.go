// Package cloudbackup decides when an OpenStack control plane is backed up, which archives expire,
// and whether a compute host may act on restored records.
package cloudbackup

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/pure/ownership"
)

// Record is what the cluster knows about its backups.
type Record struct {
	Interval time.Duration // 0 without a schedule
	Saved    time.Time     // when the last successful backup began
	Place    string        // NODE:PATH of its archive
	Failure  string        // of the last scheduled backup, unless one has succeeded since
}

// recordSet is a property set that older releases ignore. It also begins the names of its properties.
const recordSet = "openstack-backup"

func findRecord(root *cib.Elem) intent.Holder {
	return intent.OfSection(root, intent.Options).In(recordSet)
}

// ReadRecord treats an invalid value as absent, which makes a backup due.
func ReadRecord(root *cib.Elem) Record {
	get := func(name string) string {
		pair, _ := findRecord(root).Get(recordSet + "-" + name)
		return pair.Value
	}
	r := Record{Place: get("place"), Failure: get("failure")}
	r.Interval, _ = time.ParseDuration(get("interval"))
	r.Saved, _ = time.Parse(time.RFC3339, get("saved"))
	return r
}

// Store returns a CIB with the record.
func (r Record) Store(root *cib.Elem) (_ *cib.Elem, err error) {
	var interval, saved string
	if r.Interval > 0 {
		interval = r.Interval.String()
	}
	if !r.Saved.IsZero() {
		saved = r.Saved.UTC().Format(time.RFC3339)
	}
	for _, field := range [][2]string{{"interval", interval}, {"saved", saved}, {"place", r.Place},
		{"failure", r.Failure}} {
		name, value := recordSet+"-"+field[0], field[1]
		pair, _ := findRecord(root).Unset(name)
		if value != "" {
			pair = findRecord(root).Set(name, value)
		}
		if root, err = cib.Apply(root, pair.Edits); err != nil {
			return nil, fmt.Errorf("set the property %s: %w", name, err)
		}
	}
	return protect(root, recordSet)
}

// protect keeps files and rollbacks from changing the items whose names have a prefix.
func protect(root *cib.Elem, prefix string) (*cib.Elem, error) {
	return cib.Apply(root, ownership.Mark(root, func(i ownership.Item) bool {
		return strings.HasPrefix(i.Name, prefix)
	}))
}

// slack keeps a backup from slipping by one period of the timer each time.
const slack = 5 * time.Minute

// IsDue reports whether the schedule calls for a backup. A time in the future is no reason to wait.
func (r Record) IsDue(now time.Time) bool {
	age := now.Sub(r.Saved)
	return r.Interval > 0 && (age >= r.Interval-slack || age < -slack)
}

// IsOverdue allows half an interval for the backup itself.
func (r Record) IsOverdue(now time.Time) bool {
	return r.Interval > 0 && now.Sub(r.Saved) > r.Interval*3/2
}

// ChooseNode returns the controller that writes scheduled backups, or "" if no database server is
// active. The load balancer prefers the first controllers.
func ChooseNode(controllers, withDatabase []string) string {
	for _, name := range slices.Backward(controllers) {
		if slices.Contains(withDatabase, name) {
			return name
		}
	}
	return ""
}

const nameLayout = "-20060102T150405Z.zip.age"

// NameArchive returns the name of an archive in the backup directory. The prefix identifies the cloud.
func NameArchive(prefix string, at time.Time) string { return prefix + at.UTC().Format(nameLayout) }

// ListExpired returns the cloud's archives that can be deleted once a new one is safely stored. That
// one stays even if a wrong clock has made it look old.
func ListExpired(names []string, prefix, stored string, keep int) []string {
	others := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		rest, ours := strings.CutPrefix(name, prefix)
		_, err := time.Parse(nameLayout, rest)
		return !ours || err != nil || name == stored
	})
	slices.SortFunc(others, func(a, b string) int { return cmp.Compare(b, a) })
	return others[min(max(keep-1, 0), len(others)):]
}
