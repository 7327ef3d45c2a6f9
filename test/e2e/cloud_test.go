//go:build e2e

package e2e

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"flag"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

var (
	faults    = flag.String("faults", "", "pattern of the faults that TestCloud plays; all if it is empty")
	cloudRoot = flag.String("cloud-root", "", "root file system with OpenStack's packages (default: the host's)")
	cloudCuts = flag.Int("cloud-cuts", 10, "how many power cuts of single controllers the cloud tests inject")
	askStep   = flag.Duration("step", 100*time.Millisecond, "how often TestCloud's clients ask")
)

// uploadLimit is how long a client waits for an image to be taken.
const uploadLimit = 20 * time.Second

// controlPlane is an OpenStack control plane with clients that use it all the time.
type controlPlane struct {
	*rig
	cloud  *playground.CloudClient
	token  string // from before all faults
	tokens *playground.Asker
	lists  *playground.Asker
	probe  *playground.Probe
	posted int // messages that the broker has confirmed, numbered from 1

	lossless bool                         // no request may fail
	apis     map[string]*playground.Asker // clients of the other services

	work   sync.WaitGroup
	mu     sync.Mutex
	images map[string][]byte // what was acknowledged, by id
}

// openCloud deploys the OpenStack scenario, on the root file system of -cloud-root.
func openCloud(t *testing.T, o playground.Options) *rig {
	t.Helper()
	o.Scenario, o.Root = playground.ScenarioOpenStack, cmp.Or(o.Root, *cloudRoot)
	if *scenarios != "" {
		return lastCloud.open(t, o)
	}
	return &rig{Room: openIn(t, *dir+"-"+strings.ToLower(t.Name()), o), ctx: t.Context()}
}

// fullCloudStep is the shortest interval between a client's requests in a cloud with all services,
// whose three controllers leave little CPU for clients.
const fullCloudStep = 500 * time.Millisecond

// raise brings the control plane up and starts its clients.
func raise(t *testing.T, o playground.Options) *controlPlane {
	t.Helper()
	g := openCloud(t, o)
	p := &controlPlane{rig: g, cloud: g.Cloud(), images: map[string][]byte{}}
	step := *askStep
	if o.Full {
		step = max(step, fullCloudStep)
	}
	var err error
	if p.token, err = p.cloud.Token(g.ctx); err != nil {
		t.Fatal(err)
	}
	if g.writer, err = g.StartWriter(netip.AddrPortFrom(playground.CloudAddress(), 3306), step); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.writer.Stop)
	p.tokens = playground.StartAsker(step, func(ctx context.Context) error {
		_, err := p.cloud.Token(ctx)
		return err
	})
	t.Cleanup(p.tokens.Stop)
	p.lists = playground.StartAsker(step, func(ctx context.Context) error { return p.cloud.List(ctx, p.token) })
	t.Cleanup(p.lists.Stop)
	if p.probe, err = g.StartProbe(playground.Networks()[1], playground.PublicCloudAddress(), 5*time.Millisecond); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.probe.Stop)
	ctx, stop := context.WithCancel(context.Background())
	p.work.Go(func() { p.upload(ctx) })
	t.Cleanup(func() { stop(); p.work.Wait() })
	return p
}

// upload makes small images, one after the other.
func (p *controlPlane) upload(ctx context.Context) {
	tick := time.NewTicker(2 * time.Second)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		data := make([]byte, 4096)
		rand.Read(data)
		limit, cancel := context.WithTimeout(ctx, uploadLimit)
		id, err := p.cloud.Upload(limit, p.token, "small", data)
		cancel()
		if err == nil {
			p.mu.Lock()
			p.images[id] = data
			p.mu.Unlock()
		}
	}
}

// lostImages counts acknowledged images that are gone or different.
func (p *controlPlane) lostImages(t *testing.T) (lost, all int) {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	for id, data := range p.images {
		got, err := p.cloud.Download(p.ctx, p.token, id)
		if err != nil || !bytes.Equal(got, data) {
			t.Errorf("image %s: %d bytes, %v", id, len(got), err)
			lost++
		}
	}
	return lost, len(p.images)
}

