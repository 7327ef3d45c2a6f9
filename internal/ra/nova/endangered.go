package nova

import (
	"context"
	"fmt"
	"slices"

	"github.com/gophercloud/gophercloud/v2/openstack/compute/v2/servers"
)

// FindEndangered names the instances whose only disks the next start of a host's nova-compute may
// delete, unless the hosts share their disks, which Nova's API does not reveal.
//
// nova-compute destroys every guest that has an open evacuation record of any age, even if the
// instance never left. It keeps the disks only if another host sees them or fails to answer. No
// request closes such a record, and neither does the failure of a later attempt.
func (c *Cloud) FindEndangered(ctx context.Context, h Host) ([]string, error) {
	history, err := c.listEvacuations(ctx)
	open := history.findUncleaned(h)
	if err != nil || len(open) == 0 {
		return nil, err
	}
	list, err := c.listInstances(ctx, h)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, s := range list {
		recorded := slices.ContainsFunc(open, func(m migration) bool { return m.instance == s.ID })
		if recorded && hasOwnDisks(s) && s.TaskState != "deleting" {
			names = append(names, fmt.Sprintf("%s (%s)", s.Name, s.ID))
		}
	}
	return names, nil
}

// hasOwnDisks reports whether an instance may have data outside of volumes.
func hasOwnDisks(s servers.Server) bool {
	ephemeral, known := s.Flavor["ephemeral"].(float64)
	return s.Image != nil || !known || ephemeral > 0
}
