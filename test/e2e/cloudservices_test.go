//go:build e2e && openstack

package e2e

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

const (
	swiftAPI  = 8080
	heatAPI   = 8004
	glanceAPI = 9292

	pollingAgent = "ceilometer-agent-central"
)

// storedItem is an object or the data of an image.
type storedItem struct {
	port uint16
	path string
}

// serviceUser uses the services of a cloud through its public address.
type serviceUser struct {
	*rig
	cloud          *playground.CloudClient
	token, project string

	mu     sync.Mutex
	stored map[storedItem][]byte // acknowledged
}

func newServiceUser(t *testing.T, g *rig) *serviceUser {
	u := &serviceUser{rig: g, cloud: g.Cloud(), stored: map[storedItem][]byte{}}
	var err error
	if u.token, err = u.cloud.Token(g.ctx); err != nil {
		t.Fatal(err)
	}
	var found struct{ Projects []struct{ ID string } }
	u.send(t, http.MethodGet, 5000, "/v3/projects?name=admin", nil, &found)
	u.project = found.Projects[0].ID
	u.send(t, http.MethodPut, swiftAPI, u.container(), nil, nil)
	return u
}

func (u *serviceUser) send(t *testing.T, method string, port uint16, path string, body, out any) {
	t.Helper()
	ctx, cancel := context.WithTimeout(u.ctx, 2*time.Minute)
	defer cancel()
	if err := u.cloud.Send(ctx, method, port, path, u.token, body, out); err != nil {
		t.Fatal(err)
	}
}

func (u *serviceUser) container() string { return "/v1/AUTH_" + u.project + "/orders" }

func (u *serviceUser) store(ctx context.Context, item storedItem) error {
	data := make([]byte, 16<<10)
	rand.Read(data)
	err := u.cloud.Send(ctx, http.MethodPut, item.port, item.path, u.token, playground.Chunked(data), nil)
	if err == nil {
		u.mu.Lock()
		defer u.mu.Unlock()
		u.stored[item] = data
	}
	return err
}

func (u *serviceUser) storeObject(ctx context.Context) error {
	return u.store(ctx, storedItem{swiftAPI, u.container() + "/" + rand.Text()})
}

func (u *serviceUser) storeImage(ctx context.Context) (id string, err error) {
	var image struct{ ID string }
	if err := u.cloud.Send(ctx, http.MethodPost, glanceAPI, "/v2/images", u.token, map[string]string{"disk_format": "raw", "container_format": "bare"}, &image); err != nil {
		return "", err
	}
	return image.ID, u.store(ctx, storedItem{glanceAPI, "/v2/images/" + image.ID + "/file"})
}

// read repeats the download of an image that is cut short. Swift finds the segments of an image in a
// container listing, which can lack them until the next replication pass if a node was down.
func (u *serviceUser) read(item storedItem) (data []byte, attempts int, err error) {
	ctx, cancel := context.WithTimeout(u.ctx, 90*time.Second)
	defer cancel()
	tick := time.NewTicker(2 * time.Second)
	defer tick.Stop()
	for attempts = 1; ; attempts++ {
		err = u.cloud.Send(ctx, http.MethodGet, item.port, item.path, u.token, nil, &data)
		if item.port != glanceAPI || !errors.Is(err, io.ErrUnexpectedEOF) {
			return data, attempts, err
		}
		<-tick.C
	}
}

// readAll compares every acknowledged object and image with what was sent.
func (u *serviceUser) readAll(t *testing.T) {
	u.mu.Lock()
	stored := maps.Clone(u.stored)
	u.mu.Unlock()
	var lost, delayed atomic.Int32
	var readers sync.WaitGroup
	count, slots := map[uint16]int{}, make(chan struct{}, 6)
	for item, want := range stored {
		count[item.port]++
		slots <- struct{}{}
		readers.Go(func() {
			defer func() { <-slots }()
			got, attempts, err := u.read(item)
			if err != nil || !bytes.Equal(got, want) {
				t.Errorf("%s: %d bytes, %v", item.path, len(got), err)
				lost.Add(1)
			} else if attempts > 1 {
				delayed.Add(1)
			}
		})
	}
	readers.Wait()
	fmt.Printf("  %d of %d objects and %d images lost, %d readable only after replication\n", lost.Load(), count[swiftAPI], count[glanceAPI], delayed.Load())
	if count[swiftAPI] == 0 || count[glanceAPI] == 0 {
		t.Error("no object or no image was acknowledged, so the test cannot detect a loss")
	}
}

