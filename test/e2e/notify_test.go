//go:build e2e

package e2e

import (
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/vishvananda/netns"

	"mainstay/internal/host/sandbox"
	"mainstay/ops"
)

// receiverHost is the playground's client, which has no route beyond the playground.
const receiverHost = "10.107.2.200"

// mailServerSetup unpacks Debian's chasquid instead of installing it, so the host gets no service.
const mailServerSetup = `
dpkg-deb -x /var/cache/mainstay-tests/chasquid.deb .
mkdir -p certs/mail.test domains/mail.test data
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=mail.test \
	-addext subjectAltName=IP:$0 -keyout certs/mail.test/privkey.pem -out certs/mail.test/fullchain.pem
cat >chasquid.conf <<END
hostname: "mail.test"
smtp_address: "127.0.0.1:25"
submission_address: "$0:587"
submission_over_tls_address: "$0:465"
mail_delivery_agent_bin: "tee"
mail_delivery_agent_args: "-a"
mail_delivery_agent_args: "$PWD/mailbox"
data_dir: "$PWD/data"
mail_log_path: "<stdout>"
END
usr/bin/chasquid-util --configdir=. user-add ops@mail.test --password=sesame-mail
`

// inboxes are a mail server and a web server outside the cluster.
type inboxes struct {
	dir   string
	mu    sync.Mutex
	posts map[string][]string // texts, by path
	down  bool
}

func (b *inboxes) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if r.URL.Path == "/hanging" {
		<-r.Context().Done()
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	var m struct{ Text string }
	if b.down || json.Unmarshal(body, &m) != nil {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	b.posts[r.URL.Path] = append(b.posts[r.URL.Path], m.Text)
}

func (b *inboxes) setDown(down bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.down = down
}

// read returns all that "mail" or a path has received.
func (b *inboxes) read(name string) string {
	if name == "mail" {
		text, _ := os.ReadFile(filepath.Join(b.dir, "mailbox")) // the first mail creates it
		return strings.ReplaceAll(string(text), "=\n", "")
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return strings.Join(b.posts[name], "\n")
}

func (g *rig) startInboxes(t *testing.T) *inboxes {
	b := &inboxes{dir: t.TempDir(), posts: map[string][]string{}}
	setup := exec.Command("sh", "-ec", mailServerSetup, receiverHost)
	setup.Dir = b.dir
	if out, err := setup.CombinedOutput(); err != nil {
		t.Fatalf("cannot set up the mail server: %v\n%s", err, out)
	}
	var log strings.Builder
	server := exec.CommandContext(t.Context(), filepath.Join(b.dir, "usr/bin/chasquid"), "-config_dir", b.dir)
	server.Stdout, server.Stderr = &log, &log
	if err := g.StartOutside(server); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = server.Wait() // the end of the test kills it
		if t.Failed() {
			t.Logf("mail server:\n%s\nmailbox:\n%s", &log, b.read("mail"))
		}
		t.Logf("webhook:\n%s", b.read("/json"))
	})
	serveBeside(t, server.Process.Pid, receiverHost+":80", b)
	g.eventually(t, time.Minute, "the mail server to listen", func() bool {
		conn, err := g.Dial(g.ctx, "tcp", receiverHost+":465")
		return err == nil && conn.Close() == nil
	})
	ca, err := os.ReadFile(filepath.Join(b.dir, "certs/mail.test/fullchain.pem"))
	if err != nil {
		t.Fatal(err)
	}
	g.put(t, "node2", "/root/ca.pem", string(ca))
	return b
}