// brokerClient begins a script that uses a durable queue, with Glance's login and queue type.
const brokerClient = `import re, ssl, kombu
config = open("/etc/glance/glance-api.conf").read()
url = re.search(r"^transport_url = rabbit(.*)", config, re.M)[1]
kind = {"true": "quorum", "false": "classic"}[re.search(r"^rabbit_quorum_queue = (.*)", config, re.M)[1]]
ca = re.search(r"^ssl_ca_file = (/.*)", config, re.M)
tls = ca and {"ca_certs": ca[1], "cert_reqs": ssl.CERT_REQUIRED}
channel = kombu.Connection("amqp" + url, ssl=tls, transport_options={"confirm_publish": True}).channel()
queue = kombu.Queue("orders", queue_arguments={"x-queue-type": kind})(channel)
queue.declare()
`

// broker runs such a script on the node with the address until it succeeds.
func (p *controlPlane) broker(t *testing.T, script string) (said []byte) {
	t.Helper()
	p.eventually(t, 2*time.Minute, "the broker to answer", func() bool {
		var err error
		said, err = p.ExecInput(p.ctx, p.home(t), []byte(brokerClient+script), "timeout", "20", "/usr/bin/python3", "-")
		return err == nil
	})
	return said
}

// post has the broker confirm ten more messages.
func (p *controlPlane) post(t *testing.T) {
	t.Helper()
	if p.posted == 0 { // an earlier test's messages would hide a loss
		p.broker(t, "queue.purge()")
	}
	p.broker(t, fmt.Sprintf(`for n in range(10): kombu.Producer(channel).publish(%d + n, routing_key="orders")`, p.posted+1))
	p.posted += 10
}

// lostMessages counts confirmed messages that are gone.
func (p *controlPlane) lostMessages(t *testing.T) (lost int) {
	t.Helper()
	got := strings.Fields(string(p.broker(t, `while m := queue.get(): print(m.payload)`)))
	for n := 1; n <= p.posted; n++ {
		if !slices.Contains(got, strconv.Itoa(n)) {
			lost++
		}
	}
	return lost
}

// home names the node that has the public address.
func (p *controlPlane) home(t *testing.T) string { return p.at(t, "vip-public") }

// gatherAddresses moves both addresses to one node, which is the worst one to lose.
func (p *controlPlane) gatherAddresses(t *testing.T, node string) {
	t.Helper()
	for _, id := range []string{"vip", "vip-public"} {
		if p.at(t, id) != node {
			p.mainstay(t, "resource", "move", id, node)
			p.mainstay(t, "resource", "clear", id)
		}
	}
	p.served(t)
}

// whole waits until everything runs everywhere again and clients are served.
func (p *controlPlane) whole(t *testing.T) {
	t.Helper()
	p.cluster(t, 10*time.Minute, "the control plane to be whole", p.CloudWhole)
	p.served(t)
}

func (p *controlPlane) served(t *testing.T) {
	t.Helper()
	const span = 3 * time.Second // only what was answered since now counts
	begin := time.Now()
	p.eventually(t, 5*time.Minute, "clients to be served", func() bool {
		for _, client := range p.apis {
			if !client.Steady(span) {
				return false
			}
		}
		return time.Since(begin) > span && p.tokens.Steady(span) && p.lists.Steady(span)
	})
}

// forgets waits until the database has ended the idle sessions of a dead node. The kernel
// does not probe those that have an answer on its way.
func (p *controlPlane) forgets(t *testing.T, dead string) {
	t.Helper()
	const idle = "ss -tnH state established sport = :3306 dst 10.107.2.1%s | awk '$2 == 0'"
	for _, n := range p.others(dead) {
		p.eventually(t, 30*time.Second, n+" to end the sessions of "+dead, func() bool { return p.sh(t, n, idle, strings.TrimPrefix(dead, "node")) == "" })
	}
}

