package coroserver

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/conf"
	"mainstay/cpg"
	"mainstay/internal/adapter/qb"
	"mainstay/member"
	"mainstay/ops"
)

// The local node is not the first.
const testConfig = `totem {
cluster_name: test
key: secret
}
nodelist {
node {
name: b
nodeid: 2
ring0_addr: 10.0.0.2
}
node {
name: a
nodeid: 1
ring0_addr: 10.0.0.1
}
}
uidgid {
gid: 70
}
`

type testNode struct {
	*Server
	text    []byte
	changes []ops.Request
}

func testView() member.View {
	return member.View{Ring: member.RingID{Rep: 1, Seq: 1}, Members: []member.NodeID{1}}
}

func (n *testNode) Snapshot() Snapshot {
	c, _ := conf.Parse(n.text, "")
	return Snapshot{&ops.State{SelfID: 1, View: n.groups.view}, c, n.text}
}

func (n *testNode) Outrank(int) {}

func (n *testNode) Links(context.Context) []ops.Link { return nil }

func (n *testNode) Change(_ context.Context, r ops.Request) error {
	n.changes = append(n.changes, r)
	return nil
}

func newTestNode(dir string) *testNode {
	n := &testNode{text: []byte(testConfig)}
	n.Server = New(Config{Self: 1, Node: n, Log: slog.New(slog.DiscardHandler), Wake: func() {}, SocketDir: dir, BufferDir: dir, GrantDirs: []string{dir}})
	n.Step(cpg.Install{View: testView()})
	n.deliver()
	n.Step(cpg.Votes{Quorate: true})
	return n
}

func (n *testNode) deliver() {
	for frame := n.Outgoing(); frame != nil; frame = n.Outgoing() {
		n.Step(cpg.Frame{From: 1, Data: frame})
	}
}

type testClient struct {
	session
	send              func(request []byte) error
	events, responses [][]byte
	throttled         atomic.Bool
	backlog           int64
	mu                sync.Mutex // for events, while a session runs in a goroutine
}

func (c *testClient) Notify(p []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.events = append(c.events, p)
}

func (c *testClient) Respond(p []byte) { c.responses = append(c.responses, p) }
func (c *testClient) Throttle(on bool) { c.throttled.Store(on) }

func (c *testClient) HasUnreadEvents() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.events) > 0
}

func (c *testClient) Backlog() int64 { return c.backlog }
func (c *testClient) Coalesce()      {}
func (c *testClient) Abort(error)    {}

func (n *testNode) connect(svc service) *testClient {
	c := &testClient{}
	peer := &client{c, n.ctx, n, n.cfg.Log}
	c.session = svc.open(peer)
	c.send = func(request []byte) error { return svc.dispatch(peer, c.session, request) }
	return c
}

func request(id uint32) *encoder { return (&encoder{}).padded(id).padded(0) }

// call returns 0 for a request without a response.
func (c *testClient) call(e *encoder) result {
	c.responses = nil
	if err := c.send(e.finish()); err != nil {
		panic(err)
	}
	if c.responses == nil {
		return 0
	}
	return result(binary.NativeEndian.Uint32(c.responses[0][16:]))
}

func setKey(name string) *encoder {
	return request(cmapSet).keyName(name).lengthAndType(newNumber(typeUint8, 1)).bytes(1)
}

func TestFlowControl(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTestNode("")
		c := n.connect(cpgService(n.groups))
		c.call(request(cpgJoin).groupName("dlm:controld\x00").padded(7).padded(0))
		if got := n.GroupMembers(); !reflect.DeepEqual(got, []ops.GroupMember{{Group: "dlm:controld", PID: 7}}) {
			t.Errorf("members: %v", got)
		}
		const count, size = 100, 10000
		go func() {
			for range count {
				c.call(request(cpgMulticast).text("", 16).padded(size).text("", size))
			}
		}()
		synctest.Wait()
		if queued := n.groups.machine.Queued(1); !c.throttled.Load() || queued > maxQueued+2*size {
			t.Errorf("while the ring stalls, %d bytes are queued; flow control: %v", queued, c.throttled.Load())
		}
		for range count {
			n.deliver()
			synctest.Wait()
		}
		if len(c.events) != 1+count || c.throttled.Load() {
			t.Errorf("%d events; flow control: %v", len(c.events), c.throttled.Load())
		}
	})
}

