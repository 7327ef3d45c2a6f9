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
)

// downCellsVersion lists the hosts of an unreachable cell. Older microversions omit them.
const downCellsVersion = "2.69"

// Host is a nova-compute service.
type Host struct {
	Name       string
	ForcedDown bool
	Up         bool      // it has reported recently and is not forced down
	Enabled    bool      // the scheduler may choose it
	Reason     string    // why it is disabled
	Unknown    bool      // its cell is unreachable, so only Name is valid
	Updated    time.Time // by a report or an administrator; in Nova's clock

	id string
}

// Hosts lists all compute hosts.
func (c *Cloud) Hosts(ctx context.Context) ([]Host, error) {
	var body struct {
		Services []struct {
			ID, Host, State, Status string
			Reason                  string                          `json:"disabled_reason"`
			ForcedDown              bool                            `json:"forced_down"`
			Updated                 gophercloud.JSONRFC3339MilliNoZ `json:"updated_at"`
		}
	}
	url := c.compute.ServiceURL("os-services") + "?binary=nova-compute"
	_, err := c.at(downCellsVersion).Get(ctx, url, &body, nil)
	if gophercloud.ResponseCodeIs(err, http.StatusNotAcceptable) {
		_, err = c.compute.Get(ctx, url, &body, nil)
	}
	if err != nil {
		return nil, fmt.Errorf("list compute hosts: %w", plain(err))
	}
	var out []Host
	for _, s := range body.Services {
		out = append(out, Host{Name: s.Host, ForcedDown: s.ForcedDown, Up: s.State == "up", Enabled: s.Status == "enabled",
			Reason: s.Reason, Unknown: s.ID == "", Updated: time.Time(s.Updated), id: s.ID})
	}
	return out, nil
}

// Reload reads a host again. It fails if the host's cell is unreachable.
func (c *Cloud) Reload(ctx context.Context, h Host) (Host, error) {
	hosts, err := c.Hosts(ctx)
	if err != nil {
		return h, err
	}
	i := slices.IndexFunc(hosts, func(other Host) bool { return !other.Unknown && other.id == h.id })
	if i < 0 {
		return h, errCellDown
	}
	return hosts[i], nil
}

// ForceDown sets or clears a host's forced_down flag. Nova refuses to clear it after an
// evacuation until the host's nova-compute has restarted.
func (c *Cloud) ForceDown(ctx context.Context, h Host, down bool) error {
	_, err := c.compute.Put(ctx, c.compute.ServiceURL("os-services", h.id), map[string]bool{"forced_down": down}, nil,
		&gophercloud.RequestOpts{OkCodes: []int{http.StatusOK}})
	if err != nil {
		return fmt.Errorf("set forced_down=%t for %s in Nova: %w", down, h.Name, plain(err))
	}
	return nil
}

var errCellDown = errors.New("Nova does not list the state of its compute hosts; a cell's database may be unreachable")

// ErrNoHost means that no host in Nova's list can be identified with a node.
var ErrNoHost = errors.New("cannot identify the node's compute host in Nova")

// Naming relates the names of cluster nodes to those of Nova's hosts.
type Naming struct {
	Domain string   // that Nova's names have in addition, if known
	Nodes  []string // all nodes of the cluster
}

// IsExact reports whether a host certainly is a node.
func (n Naming) IsExact(h Host, node string) bool {
	return strings.EqualFold(h.Name, node) || n.Domain != "" && strings.EqualFold(h.Name, node+"."+strings.TrimPrefix(n.Domain, "."))
}

// resembles reports whether two names differ at most in that only one of them has a domain.
func (n Naming) resembles(h Host, node string) bool {
	shortHost, _, _ := strings.Cut(h.Name, ".")
	shortNode, _, _ := strings.Cut(node, ".")
	return n.IsExact(h, node) || strings.EqualFold(h.Name, shortNode) || n.Domain == "" && strings.EqualFold(shortHost, node)
}

// Find returns the host of a node: the one with its name, or else the only host that resembles
// this node and no other.
func (n Naming) Find(hosts []Host, node string) (Host, error) {
	var found []Host
	for _, matches := range []func(Host, string) bool{Naming{}.IsExact, n.IsExact, n.resembles} {
		if found = slices.DeleteFunc(slices.Clone(hosts), func(h Host) bool { return !matches(h, node) }); len(found) > 0 {
			break
		}
	}
	switch {
	case len(hosts) == 0 || len(found) == 1 && found[0].Unknown:
		return Host{}, errCellDown
	case len(found) == 0:
		return Host{}, fmt.Errorf("%w: none is named %s", ErrNoHost, node)
	case len(found) > 1:
		return Host{}, fmt.Errorf("%w: both %s and %s match; set the parameter domain", ErrNoHost, found[0].Name, found[1].Name)
	}
	rival := slices.IndexFunc(n.Nodes, func(other string) bool { return other != node && n.resembles(found[0], other) })
	if rival >= 0 && !n.IsExact(found[0], node) {
		return Host{}, fmt.Errorf("%w: %s could also be node %s; give the node the name that Nova uses", ErrNoHost, found[0].Name, n.Nodes[rival])
	}
	return found[0], nil
}