// trouble is what happens to the control plane, and what then happens to its clients.
type trouble struct {
	name string
	do   func(t *testing.T, p *controlPlane)
}

func load() string {
	text, _ := os.ReadFile("/proc/loadavg")
	first, _, _ := strings.Cut(string(text), " ")
	return first
}

// measure prints one line of the table.
func (p *controlPlane) measure(t *testing.T, x trouble) {
	t.Helper()
	p.post(t)
	if strings.Contains(x.name, "node with the address") && !strings.HasSuffix(x.name, "restored") {
		p.gatherAddresses(t, p.home(t))
	}
	begin := time.Now()
	x.do(t, p)
	p.served(t)
	tokens, lists := p.tokens.Since(begin), p.lists.Since(begin)
	acks, _, _ := p.writer.Acked()
	rows, last := time.Duration(0), begin
	for _, a := range acks {
		if a.At.After(begin) {
			rows, last = max(rows, a.At.Sub(last)), a.At
		}
	}
	rows = max(rows, time.Since(last))
	address, _ := playground.LongestGap(p.probe.Answers(begin.Add(-50 * time.Millisecond)))
	fmt.Printf("%-44s %7.2f s %7.2f s %7.2f s %7.2f s %5d %5d   load %s\n", x.name, address.Seconds(), tokens.Wait.Seconds(), lists.Wait.Seconds(), rows.Seconds(), tokens.Failed, lists.Failed, load())
	for _, name := range slices.Sorted(maps.Keys(p.apis)) {
		s := p.apis[name].Since(begin)
		fmt.Printf("    %-12s %7.2f s %5d failed\n", name, s.Wait.Seconds(), s.Failed)
		if s.Failed > 0 {
			fmt.Printf("    last error: %v\n", s.Last)
		}
	}
	if p.lossless && tokens.Failed+lists.Failed > 0 {
		t.Errorf("%d requests failed: %v, %v", tokens.Failed+lists.Failed, tokens.Last, lists.Last)
	}
	if *verbose {
		for _, a := range []playground.Service{tokens, lists} {
			fmt.Printf("    longest wait from %.2f s on; last error: %v\n", a.From.Sub(begin).Seconds(), a.Last)
		}
	}
}

// TestCloud injects faults into a control plane, and measures what they cost its clients.
func TestCloud(t *testing.T) {
	pick := regexp.MustCompile(*faults)
	picked := slices.DeleteFunc(troubles(), func(x trouble) bool { return !pick.MatchString(x.name) })
	if len(picked) == 0 {
		t.Fatalf("no fault matches -faults %q", *faults)
	}
	raise(t, playground.Options{TLS: "public"}).measureAll(t, picked)
}

// measureAll prints a table of the faults, and fails if acknowledged data was lost.
func (p *controlPlane) measureAll(t *testing.T, picked []trouble) {
	p.served(t)
	fmt.Printf("%-44s %9s %9s %9s %9s %11s\n", "", "address", "token", "images", "rows", "failed")
	for _, x := range picked {
		t.Run(x.name, func(t *testing.T) { p.measure(t, x) })
	}
	p.writer.Pause()
	lostRows, err := p.writer.Lost(p.ctx)
	if err != nil {
		t.Fatal(err)
	}
	acks, _, _ := p.writer.Acked()
	lost, all := p.lostImages(t)
	lostMessages := p.lostMessages(t)
	fmt.Printf("%d of %d rows, %d of %d messages and %d of %d images lost\n", len(lostRows), len(acks), lostMessages, p.posted, lost, all)
	if len(lostRows)+lostMessages > 0 {
		t.Error("rows or messages that were acknowledged are missing")
	}
	if len(acks) == 0 || all == 0 {
		t.Error("no row or no image was ever acknowledged, so the test could not detect a loss")
	}
}