func TestLaggingReaderSlowsSenders(t *testing.T) {
	for backlog, want := range map[int64]time.Duration{lagThreshold: 0, lagThreshold + 1: 2 * lagPause} {
		synctest.Test(t, func(t *testing.T) {
			n := newTestNode("")
			sender, reader := n.connect(cpgService(n.groups)), n.connect(cpgService(n.groups))
			sender.call(request(cpgJoin).groupName("g").padded(1).padded(0))
			reader.call(request(cpgJoin).groupName("g").padded(2).padded(0))
			reader.backlog = backlog
			began := time.Now()
			for range 3 {
				const size = lagInterval - groupNameSize // the event is larger
				sender.call(request(cpgMulticast).text("", 16).padded(size).text("", size))
				n.deliver()
			}
			if got := time.Since(began); got != want {
				t.Errorf("with a backlog of %d bytes, the sender paused for %v", backlog, got)
			}
		})
	}
}

func TestShutdownPoll(t *testing.T) {
	silent := func(*testClient) {}
	reply := func(consent uint32) func(*testClient) {
		return func(c *testClient) { c.call(request(cfgShutdownReply).padded(consent)) }
	}
	for name, c := range map[string]struct {
		mode  uint32
		voter func(*testClient)
		want  []ops.Request
	}{
		"consent":    {0, reply(1), []ops.Request{ops.Leave{}}},
		"exit":       {0, (*testClient).close, []ops.Request{ops.Leave{}}},
		"veto":       {0, reply(0), nil},
		"silence":    {0, silent, nil},
		"regardless": {shutdownRegardless, reply(0), []ops.Request{ops.Leave{}}},
		"immediate":  {shutdownImmediate, silent, []ops.Request{ops.Kill{Node: "a"}}},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := newTestNode("")
			origin, voter := n.connect(cfgService(&n.shutdown, n.groups)), n.connect(cfgService(&n.shutdown, n.groups))
			voter.call(request(cfgTrack))
			done := make(chan result)
			go func() { done <- origin.call(request(cfgShutdown).padded(c.mode)) }()
			synctest.Wait()
			c.voter(voter)
			if res := <-done; (res == ok) != (c.want != nil) || !reflect.DeepEqual(n.changes, c.want) {
				t.Errorf("%s: result %d, changes %#v", name, res, n.changes)
			}
		})
	}
}

func TestStaleClientCannotExpelTheMajority(t *testing.T) {
	n := newTestNode("")
	stale := n.connect(cfgService(&n.shutdown, n.groups))
	n.groups.install(cpg.Membership{View: member.View{Ring: member.RingID{Rep: 1, Seq: 3}, Members: []member.NodeID{1, 2}}, Ahead: []member.NodeID{2}})
	kill := request(cfgKill).padded(2).text("", 2+reasonSize)
	if res := stale.call(kill); res != errAccess || n.changes != nil {
		t.Errorf("a client from before the merge: result %d, changes %v", res, n.changes)
	}
	if res := n.connect(cfgService(&n.shutdown, n.groups)).call(kill); res != ok || len(n.changes) != 1 {
		t.Errorf("a new client: result %d, changes %v", res, n.changes)
	}
}

func TestImpliedNodeID(t *testing.T) {
	n := newTestNode("")
	n.text = []byte("nodelist {\nnode {\nring0_addr: 10.0.0.7\n}\n}\n")
	if got, _ := n.keys.get("nodelist.node.0.nodeid"); got != newNumber(typeUint32, uint64(n.Snapshot().Conf.Nodes[0].ID)) {
		t.Errorf("got %#v", got)
	}
}

func TestDerivedKeys(t *testing.T) {
	n := newTestNode("")
	for name, want := range map[string]value{
		"totem.key":               {},
		"nodelist.node.0.nodeid":  newNumber(typeUint32, 2),
		"nodelist.local_node_pos": newNumber(typeUint32, 1),
		"quorum.provider":         {typeString, "corosync_votequorum\x00"},
	} {
		if got, _ := n.keys.get(name); got != want {
			t.Errorf("%s is %#v, want %#v", name, got, want)
		}
	}
}

func TestTrackersSeeReload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTestNode("")
		go n.keys.follow(t.Context())
		c := n.connect(cmapService(n.keys))
		c.call(request(cmapTrack).keyName("nodelist.").padded(keyModified | byPrefix).u64(1))
		n.text = bytes.Replace(n.text, []byte("name: b"), []byte("name: renamed"), 1)
		n.Changed()
		synctest.Wait()
		if len(c.events) != 1 || !bytes.HasSuffix(c.events[0], []byte("renamed\x00b\x00")) {
			t.Errorf("events: %q", c.events)
		}
	})
}

