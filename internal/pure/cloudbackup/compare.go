package cloudbackup

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Instance is what the databases say about an instance.
type Instance struct {
	ID, Host    string
	State, Task string // Nova's vm_state and task_state
	Running     bool   // its power_state
	Deleted     bool
	Devices     []string // IDs of volumes, and MAC addresses
	Migrating   []string // the sources and destinations of its open migrations and evacuations
}

// Guest is what libvirt says about an instance.
type Guest struct {
	ID      string
	State   string // as virsh prints it
	Devices []string
}

// Difference is a reason not to start nova-compute on a host.
type Difference struct {
	Host, Instance string
	Text           string
	// Corrupts is set if two guests could write to one disk. Nobody can accept that.
	Corrupts bool
}

// Comparison is the result of Compare.
type Comparison struct {
	Inspected   []string // the hosts whose guests are known
	Differences []Difference
}

// On returns the differences of a host.
func (c Comparison) On(host string) []Difference {
	return slices.DeleteFunc(slices.Clone(c.Differences), func(d Difference) bool { return d.Host != host })
}

// MayRelease reports whether a host may act on the records, given whether the operator accepts its differences.
func (c Comparison) MayRelease(host string, accepted bool) bool {
	if accepted {
		return !slices.ContainsFunc(c.On(host), func(d Difference) bool { return d.Corrupts })
	}
	return slices.Contains(c.Inspected, host) && len(c.On(host)) == 0
}

// Compare returns the differences between the records and the guests of each host, in a stable order.
func Compare(records []Instance, guests map[string][]Guest) Comparison {
	var out []Difference
	byID, foundOn := map[string]Instance{}, map[string][]string{}
	for _, r := range records {
		byID[r.ID] = r
	}
	for _, host := range slices.Sorted(maps.Keys(guests)) {
		for _, g := range guests[host] {
			foundOn[g.ID] = append(foundOn[g.ID], host)
			if text := compareGuest(byID[g.ID], g, host); text != "" {
				out = append(out, Difference{Host: host, Instance: g.ID, Text: text})
			}
		}
	}
	for _, r := range records {
		out = append(out, compareRecord(r, foundOn[r.ID])...)
	}
	slices.SortStableFunc(out, func(a, b Difference) int {
		return cmp.Or(cmp.Compare(a.Host, b.Host), cmp.Compare(a.Instance, b.Instance))
	})
	return Comparison{slices.Sorted(maps.Keys(guests)), slices.Compact(out)}
}

// compareGuest names what Nova's compute manager would do in _init_instance and its periodic tasks.
func compareGuest(r Instance, g Guest, host string) string {
	expected := map[string]string{"active": "running", "rescued": "running", "paused": "paused",
		"stopped": "shut off", "suspended": "shut off", "shelved": "shut off", "error": g.State}
	switch {
	case r.ID == "":
		return "has no record; it would lose its network, and Nova may delete the base image of a local disk"
	case r.Deleted:
		return "is recorded as deleted; Nova would delete the guest and its disks"
	case r.Host != host:
		return fmt.Sprintf("is here, but recorded on %s; it would lose its network", cmp.Or(r.Host, "no host"))
	case r.Task != "":
		return fmt.Sprintf("has the unfinished task %s; Nova would repeat or revert it", r.Task)
	case expected[r.State] != g.State:
		return fmt.Sprintf("is %s, but recorded as %s; Nova may start, stop or delete it", g.State, r.State)
	case r.Running && g.State == "shut off" && r.State != "error":
		return "is shut off, but its recorded power state is running; Nova would start it"
	}
	have, want := slices.Sorted(slices.Values(g.Devices)), slices.Sorted(slices.Values(r.Devices))
	if !slices.Equal(have, want) {
		return fmt.Sprintf("has the volumes and ports %v, but the records have %v; it would get the latter", have, want)
	}
	return ""
}

func compareRecord(r Instance, foundOn []string) (out []Difference) {
	if r.Deleted {
		return nil
	}
	for _, host := range r.Migrating {
		out = append(out, Difference{Host: host, Instance: r.ID,
			Text: "has an open migration or evacuation; Nova may delete this host's guest and its disks"})
	}
	d := Difference{Host: r.Host, Instance: r.ID}
	switch elsewhere := slices.DeleteFunc(slices.Clone(foundOn), func(h string) bool { return h == r.Host }); {
	case r.Host == "":
		return out
	case len(elsewhere) > 0:
		d.Corrupts = true
		d.Text = fmt.Sprintf("is recorded here, but found on %s; Nova could start a second copy",
			strings.Join(elsewhere, ", "))
	case len(foundOn) == 0 && (r.State != "error" || r.Task != ""):
		d.Text = "is recorded here, but was not found; Nova may start it, even if it runs on an unknown host"
	default:
		return out
	}
	return append(out, d)
}
