package nova

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/gophercloud/gophercloud/v2"
	"github.com/gophercloud/gophercloud/v2/openstack"
	"github.com/gophercloud/gophercloud/v2/openstack/compute/v2/flavors"
	"github.com/gophercloud/gophercloud/v2/openstack/compute/v2/servers"
	"github.com/gophercloud/gophercloud/v2/openstack/image/v2/images"
)

const (
	// again is how long after a failed attempt an instance is evacuated once more.
	again = time.Minute
	// lost is how long an evacuation may wait for a host to take it up. Nova drops one whose
	// message the broker refused, as it does just after the death of one of its members.
	lost = 2 * time.Minute
	// enough is how long after the host's end attempts are given up: for lack of room,
	// the host itself may be needed.
	enough = 10 * time.Minute
)

// Progress is what became of the instances of a host.
type Progress struct {
	Begun int      // evacuations that this look has asked for
	Under int      // those under way, or to be tried again
	Left  []string // instances that stay with the host, and why
}

// Done tells whether there is nothing more to wait for.
func (p Progress) Done() bool { return p.Begun+p.Under == 0 }

// Evacuate looks once after the instances of a host that is off since a moment, and asks for
// a new place for those that have none. Nova alone remembers what is under way, so anybody can go
// on at any time. If the context ends in the middle, the rest is for the next look.
func (c *Cloud) Evacuate(ctx context.Context, h Host, since time.Time) (Progress, error) {
	pages, err := servers.List(c.compute, servers.ListOpts{AllTenants: true, Host: h.Name}).AllPages(ctx)
	if err != nil {
		return Progress{}, fmt.Errorf("list the instances of %s: %w", h.Name, plain(err))
	}
	list, err := servers.ExtractServers(pages)
	if err != nil {
		return Progress{}, fmt.Errorf("parse the instance list of %s: %w", h.Name, err)
	}
	if len(list) == 0 {
		return Progress{}, nil
	}
	chosen, err := c.choice(ctx)
	if err != nil {
		return Progress{}, err
	}
	move, p := sort(list, chosen, since, time.Now())
	var refused error // one instance must not hold up the others
	for i, s := range move {
		err := c.evacuate(ctx, s)
		var answer gophercloud.ErrUnexpectedResponseCode
		switch {
		case err == nil:
			p.Begun++
		case ctx.Err() != nil && p.Begun > 0: // there are more than one look has time for
			p.Under += len(move) - i
			return p, nil
		case gophercloud.ResponseCodeIs(err, http.StatusNotFound): // deleted meanwhile
		case gophercloud.ResponseCodeIs(err, http.StatusConflict), errors.As(err, &answer) && time.Since(since) > enough:
			p.leave(s, plain(err).Error())
		case errors.As(err, &answer):
			refused = fmt.Errorf("evacuate %s (%s): %w", s.Name, s.ID, plain(err))
		default:
			return p, fmt.Errorf("evacuate %s (%s): %w", s.Name, s.ID, plain(err))
		}
	}
	return p, refused
}

// waiting is the task of an instance that no host has begun to rebuild.
const waiting = "rebuilding"

// evacuate asks for a new place for an instance. Nova refuses that while an earlier request stands.
func (c *Cloud) evacuate(ctx context.Context, s servers.Server) error {
	if s.TaskState == waiting {
		if err := servers.ResetState(ctx, c.compute, s.ID, servers.ServerState(s.VmState)).Err; err != nil {
			return err
		}
	}
	return servers.Evacuate(ctx, c.compute, s.ID, anywhere{}).Err
}

// anywhere is the library's servers.EvacuateOpts, which says of the disks what Nova finds
// out by itself since 2016, and does not like to hear any more.
type anywhere struct{}

func (anywhere) ToEvacuateMap() (map[string]any, error) {
	return map[string]any{"evacuate": map[string]any{}}, nil
}

func (p *Progress) leave(s servers.Server, why string) {
	p.Left = append(p.Left, fmt.Sprintf("%s (%s): %s", s.Name, s.ID, why))
}

// sort finds out which instances of a host are to be evacuated now.
func sort(list []servers.Server, chosen choice, since, now time.Time) (move []servers.Server, p Progress) {
	for _, s := range list {
		tried := s.VmState == "error" && s.Updated.After(since)
		dropped := s.TaskState == waiting && now.Sub(s.Updated) > lost
		switch {
		case strings.HasPrefix(s.TaskState, "rebuild") && !dropped:
			p.Under++
		case !chosen.has(s): // as its owner wants it
		case dropped && (s.VmState == "stopped" || now.Sub(since) > enough): // a reset would have a stopped one started
			p.leave(s, "its evacuation has stalled in Nova")
		case s.VmState == "stopped" && properties(s)[Tolerance] != nil:
			// A pair runs it. Nova would boot a fresh copy with the pair's addresses, and stop it only then.
		case !slices.Contains([]string{"active", "stopped", "error"}, s.VmState):
			p.leave(s, "Nova cannot evacuate an instance in state "+s.VmState)
		case tried && now.Sub(since) > enough:
			p.leave(s, "Nova found no host for it")
		case tried && now.Sub(s.Updated) < again:
			p.Under++
		default:
			move = append(move, s)
		}
	}
	return move, p
}

// Evacuable is the tag of images, and the property of flavors, that limits evacuation to
// instances made of them; if nothing has it, all are evacuated.
const Evacuable = "evacuable"

// choice has what is marked as evacuable.
type choice struct {
	flavors bool // some are; an instance brings the properties of its own
	images  []string
}

func (c *Cloud) choice(ctx context.Context) (choice, error) {
	var out choice
	pages, err := flavors.ListDetail(c.compute, flavors.ListOpts{AccessType: flavors.AllAccess}).AllPages(ctx)
	if err != nil {
		return out, fmt.Errorf("list flavors: %w", plain(err))
	}
	kinds, err := flavors.ExtractFlavors(pages)
	if err != nil {
		return out, fmt.Errorf("parse the flavor list: %w", err)
	}
	out.flavors = slices.ContainsFunc(kinds, func(f flavors.Flavor) bool { return strings.EqualFold(f.ExtraSpecs[Evacuable], "true") })
	glance, err := openstack.NewImageV2(c.client, c.where)
	if err != nil {
		return out, fmt.Errorf("find Glance in the service catalog: %w", plain(err))
	}
	pages, err = images.List(glance, images.ListOpts{Tags: []string{Evacuable}}).AllPages(ctx)
	if err != nil {
		return out, fmt.Errorf("list images with the tag %s: %w", Evacuable, plain(err))
	}
	marked, err := images.ExtractImages(pages)
	if err != nil {
		return out, fmt.Errorf("parse the image list: %w", err)
	}
	for _, i := range marked {
		out.images = append(out.images, i.ID)
	}
	return out, nil
}

// has tells whether an instance is to be evacuated.
func (c choice) has(s servers.Server) bool {
	if !c.flavors && len(c.images) == 0 {
		return true
	}
	marked, _ := properties(s)[Evacuable].(string)
	image, _ := s.Image["id"].(string) // none if it started from a volume
	return strings.EqualFold(marked, "true") || slices.Contains(c.images, image)
}

// properties are those of an instance's flavor.
func properties(s servers.Server) map[string]any {
	specs, _ := s.Flavor["extra_specs"].(map[string]any)
	return specs
}
