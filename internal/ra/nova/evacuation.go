package nova

import (
	"cmp"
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
	// retryInterval separates the first maxFailures attempts to evacuate an instance.
	retryInterval = time.Minute
	maxFailures   = 10
	// dropTimeout is how long a request may wait for a destination. Nova drops a request whose
	// message the broker refused, as happens just after a broker node has failed.
	dropTimeout = 2 * time.Minute
	// longWait separates later attempts, and is the duration after which a rebuild counts as stuck.
	longWait = 10 * time.Minute
)

// Failure describes a fenced host.
type Failure struct {
	Host   Host
	Since  time.Time // when it was fenced
	Hosts  []Host    // all compute hosts
	Fenced []string  // those on which nothing has run since they were fenced
	Now    time.Time // by which waits are judged; zero means the current time
	Scope  Scope
}

// isOutOfService includes a host whose evacuation is suspended, as while it awaits another fencing.
func (f Failure) isOutOfService(name string) bool {
	return slices.Contains(f.Fenced, name) ||
		slices.ContainsFunc(f.Hosts, func(h Host) bool { return h.Name == name && h.ForcedDown })
}

func (f Failure) hasDestination() bool {
	return slices.ContainsFunc(f.Hosts, func(h Host) bool {
		return h.Up && h.Enabled && !slices.Contains(f.Fenced, h.Name)
	})
}

// Progress is the state of a host's evacuation.
type Progress struct {
	Begun   int      // evacuations that this call has requested
	Pending int      // those in progress or to be repeated
	Stuck   []string // pending instances that need attention, with the reasons
	Left    []string // instances that are excluded or cannot move now; they may stay with a host that returns
}

// Done reports whether there is nothing more to wait for.
func (p Progress) Done() bool { return p.Begun+p.Pending == 0 }

func (p *Progress) leave(s servers.Server, why string) {
	p.Left = append(p.Left, fmt.Sprintf("%s (%s): %s", s.Name, s.ID, why))
}

func (p *Progress) markStuck(s servers.Server, why string) {
	p.Stuck = append(p.Stuck, fmt.Sprintf("%s (%s): %s", s.Name, s.ID, why))
}

// Evacuate requests an evacuation for each instance of a fenced host that needs one. All state is
// in Nova, so any node can continue at any time. If ctx ends, the rest is left to the next call.
func (c *Cloud) Evacuate(ctx context.Context, f Failure) (Progress, error) {
	// In the other order, an evacuation that ends between the two lists would look abandoned.
	history, err := c.listEvacuations(ctx)
	if err != nil {
		return Progress{}, err
	}
	list, err := c.listInstances(ctx, f.Host)
	if err != nil {
		return Progress{}, err
	}
	var p Progress
	now := cmp.Or(f.Now, time.Now())
	// Once this host is back in service, a rebuild that died with it would look alive.
	for _, m := range history.findRebuilds() {
		if m.destination == f.Host.Name && f.isOutOfService(m.source) && c.isOnHost(ctx, m.instance, m.source) {
			p.Pending++
			if now.Sub(m.updated) > longWait {
				p.Stuck = append(p.Stuck, m.instance+": its rebuild here was interrupted; evacuate it from "+m.source+" again")
			}
		}
	}
	if len(list) == 0 {
		return p, nil
	}
	if list, err = c.holdInterrupted(ctx, f, list, &p); err != nil {
		return p, err
	}
	chosen, err := c.loadSelection(ctx, f.Scope)
	if err != nil {
		return p, err
	}
	list = slices.DeleteFunc(list, func(s servers.Server) bool {
		leftoverHost := func() string { return c.findLeftoverHost(ctx, f, history, s.ID) }
		return !p.triage(f, s, history.findAttempts(f, s.ID), chosen.explainExclusion(s), now, leftoverHost)
	})
	err = c.requestAll(ctx, f, history, list, &p)
	return p, err
}

// holdInterrupted removes from a list the instances that may be running on the destination of a
// migration, which Nova records as their host only some time after the switchover. They count as
// pending even if they are not evacuable, because a returning host would resume them.
func (c *Cloud) holdInterrupted(ctx context.Context, f Failure, list []servers.Server, p *Progress) ([]servers.Server, error) {
	if !slices.ContainsFunc(list, isMoving) {
		return list, nil
	}
	history, err := c.listMigrations(ctx, "migrations", url.Values{"host": {f.Host.Name}})
	if err != nil {
		return nil, err
	}
	unsafe := history.findHandovers().filter(func(m migration) bool {
		return m.source == f.Host.Name && !slices.Contains(f.Fenced, m.destination)
	})
	return slices.DeleteFunc(list, func(s servers.Server) bool {
		i := slices.IndexFunc(unsafe, func(m migration) bool { return m.instance == s.ID })
		if i < 0 || !isMoving(s) {
			return false
		}
		p.Pending++
		p.markStuck(s, fmt.Sprintf(`it was migrating and may be running on %s; if "virsh list --all --uuid" shows it there, destroy and undefine it; `+
			`then run "openstack server set --state error %s"`, unsafe[i].destination, s.ID))
		return true
	}), nil
}

