//go:build e2e && openstack

package e2e

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/lab/playground"
)

// objectKind is a kind of object that a user creates.
type objectKind struct {
	name, agent, path string
	request           map[string]any
	interval          time.Duration
	settled           []string // the first is the wanted state
}

type cloudObject struct{ ID, Status string }

// creator creates objects while a controller fails, and counts what becomes of them.
type creator struct {
	*rig
	kinds []objectKind
	token string

	mu           sync.Mutex
	acknowledged map[string][]string // IDs by kind
	outcomes     map[string]int      // by kind and state
}

// TestCreationDuringCuts and TestCreationDuringLaterCuts together cut the power of a controller ten
// times while instances, ports and volumes are being created.
func TestCreationDuringCuts(t *testing.T) {
	newCreator(t, openCloud(t, recommendedCloud())).run(t, "node1", "node2", "node3", "node1", "node2")
}

func TestCreationDuringLaterCuts(t *testing.T) {
	newCreator(t, openCloud(t, recommendedCloud())).run(t, "node3", "node2", "node1", "node3", "node3")
}

func newCreator(t *testing.T, g *rig) *creator {
	ids := strings.Fields(g.runLong(t, "node2", `python3 -W ignore -c 'import openstack
c = openstack.connect()
network = c.create_network("work")
c.create_subnet(network.id, cidr="192.168.8.0/22")
image = c.image.create_image(network.id, data=bytes(1 << 20), disk_format="raw", container_format="bare")
c.set_compute_quotas("admin", instances=-1)
c.set_volume_quotas("admin", volumes=-1)
print(network.id, image.id, c.create_flavor(network.id, 64, 1, 1).id)'`))
	network, image, flavor := ids[len(ids)-3], ids[len(ids)-2], ids[len(ids)-1]
	return &creator{rig: g, outcomes: map[string]int{}, kinds: []objectKind{
		{"server", "nova-api", "/v2.1/servers", map[string]any{"name": "work", "imageRef": image, "flavorRef": flavor, "networks": []any{map[string]string{"uuid": network}}},
			8 * time.Second, []string{"ACTIVE", "ERROR"}},
		{"port", "neutron-server", "/v2.0/ports", map[string]any{"network_id": network}, 2 * time.Second, []string{"DOWN"}},
		{"volume", "cinder-api", "/v3/volumes", map[string]any{"size": 1}, 3 * time.Second, []string{"available", "error"}},
	}}
}

func (c *creator) send(ctx context.Context, method string, k objectKind, id string, body any) (cloudObject, error) {
	var response map[string]cloudObject
	var out any = &response
	if method == http.MethodDelete {
		out = nil
	}
	err := c.Cloud().Send(ctx, method, uint16(blueprint.FindDaemon(k.agent).Port), strings.TrimSuffix(k.path+"/"+id, "/"), c.token, body, out)
	return response[k.name], err
}

func (c *creator) run(t *testing.T, victims ...string) {
	for _, victim := range victims {
		var err error
		if c.token, err = c.Cloud().Token(c.ctx); err != nil {
			t.Fatal(err)
		}
		c.createDuringCut(t, victim)
		c.restorePower(t, victim)
		c.cluster(t, 10*time.Minute, "the cloud to be whole", c.CloudWhole)
		deadline := time.Now().Add(2 * time.Minute)
		for _, k := range c.kinds {
			for _, id := range c.acknowledged[k.name] {
				c.outcomes[k.name+" "+c.collect(t, k, id, deadline)]++
			}
		}
		t.Logf("after the cut of %s: %v", victim, c.outcomes)
	}
	for _, k := range c.kinds {
		if c.outcomes[k.name+" "+k.settled[0]] == 0 {
			t.Errorf("no %s was ever created, so the test could not detect a loss", k.name)
		}
	}
}

// createDuringCut sends requests from 10 s before a power cut until 20 s after it.
func (c *creator) createDuringCut(t *testing.T, victim string) {
	c.acknowledged = map[string][]string{}
	var requests sync.WaitGroup
	defer requests.Wait()
	for _, k := range c.kinds {
		clock := playground.StartAsker(k.interval, func(context.Context) error {
			requests.Go(func() { c.create(k) })
			return nil
		})
		defer clock.Stop()
	}
	c.during(t, 10*time.Second, "", func() bool { return true })
	c.cutPower(t, victim)
	c.during(t, 20*time.Second, "", func() bool { return true })
}

func (c *creator) create(k objectKind) {
	ctx, cancel := context.WithTimeout(c.ctx, 90*time.Second)
	defer cancel()
	created, err := c.send(ctx, http.MethodPost, k, "", map[string]any{k.name: k.request})
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil {
		fmt.Printf("  a %s was not acknowledged: %.200v\n", k.name, err)
		c.outcomes[k.name+" unacknowledged"]++
		return
	}
	c.acknowledged[k.name] = append(c.acknowledged[k.name], created.ID)
}

// collect returns an object's state once it has settled, or at the deadline, and deletes the object.
func (c *creator) collect(t *testing.T, k objectKind, id string, deadline time.Time) string {
	tick := time.NewTicker(5 * time.Second)
	defer tick.Stop()
	for ; ; <-tick.C {
		found, err := c.send(c.ctx, http.MethodGet, k, id, nil)
		if !slices.Contains(k.settled, found.Status) && time.Now().Before(deadline) {
			continue
		}
		if err != nil {
			t.Errorf("the acknowledged %s %s: %v", k.name, id, err)
			return "lost"
		}
		if found.Status != k.settled[0] {
			t.Logf("%s %s is %s", k.name, id, found.Status)
		}
		if _, err := c.send(c.ctx, http.MethodDelete, k, id, nil); err != nil {
			t.Logf("delete %s %s: %v", k.name, id, err)
		}
		return found.Status
	}
}
