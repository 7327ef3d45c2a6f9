package nova

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/gophercloud/gophercloud/v2"
)

// migrationsVersion is the last microversion whose migration list fails if a cell is unreachable.
// Later ones omit that cell's records.
const migrationsVersion = "2.58"

// The states of a migration. "done" becomes "completed" when the source's nova-compute restarts.
const (
	accepted = "accepted"      // no destination has received the request
	claimed  = "pre-migrating" // the destination is rebuilding the instance
	done     = "done"
)

// migration is Nova's record of one attempt to move an instance.
type migration struct {
	instance, source, destination, status string
	created, updated                      time.Time
}

type migrations []migration

func (c *Cloud) listEvacuations(ctx context.Context) (migrations, error) {
	return c.listMigrations(ctx, "evacuations", url.Values{"migration_type": {"evacuation"}})
}

func (c *Cloud) listMigrations(ctx context.Context, what string, filter url.Values) (migrations, error) {
	var body struct {
		Migrations []struct {
			Status      string
			Instance    string                          `json:"instance_uuid"`
			Source      string                          `json:"source_compute"`
			Destination string                          `json:"dest_compute"`
			Created     gophercloud.JSONRFC3339MilliNoZ `json:"created_at"`
			Updated     gophercloud.JSONRFC3339MilliNoZ `json:"updated_at"`
		}
	}
	if _, err := c.at(migrationsVersion).Get(ctx, c.compute.ServiceURL("os-migrations")+"?"+filter.Encode(), &body, nil); err != nil {
		return nil, fmt.Errorf("list %s: %w", what, plain(err))
	}
	var out migrations
	for _, m := range body.Migrations {
		created, updated := time.Time(m.Created), time.Time(m.Updated)
		if updated.IsZero() {
			updated = created
		}
		out = append(out, migration{m.Instance, m.Source, m.Destination, m.Status, created, updated})
	}
	return out, nil
}

func (list migrations) filter(keep func(migration) bool) migrations {
	return slices.DeleteFunc(slices.Clone(list), func(m migration) bool { return !keep(m) })
}

// findAttempts returns the evacuations of an instance since its host was fenced, and those that
// may have been in progress then, because a host can be fenced again during its evacuation.
func (list migrations) findAttempts(f Failure, id string) migrations {
	own := list.filter(func(m migration) bool { return m.instance == id })
	rebuilds := own.findRebuilds()
	return own.filter(func(m migration) bool {
		inProgress := slices.Contains(rebuilds, m) || m.status == accepted && f.Since.Sub(m.created) < dropTimeout
		return m.source == f.Host.Name && (inProgress || !m.updated.Before(f.Since.Truncate(time.Second)))
	})
}

// findUnresolvedFailures returns the failed rebuilds of an instance from a host that no successful
// evacuation has followed, whatever their age. A start of nova-compute updates old records and
// completes lost requests, so neither the update time nor the status alone proves a later success.
func (list migrations) findUnresolvedFailures(h Host, id string) migrations {
	own := list.filter(func(m migration) bool { return m.instance == id })
	moves := own.filter(func(m migration) bool {
		return m.destination != "" && (m.status == done || m.status == "completed")
	})
	return own.filter(func(m migration) bool {
		resolved := slices.ContainsFunc(moves, func(move migration) bool { return move.created.After(m.created) })
		return m.source == h.Name && m.status == "failed" && !resolved
	})
}

func (m migration) isUnfinished() bool { return m.status == accepted || m.status == claimed }

// findUncleaned returns the evacuations on which a host's nova-compute acts when it starts.
func (list migrations) findUncleaned(h Host) migrations {
	return list.filter(func(m migration) bool { return m.source == h.Name && (m.isUnfinished() || m.status == done) })
}

// findRebuilds returns the claimed migrations that no later request has replaced. Nova never
// closes the record of a rebuild whose destination died. The order of creation does not identify
// the current record, because the conductor uses the oldest accepted one.
func (list migrations) findRebuilds() migrations {
	return list.filter(func(m migration) bool {
		return m.status == claimed && !slices.ContainsFunc(list, func(other migration) bool {
			return other.instance == m.instance && other.created.After(m.updated)
		})
	})
}

// findHandovers returns the latest migration of each instance, unless its state rules out a guest
// on the destination. The source saves the state "running" before it starts a live migration, and
// "failed" or "cancelled" after the rollback.
func (list migrations) findHandovers() migrations {
	harmless := []string{accepted, "queued", "preparing", "failed", "cancelled", "completed"}
	return list.filter(func(m migration) bool {
		return m.destination != "" && !slices.Contains(harmless, m.status) && !slices.ContainsFunc(list, func(other migration) bool {
			return other.instance == m.instance && other.created.After(m.created)
		})
	})
}

// CountUncleaned counts the evacuations from a host that its nova-compute has yet to clean up.
// Each start of nova-compute closes one record per instance and deletes the local copy of that
// instance, even if the instance has moved back to the host by then.
func (c *Cloud) CountUncleaned(ctx context.Context, h Host) (int, error) {
	list, err := c.listEvacuations(ctx)
	return len(list.findUncleaned(h)), err
}