// isMoving reports whether an instance has a task during which a destination starts it. A cold
// migration changes the instance's host before that, unless it crosses cells.
func isMoving(s servers.Server) bool {
	return slices.Contains([]string{"migrating", "resize_migrated", "resize_finish"}, s.TaskState)
}

// isOnHost is false only if Nova confirms that an instance has left a host.
func (c *Cloud) isOnHost(ctx context.Context, id, host string) bool {
	s, err := servers.Get(ctx, c.compute, id).Extract()
	return err != nil || s.Host == host
}

// listInstances lists the instances of a host. Nova responds with an empty list while the host's
// cell is unreachable, so that response counts only if it is repeated after the cell has responded.
func (c *Cloud) listInstances(ctx context.Context, h Host) ([]servers.Server, error) {
	for range 2 {
		pages, err := servers.List(c.compute, servers.ListOpts{AllTenants: true, Host: h.Name}).AllPages(ctx)
		if err != nil {
			return nil, fmt.Errorf("list the instances of %s: %w", h.Name, plain(err))
		}
		list, err := servers.ExtractServers(pages)
		if err != nil {
			return nil, fmt.Errorf("parse the instance list of %s: %w", h.Name, err)
		}
		// Nova ignores the filter for a user who is not allowed to use it.
		if i := slices.IndexFunc(list, func(s servers.Server) bool { return !strings.EqualFold(s.Host, h.Name) }); i >= 0 {
			return nil, fmt.Errorf("Nova listed instance %s, which is not on %s; the user needs the admin role", list[i].ID, h.Name)
		}
		if len(list) > 0 {
			return list, nil
		}
		if _, err := c.Reload(ctx, h); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// CountInstances counts the instances of a cluster node. A node that Nova does not know has none.
func (c *Cloud) CountInstances(ctx context.Context, node string) (count int, err error) {
	hosts, err := c.Hosts(ctx)
	if err != nil {
		return 0, err
	}
	for _, h := range hosts {
		if (Naming{}).resembles(h, node) {
			list, err := c.listInstances(ctx, h)
			if err != nil {
				return 0, err
			}
			count += len(list)
		}
	}
	return count, nil
}

// triage reports whether to request the evacuation of an instance now, and otherwise records why
// not. attempts are the instance's evacuations since the host was fenced.
func (p *Progress) triage(f Failure, s servers.Server, attempts migrations, exclusion string, now time.Time,
	leftoverHost func() string,
) bool {
	// Nova would accept a second request, and two hosts would then run the instance.
	for _, m := range attempts.findRebuilds() {
		if slices.Contains(f.Fenced, m.destination) {
			continue
		}
		p.Pending++
		if !slices.ContainsFunc(f.Hosts, func(h Host) bool { return h.Name == m.destination && h.Up }) {
			p.markStuck(s, "its new host "+m.destination+" is down, but has not been fenced")
		} else if now.Sub(m.updated) > longWait {
			p.markStuck(s, "its rebuild on "+m.destination+" has not finished; fence that host to repeat the evacuation")
		}
		return false
	}
	failures := attempts.filter(func(m migration) bool { return m.status == "error" || m.status == "failed" })
	failedWithin := func(d time.Duration) bool {
		return slices.ContainsFunc(failures, func(m migration) bool { return now.Sub(m.updated) < d })
	}
	switch {
	case s.TaskState == "rebuilding" && isAwaitingHost(f, s, attempts, now):
		p.Pending++
	case s.TaskState == "deleting":
	case s.VmState == "stopped" && properties(s)[Tolerance] != nil && s.Image != nil:
		// A COLO pair runs it. Nova would boot a fresh copy with the pair's addresses before stopping it.
	case exclusion != "" && !slices.ContainsFunc(attempts, migration.isUnfinished) && leftoverHost() == "":
		// Abandoning an unfinished attempt would hold two hosts.
		p.leave(s, exclusion)
	case !slices.Contains([]string{"active", "stopped", "error"}, s.VmState):
		p.leave(s, "Nova cannot evacuate an instance in state "+s.VmState)
	case len(attempts) == 0 && !f.hasDestination() && leftoverHost() == "":
		// An attempt would put it in the error state, from which its own host does not restart it.
		p.leave(s, "no other compute host is up")
	case len(failures) >= maxFailures && failedWithin(longWait):
		p.giveUp(s, len(failures), leftoverHost())
	case failedWithin(retryInterval):
		p.Pending++
		p.markStuck(s, describeRetry(leftoverHost()))
	default:
		return true
	}
	return false
}

// describeRetry explains why an instance waits for another attempt.
func describeRetry(leftoverHost string) string {
	if leftoverHost == "" {
		return "the last attempt failed; other hosts may lack capacity"
	}
	return "the last attempt failed, and it may be running on " + leftoverHost + ", so only that host is tried again"
}

// giveUp leaves an instance to its own host, unless it may be running on another.
func (p *Progress) giveUp(s servers.Server, failures int, leftoverHost string) {
	why := fmt.Sprintf("%d attempts have failed", failures)
	switch {
	case leftoverHost != "":
		p.Pending++
		p.markStuck(s, fmt.Sprintf(`%s, and it may be running on %s; if "virsh list --all --uuid" shows it there, destroy and undefine it; `+
			`then run "openstack server evacuate %s"`, why, leftoverHost, s.ID))
	default:
		p.leave(s, why)
	}
}

// isAwaitingHost reports whether a recent request may still reach a destination.
func isAwaitingHost(f Failure, s servers.Server, attempts migrations, now time.Time) bool {
	if len(attempts) == 0 { // Nova sets the task before it creates the record
		return s.Updated.After(f.Since) && now.Sub(s.Updated) < dropTimeout
	}
	return slices.ContainsFunc(attempts, func(m migration) bool { return m.status == accepted && now.Sub(m.created) < dropTimeout })
}

// requestAll continues after an error response, so that one instance does not delay the others.
func (c *Cloud) requestAll(ctx context.Context, f Failure, history migrations, list []servers.Server, p *Progress) (failed error) {
	for i, s := range list {
		leftoverHost := c.findLeftoverHost(ctx, f, history, s.ID)
		err := c.request(ctx, s, leftoverHost)
		var response gophercloud.ErrUnexpectedResponseCode
		responded := errors.As(err, &response)
		switch {
		case err == nil:
			p.Begun++
		case ctx.Err() != nil && p.Begun > 0:
			p.Pending += len(list) - i
			return failed
		case !responded:
			return fmt.Errorf("evacuate %s (%s): %w", s.Name, s.ID, plain(err))
		case response.Actual == http.StatusNotFound && strings.Contains(faultMessage(response), s.ID): // deleted meanwhile
		case leftoverHost == "" && isRefusal(response, time.Since(f.Since)):
			p.leave(s, plain(err).Error())
		default:
			p.Pending++
			failed = fmt.Errorf("evacuate %s (%s): %w", s.Name, s.ID, plain(err))
		}
	}
	return failed
}

// isRefusal reports whether a response concerns the instance, not the availability of Nova.
func isRefusal(response gophercloud.ErrUnexpectedResponseCode, waited time.Duration) bool {
	switch response.Actual {
	case http.StatusConflict:
		return true
	case http.StatusBadRequest:
		return !strings.Contains(faultMessage(response), "still in use")
	case http.StatusInternalServerError:
		return waited > longWait
	}
	return false
}

// request evacuates one instance, to any host if none is named. The library's function expects a
// response body, which Nova has not sent since microversion 2.14.
func (c *Cloud) request(ctx context.Context, s servers.Server, host string) error {
	options := struct {
		Host string `json:"host,omitempty"`
	}{host}
	post := func() error {
		_, err := c.compute.Post(ctx, c.compute.ServiceURL("servers", s.ID, "action"), map[string]any{"evacuate": options}, nil,
			&gophercloud.RequestOpts{OkCodes: []int{http.StatusOK, http.StatusAccepted}})
		return err
	}
	err := post()
	// Older releases refuse an instance that has a task. A reset cannot preserve the state "stopped".
	if gophercloud.ResponseCodeIs(err, http.StatusConflict) && s.TaskState != "" && s.VmState != "stopped" {
		if err = servers.ResetState(ctx, c.compute, s.ID, servers.ServerState(s.VmState)).Err; err == nil {
			err = post()
		}
	}
	return err
}