// switchImages changes the description's key "images", and checks where the next image goes.
func (u *serviceUser) switchImages(t *testing.T, value, wantStore string) {
	for _, n := range u.Nodes() {
		u.sh(t, n, "sed -i 's|^images:.*|images: %s|' /root/cloud.conf && mainstay openstack apply /root/cloud.conf", value)
	}
	if out, err := u.Exec(u.ctx, "node1", "mainstay", "resource", "restart", "glance-api-clone"); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	u.cluster(t, 5*time.Minute, "Glance to restart", u.CloudWhole)
	u.eventually(t, time.Minute, "Glance to respond", func() bool { return u.cloud.List(u.ctx, u.token) == nil })
	id, err := u.storeImage(u.ctx)
	if err != nil {
		t.Fatal(err)
	}
	var image struct{ Stores string }
	if u.send(t, http.MethodGet, glanceAPI, "/v2/images/"+id, nil, &image); image.Stores != wantStore {
		t.Errorf("with images: %s, the image is in store %q", value, image.Stores)
	}
}

// awaitRepair waits until a node has every object that both other nodes have now.
func (u *serviceUser) awaitRepair(t *testing.T, node string) {
	list := func(n string) []string { return strings.Fields(u.sh(t, n, "find /srv/node -name '*.data'")) }
	others := u.others(node)
	second := list(others[1])
	missing := slices.DeleteFunc(list(others[0]), func(file string) bool { return !slices.Contains(second, file) })
	if len(missing) == 0 {
		t.Fatal("the other nodes have no objects in common")
	}
	u.poll(t, 5*time.Minute, "replication to repair "+node, func() bool {
		have := list(node)
		missing = slices.DeleteFunc(missing, func(file string) bool { return slices.Contains(have, file) })
		return len(missing) == 0
	})
}

// poll is eventually for conditions that are expensive to check.
func (u *serviceUser) poll(t *testing.T, limit time.Duration, what string, ok func() bool) {
	t.Helper()
	var last time.Time
	u.eventually(t, limit, what, func() bool {
		if time.Since(last) < 2*time.Second {
			return false
		}
		defer func() { last = time.Now() }()
		return ok()
	})
}

// awaitMetering waits until a node has published a matching sample of a resource.
func (u *serviceUser) awaitMetering(t *testing.T, nodes []string, id string, matches func(string) bool) {
	u.poll(t, 3*time.Minute, "a sample of "+id, func() bool {
		return slices.ContainsFunc(nodes, func(n string) bool {
			return slices.ContainsFunc(strings.Split(u.sh(t, n, "grep -s %s /var/lib/ceilometer/samples || true", id), "\n"), matches)
		})
	})
}

// checkCeilometer expects a polled sample of an earlier image, and the notification of a new one.
func (u *serviceUser) checkCeilometer(t *testing.T, nodes []string, earlierImage string) {
	u.awaitMetering(t, nodes, earlierImage, func(sample string) bool {
		return strings.Contains(sample, `"image.size"`) && !strings.Contains(sample, "event_type")
	})
	id, err := u.storeImage(u.ctx)
	if err != nil {
		t.Fatal(err)
	}
	u.awaitMetering(t, nodes, id, func(sample string) bool { return strings.Contains(sample, "image.upload") })
	polling := slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return u.sh(t, n, "systemctl is-active %s || true", pollingAgent) != "active" })
	if len(polling) != 1 {
		t.Errorf("the central agent runs on %v", polling)
	}
}

// warmUp sends one request per node, in sequence, to fill the token caches. Otherwise all clients
// start by asking Keystone at once. On a small host those validations can time out before any is
// cached, and their retries sustain the overload.
func (u *serviceUser) warmUp(t *testing.T, client string, ask func(context.Context) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(u.ctx, 2*time.Minute)
	defer cancel()
	for range u.Nodes() {
		if err := ask(ctx); err != nil {
			t.Fatalf("%s, before the fault: %v", client, err)
		}
	}
}

// measure runs a fault under the requests of all clients, and prints the longest interruptions.
func (u *serviceUser) measure(t *testing.T, fault func()) {
	get := func(port uint16, path string) func(context.Context) error {
		return func(ctx context.Context) error { return u.cloud.Get(ctx, port, path, u.token) }
	}
	clients := []struct {
		name        string
		step, limit time.Duration
		ask         func(context.Context) error
		*playground.Asker
	}{
		{name: "Swift listing", step: time.Second / 2, limit: 10 * time.Second, ask: get(swiftAPI, u.container()+"?limit=1")},
		{name: "Swift upload", step: time.Second, limit: 10 * time.Second, ask: u.storeObject},
		{name: "Horizon login page", step: time.Second, limit: 10 * time.Second, ask: get(443, "/horizon/auth/login/")},
		{name: "Heat stack list", step: 2 * time.Second, limit: 10 * time.Second, ask: get(heatAPI, u.stacks())},
		{name: "Glance image list", step: time.Second, limit: 10 * time.Second, ask: get(glanceAPI, "/v2/images?limit=1")},
		// An upload sends notifications, so it waits for RabbitMQ to recover.
		{name: "Glance upload", step: 6 * time.Second, limit: time.Minute, ask: func(ctx context.Context) error { _, err := u.storeImage(ctx); return err }},
	}
	for _, c := range clients {
		u.warmUp(t, c.name, c.ask)
	}
	begin := time.Now()
	for i, c := range clients {
		clients[i].Asker = playground.StartAsker(c.step, c.ask)
		defer clients[i].Stop()
	}
	awaitClients := func() {
		from := time.Now()
		for _, c := range clients {
			u.eventually(t, 3*time.Minute, c.name+" to succeed", func() bool { return c.Since(from).Answered >= 2 })
		}
	}
	awaitClients()
	fault()
	awaitClients()
	for _, c := range clients {
		s := c.Since(begin)
		fmt.Printf("  %-20s %6.2f s, %d of %d requests failed, load %s, last error: %v\n", c.name, s.Wait.Seconds(), s.Failed, s.Failed+s.Answered, load(), s.Last)
		if s.Wait > c.limit {
			t.Errorf("%s was interrupted for %v", c.name, s.Wait)
		}
	}
}