// serveBeside serves HTTP in the network namespace of a process.
func serveBeside(t *testing.T, pid int, address string, h http.Handler) {
	t.Helper()
	var l net.Listener
	var err error
	sandbox.OnDisposableThread(func() {
		var space netns.NsHandle
		if space, err = netns.GetFromPid(pid); err == nil {
			err = errors.Join(netns.Set(space), space.Close())
		}
		if err == nil {
			l, err = net.Listen("tcp", address)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: h}
	go server.Serve(l)
	t.Cleanup(func() { server.Close() })
}

func (g *rig) addReceivers(t *testing.T) {
	const add, trusted = "mainstay notify add ", " --ca-file /root/ca.pem"
	const mail = " | " + add + "mail ops@mail.test --user ops@mail.test --replace --test --server " + receiverHost
	for _, step := range []struct {
		command  string
		succeeds bool
		text     string
	}{
		{"echo sesame-mail" + mail, false, "--ca-file"},
		{"echo wrong" + mail + trusted, false, "refused the login"},
		{"echo sesame-mail" + mail + ":465" + trusted, true, "accepted"},
		{"echo sesame-mail" + mail + trusted, true, "accepted"},
		{add + "webhook http://" + receiverHost + "/json?sesame", true, "Saved"},
		{"echo http://" + receiverHost + "/chat?sesame | " + add + "slack -", true, "Saved"},
		{"mainstay notify test", true, "Receiver slack accepted"},
		{add + "webhook http://" + receiverHost + "/hanging", false, "--replace"},
		{add + "webhook http://" + receiverHost + "/hanging --name hanging", true, "Saved"},
	} {
		g.expectOutput(t, "node2", step.command, step.succeeds, step.text)
	}
}

// TestNotifications loses the DC during an outage whose message it could not deliver to all receivers.
func TestNotifications(t *testing.T) {
	g := site{limit: time.Minute, crm: `
primitive web ocf:pacemaker:Dummy params state=/var/web/state op monitor interval=1
primitive db ocf:pacemaker:Dummy meta resource-stickiness=100
primitive batch ocf:pacemaker:Dummy
`,
		prepare: func(t *testing.T, g *rig, node string) { g.sh(t, node, "mkdir /var/web") },
		ready:   func(s *ops.Status) bool { return place(s, "web") != "" && place(s, "db") != "" },
	}.open(t)
	b, all := g.startInboxes(t), []string{"mail", "/json", "/chat"}
	await := func(text string, names ...string) {
		t.Helper()
		for _, name := range names {
			g.eventually(t, 2*time.Minute, name+" to get: "+text, func() bool {
				return strings.Contains(b.read(name), text)
			})
		}
	}
	g.addReceivers(t)
	var dc string
	g.cluster(t, time.Minute, "a DC", func(s *ops.Status) bool {
		dc = s.Node.Coordinator
		return dc != ""
	})
	survivor := g.others(dc)[0]
	g.sh(t, dc, "mainstay resource stop batch && mainstay crm --wait configure location db-first db 1000: %s", dc)

	b.setDown(true)
	for _, node := range g.Nodes() {
		g.sh(t, node, "mv /var/web /var/web.broken")
	}
	await("Subject: [playground] CRITICAL: web is down", "mail")
	await("mainstay resource cleanup web", "mail")
	g.says(t, time.Minute, survivor, "2", "mainstay notify list | grep -c '1 waiting: .* 503'")
	g.says(t, time.Minute, survivor, "1", "mainstay notify list | grep -c '^mail .* empty'")
	g.says(t, time.Minute, dc, "nobody", `ps -o user= -p "$(pgrep -of '^mainstay notify deliver')"`)

	g.cutPower(t, dc)
	b.setDown(false)
	await("CRITICAL: web is down", all...)
	g.sh(t, survivor, "mkdir /var/web && mainstay resource cleanup web")
	await("RESOLVED: web is running again on "+survivor, all...)
	await("WARNING: "+dc+" ", all...)
	for _, name := range all {
		if text := b.read(name); strings.Count(text, "CRITICAL: web is down\n  ") != 1 ||
			strings.Contains(text, ": batch is down") {
			t.Errorf("%s must get the outage once, and no planned stop:\n%s", name, text)
		}
	}
	g.expectOutput(t, survivor, "mainstay notify remove hanging && mainstay notify test hanging", false, "not found")
	g.expectOutput(t, survivor, "! mainstay notify list -o json | grep -r sesame - /var/log/mainstay /var/lib/mainstay",
		true)
}