func TestKeyLimits(t *testing.T) {
	n := newTestNode("")
	c := n.connect(cmapService(n.keys))
	if res := c.call(setKey("totem.token")); res != errAccess {
		t.Errorf("a setting that has no effect: result %d", res)
	}
	for i := range maxKeys + 1 {
		if res := c.call(setKey(fmt.Sprint("key.", i))); (res == ok) != (i < maxKeys) {
			t.Fatalf("key %d: result %d", i, res)
		}
		if res := c.call(request(cmapIterate).keyName("")); (res == ok) != (i < maxCmapHandles) {
			t.Fatalf("iterator %d: result %d", i, res)
		}
	}
}

func TestAccess(t *testing.T) {
	dir := t.TempDir()
	n := newTestNode(dir)
	expect := func(uid, gid uint32, want error) {
		t.Helper()
		if _, err := n.access.acquire(&unix.Ucred{Uid: uid, Gid: gid}); !errors.Is(err, want) {
			t.Fatalf("user %d, group %d: got %v, want %v", uid, gid, err, want)
		}
	}
	expect(70, 71, unix.EACCES)
	expect(71, 70, nil)
	expect(71, 0, nil)
	if err := os.WriteFile(filepath.Join(dir, "x"), []byte("\ufeffuidgid {\r\nuid: no-such-user\r\nuid: 70\r\n}"), 0o600); err != nil {
		t.Fatal(err)
	}
	n.access.loaded = time.Time{}
	for range maxConnections - 2 {
		expect(70, 71, nil)
	}
	expect(70, 71, unix.EAGAIN)
	expect(0, 71, nil)
}

func TestInvalidGrantsAreLoggedOnce(t *testing.T) {
	dir := t.TempDir()
	n := newTestNode(dir)
	var log bytes.Buffer
	n.access.cfg.Log = slog.New(slog.NewTextHandler(&log, nil))
	for _, text := range []string{"uidgid {\nuid: 5\n", "uidgid {\nuser: 5\n}", "uidgid {\nuid: no-such-user\n}"} {
		if err := os.WriteFile(filepath.Join(dir, "x"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		log.Reset()
		n.access.load()
		n.access.load()
		if n.access.isGranted("uid.5") || bytes.Count(log.Bytes(), []byte("invalid uidgid")) != 1 {
			t.Errorf("%q grants %v and logs:\n%s", text, n.access.grants, &log)
		}
	}
}

func TestListenTakesAllOrNone(t *testing.T) {
	dir := t.TempDir()
	other, err := qb.Listen(dir, "quorum")
	if err != nil {
		t.Fatal(err)
	}
	n := newTestNode(dir)
	defer n.Close()
	err = n.Listen()
	if files, _ := os.ReadDir(dir); !errors.Is(err, unix.EADDRINUSE) || len(files) != 1 {
		t.Errorf("got %v and the sockets %v", err, files)
	}
	other.Close()
	if err := n.Listen(); err != nil {
		t.Error(err)
	}
}

// FuzzRequests sends two requests on one connection. The seeds have the smallest size that is
// accepted for each request, which checks the tables of sizes against the handlers.
func FuzzRequests(f *testing.F) {
	for i, svc := range newTestNode("").services() {
		for id, size := range svc.sizes {
			f.Add(uint8(i), request(0).text("", svc.sizes[0]).finish(), request(uint32(id)).text("", size).finish())
			f.Add(uint8(i), []byte{}, request(uint32(id)).bytes(bytes.Repeat([]byte{0xff}, size)...).finish())
		}
	}
	f.Add(uint8(0), setKey("key").finish(), request(cmapAdjust).keyName("key").padded(1).finish())
	f.Fuzz(func(t *testing.T, number uint8, first, second []byte) {
		n := newTestNode("")
		n.cancel() // nothing waits
		c := n.connect(n.services()[int(number)%len(n.services())])
		for _, p := range [][]byte{first, second} {
			c.responses = nil
			if err := c.send(p[:len(p):len(p)]); len(c.responses) > 1 || err != nil && c.responses != nil {
				t.Fatalf("%d responses, error %v", len(c.responses), err)
			}
			n.deliver()
		}
		c.close()
		n.deliver()
		if left := len(n.groups.machine.Groups()) + len(n.groups.sessions) + len(n.quorum.listeners) + len(n.keys.watchers) + len(n.shutdown.voters); left > 0 {
			t.Errorf("the connection left %d registrations", left)
		}
	})
}