// survivePowerCut cuts the power of a node that has the public address and the central agent.
func (u *serviceUser) survivePowerCut(t *testing.T, victim string, browser *dashboard) {
	for _, id := range []string{"vip-public", pollingAgent} {
		if u.at(t, id) != victim {
			u.mainstay(t, "resource", "move", id, victim)
			u.cluster(t, 3*time.Minute, id+" to move", func(s *ops.Status) bool { return place(s, id) == victim })
			u.mainstay(t, "resource", "clear", id)
		}
	}
	var running, image string
	u.measure(t, func() {
		var err error
		if image, err = u.storeImage(u.ctx); err != nil {
			t.Fatal(err)
		}
		running = u.startStack(t, 20)
		u.cutPower(t, victim)
		u.cluster(t, 5*time.Minute, "the central agent to fail over", func(s *ops.Status) bool {
			return !slices.Contains([]string{"", victim}, place(s, pollingAgent))
		})
	})
	t.Run("horizon", browser.checkSession)
	t.Run("swift", u.readAll)
	t.Run("ceilometer", func(t *testing.T) { u.checkCeilometer(t, u.others(victim), image) })
	t.Run("heat", func(t *testing.T) {
		u.awaitStack(t, u.createStack(t, 0), "CREATE_COMPLETE")
		u.finishStack(t, running)
	})
}

// TestCloudServices cuts the power of two controllers in turn, under clients of Swift, of Glance
// with its images in Swift, of Heat, Horizon and Ceilometer.
func TestCloudServices(t *testing.T) {
	u := newServiceUser(t, openCloud(t, playground.Options{Services: "keystone swift glance heat horizon ceilometer", TLS: "public"}))
	t.Run("generated files", func(t *testing.T) {
		const files = "/etc/haproxy/haproxy.cfg /etc/swift/*.conf /etc/glance/glance-api.conf /etc/heat/heat.conf /etc/ceilometer/ceilometer.conf " +
			"/etc/openstack-dashboard/local_settings.d/*.py"
		rings := u.sh(t, "node1", "md5sum /etc/swift/*.ring.gz")
		for _, n := range u.Nodes() {
			if out := u.sh(t, n, "mainstay openstack check %s 2>&1", files); strings.Contains(out, "remedy") {
				t.Errorf("%s: %s", n, out)
			}
			if own := u.sh(t, n, "md5sum /etc/swift/*.ring.gz"); own != rings {
				t.Errorf("the rings of %s differ:\n%s\n%s", n, own, rings)
			}
		}
	})
	t.Run("image stores", func(t *testing.T) {
		u.switchImages(t, "/srv/san/glance", "images")
		u.switchImages(t, "swift", "objects")
	})
	t.Run("stack", func(t *testing.T) { u.awaitStack(t, u.createStack(t, 0), "CREATE_COMPLETE") })
	for _, n := range u.Nodes() { // the generated source is polled only every five minutes
		u.sh(t, n, `printf -- '- name: often\n  interval: 30\n  meters: [image.size]\n' >>/etc/ceilometer/polling-central.yaml`)
	}
	browser := openDashboard(t, u.cloud)
	t.Run("login", browser.logIn)
	first := u.at(t, "vip-public")
	t.Run("first cut", func(t *testing.T) { u.survivePowerCut(t, first, browser) })
	t.Run("return", func(t *testing.T) {
		begin := time.Now()
		u.restorePower(t, first)
		u.cluster(t, 10*time.Minute, "Swift to start", func(s *ops.Status) bool {
			return find(s.Cluster.Resources, "swift-container-clone").NodesRunning == len(u.Nodes())
		})
		u.readAll(t) // while the node still lacks data
		u.awaitRepair(t, first)
		fmt.Printf("  %s had all objects %v after power-on\n", first, time.Since(begin).Round(time.Second))
		u.cluster(t, 10*time.Minute, "all services to start", u.CloudWhole)
	})
	t.Run("empty disk", func(t *testing.T) {
		u.sh(t, first, "cd /srv/node && mv d1 /srv/replaced && install -d -o swift -g swift d1")
		u.awaitRepair(t, first)
	})
	t.Run("second cut", func(t *testing.T) { u.survivePowerCut(t, u.others(first)[0], browser) })
}
