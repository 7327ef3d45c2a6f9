package nova

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/gophercloud/gophercloud/v2"
	"github.com/gophercloud/gophercloud/v2/openstack/compute/v2/servers"
)

const (
	// MaintenanceReason marks a host that rolling maintenance has disabled, and may enable again.
	MaintenanceReason = "mainstay: rolling maintenance"
	// maxLiveAttempts allows for one transient failure, such as a message that the broker has lost.
	maxLiveAttempts = 2
)

// Disable keeps new instances away from a host. One that is already disabled keeps its reason.
func (c *Cloud) Disable(ctx context.Context, h Host) error {
	if !h.Enabled {
		return nil
	}
	return c.setStatus(ctx, h, map[string]string{"status": "disabled", "disabled_reason": MaintenanceReason})
}

// IsInMaintenance reports whether Disable has disabled the host.
func (h Host) IsInMaintenance() bool { return !h.Enabled && h.Reason == MaintenanceReason }

// Enable undoes Disable, and nothing else.
func (c *Cloud) Enable(ctx context.Context, h Host) error {
	if !h.IsInMaintenance() {
		return nil
	}
	return c.setStatus(ctx, h, map[string]string{"status": "enabled"})
}

func (c *Cloud) setStatus(ctx context.Context, h Host, body map[string]string) error {
	if _, err := c.compute.Put(ctx, c.compute.ServiceURL("os-services", h.id), body, nil, &gophercloud.RequestOpts{OkCodes: []int{http.StatusOK}}); err != nil {
		return fmt.Errorf("set the status of %s to %s in Nova: %w", h.Name, body["status"], plain(err))
	}
	return nil
}

// Guest is an instance on a host that is to be drained.
type Guest struct {
	ID, Name    string
	State, Task string // Nova's vm_state and task_state
	Failures    int    // of its recent live migrations from this host
}

// String names the instance in a message.
func (g Guest) String() string { return fmt.Sprintf("%s (%s)", g.Name, g.ID) }

// IsMovable reports whether Nova live-migrates an instance in this state.
func (g Guest) IsMovable() bool { return g.State == "active" || g.State == "paused" }

// IsOff reports whether a reboot of the host does not interrupt the instance.
func (g Guest) IsOff() bool {
	return slices.Contains([]string{"stopped", "suspended", "shelved", "soft-delete"}, g.State)
}

// HasFailed reports whether another attempt to migrate the instance is pointless.
func (g Guest) HasFailed() bool { return g.Failures >= maxLiveAttempts }

// Guests lists the instances of a host, except those that the cluster runs as a COLO pair.
func (c *Cloud) Guests(ctx context.Context, h Host) ([]Guest, error) {
	list, err := c.listInstances(ctx, h)
	list = slices.DeleteFunc(list, func(s servers.Server) bool { return s.VmState == "stopped" && properties(s)[Tolerance] != nil })
	var out []Guest
	for _, s := range list {
		out = append(out, Guest{ID: s.ID, Name: s.Name, State: s.VmState, Task: s.TaskState})
	}
	return out, err
}

// Drain is the state of a host's drain.
type Drain struct {
	Guests []Guest
	// Moving counts the migrations from and to the host that are in progress. An instance is listed
	// on its destination before its source has cleaned up.
	Moving int
}

// ReadDrain returns the state of a drain. Records that have not changed since it began do not count,
// because Nova never closes that of a migration whose host has died.
func (c *Cloud) ReadDrain(ctx context.Context, h Host, since time.Time) (Drain, error) {
	// In the other order, an instance that arrives between the two lists would be in neither.
	history, err := c.listMigrations(ctx, "live migrations", url.Values{"migration_type": {"live-migration"}, "host": {h.Name}})
	if err != nil {
		return Drain{}, err
	}
	history = history.filter(func(m migration) bool { return !m.updated.Before(since.Truncate(time.Second)) })
	d := Drain{Moving: len(history.filter(func(m migration) bool {
		return slices.Contains([]string{accepted, "queued", "preparing", "running", "post-migrating"}, m.status)
	}))}
	d.Guests, err = c.Guests(ctx, h)
	for i, g := range d.Guests {
		d.Guests[i].Failures = len(history.filter(func(m migration) bool {
			return m.instance == g.ID && m.source == h.Name && slices.Contains([]string{"error", "failed", "cancelled"}, m.status)
		}))
	}
	return d, err
}

// ErrNotMigratable means that Nova refuses to live-migrate an instance of this kind.
var ErrNotMigratable = errors.New("Nova refuses to migrate it")

// Migrate begins a live migration to a host of the scheduler's choice. It does nothing if the
// instance has been deleted or has changed its state meanwhile.
func (c *Cloud) Migrate(ctx context.Context, g Guest) error {
	body := map[string]any{"os-migrateLive": map[string]any{"host": nil, "block_migration": "auto"}}
	_, err := c.compute.Post(ctx, c.compute.ServiceURL("servers", g.ID, "action"), body, nil, &gophercloud.RequestOpts{OkCodes: []int{http.StatusAccepted}})
	var response gophercloud.ErrUnexpectedResponseCode
	if err == nil {
		return nil
	}
	if errors.As(err, &response) {
		switch code, text := response.Actual, faultMessage(response); {
		case code == http.StatusNotFound && strings.Contains(text, g.ID), code == http.StatusConflict && strings.Contains(text, "while it is in"):
			return nil
		case code == http.StatusBadRequest, code == http.StatusForbidden, code == http.StatusConflict:
			return fmt.Errorf("%w: %s", ErrNotMigratable, text)
		}
	}
	return fmt.Errorf("migrate %s: %w", g, plain(err))
}
