//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

const (
	libraryDir     = "/usr/local/lib/clients/"
	libraryProgram = libraryDir + "libraries"
)

// libraryRig runs copies of testdata/libraries.c in a playground.
type libraryRig struct {
	*rig
	t       *testing.T
	clients []*libraryClient
	outputs []string // of tools
}

type libraryClient struct {
	*libraryRig
	name, node string
	address    string // as the program prints it
	pid        string
	log        string // as last read; the file ends with its node
}

func newLibraryRig(t *testing.T, engine string) *libraryRig {
	t.Helper()
	path := filepath.Join(t.TempDir(), "libraries")
	if out, err := exec.Command("gcc", "-O1", "-Wall", "-Werror", "-o", path, "testdata/libraries.c",
		"-lcpg", "-lquorum", "-lvotequorum", "-lcmap", "-lcfg", "-lsam").CombinedOutput(); err != nil {
		t.Fatalf("gcc: %v\n%s", err, out)
	}
	room := open(t, playground.Options{Plain: true, Engine: engine, Token: 2 * time.Second, Text: []byte("property stonith-enabled=false")})
	r := &libraryRig{rig: &rig{Room: room, ctx: t.Context()}, t: t}
	// In a node, the usual places of Corosync's tools may have Mainstay's.
	for _, source := range []string{path, "/usr/sbin/corosync-cmapctl", "/usr/sbin/corosync-quorumtool", "/usr/sbin/corosync-cpgtool"} {
		program, err := os.ReadFile(source)
		if err != nil {
			t.Fatal(err)
		}
		for _, node := range r.Nodes() {
			if out, err := r.ExecInput(r.ctx, node, program, "install", "-D", "/dev/stdin", libraryDir+filepath.Base(source)); err != nil {
				t.Fatalf("install %s: %v\n%s", source, err, out)
			}
		}
	}
	t.Cleanup(func() {
		for _, c := range r.clients {
			if t.Failed() {
				log := c.read()
				t.Logf("last output of client %s:\n%s", c.name, log[max(0, len(log)-600):])
			}
		}
	})
	return r
}

func (r *libraryRig) start(name, node string) *libraryClient {
	r.t.Helper()
	c := &libraryClient{libraryRig: r, name: name, node: node}
	r.clients = append(r.clients, c)
	r.run(r.t, node, "sh", "-c", fmt.Sprintf("cd /run; mkfifo %[1]s.in; setsid -f %[2]s <>%[1]s.in >%[1]s.out 2>%[1]s.err", name, libraryProgram))
	c.expect("call started", 1)
	m := regexp.MustCompile(`<\d+:(\d+)>`).FindStringSubmatch(c.log)
	c.address, c.pid = m[0], m[1]
	return c
}

// tool runs a shell command, and returns its output with the exit code.
func (r *libraryRig) tool(node, command string) string {
	r.t.Helper()
	out := r.run(r.t, node, "sh", "-c", "PATH="+libraryDir+":/usr/sbin:/usr/bin; { "+command+"; } 2>&1; echo exit $?")
	r.outputs = append(r.outputs, "$ "+command, out)
	return out
}

func (c *libraryClient) read() string {
	if path, err := c.Path(c.node, "/run/"+c.name+".out"); err == nil {
		if text, err := os.ReadFile(path); err == nil {
			c.log = string(text)
		}
	}
	return c.log
}

// expect waits until the client has printed a text count times.
func (c *libraryClient) expect(text string, count int) {
	c.t.Helper()
	c.eventually(c.t, time.Minute, fmt.Sprintf("client %s to print %q %d times", c.name, text, count), func() bool { return strings.Count(c.read(), text) >= count })
}

func (c *libraryClient) begin(command string) {
	c.t.Helper()
	path, err := c.Path(c.node, "/run/"+c.name+".in")
	if err != nil {
		c.t.Fatal(err)
	}
	input, err := os.OpenFile(path, os.O_RDWR, 0) // a FIFO, which would block without a reader
	if err != nil {
		c.t.Fatal(err)
	}
	defer input.Close()
	if _, err := fmt.Fprintln(input, command); err != nil {
		c.t.Fatal(err)
	}
}

func (c *libraryClient) do(commands ...string) {
	c.t.Helper()
	for _, command := range commands {
		done := "call done " + command + "\n"
		before := strings.Count(c.read(), done)
		c.begin(command)
		c.expect(done, before+1)
	}
}

func (c *libraryClient) join() *libraryClient {
	c.t.Helper()
	c.do("join")
	c.expect("cpg ring", 1)
	return c
}

func (c *libraryClient) signal(name string) { c.run(c.t, c.node, "kill", "-"+name, c.pid) }

// lastNumbered returns the last line with a prefix, from its "#" on.
func (c *libraryClient) lastNumbered(prefix string) (last string) {
	for line := range strings.Lines(c.read()) {
		if strings.HasPrefix(line, prefix) {
			_, last, _ = strings.Cut(line, "#")
		}
	}
	return last
}

// awaitRing waits until libcpg and libquorum have given all clients the same ring, with these nodes.
func (r *libraryRig) awaitRing(nodes string, clients ...*libraryClient) {
	r.t.Helper()
	r.eventually(r.t, time.Minute, "one ring with the nodes "+nodes, func() bool {
		var rings []string
		for _, c := range clients {
			rings = append(rings, c.lastNumbered("cpg ring"), c.lastNumbered("quorum "), c.lastNumbered("quorum0 "))
		}
		return strings.HasSuffix(rings[0], " nodes "+nodes+".\n") && len(slices.Compact(rings)) == 1
	})
}

// transcript returns what the tools and clients have printed, without ring numbers and process IDs.
// A stack may form the same membership twice, so repeated reports of one are dropped.
func (r *libraryRig) transcript() []string {
	var names []string
	for _, c := range r.clients {
		names = append(names, c.address, c.name)
	}
	all := strings.Split(strings.Join(r.outputs, "\n"), "\n")
	for _, c := range r.clients {
		text := regexp.MustCompile(`#\d+`).ReplaceAllString(strings.NewReplacer(names...).Replace(c.read()), "#")
		lines := strings.Split(strings.TrimSpace(text), "\n")
		slices.SortStableFunc(lines, func(a, b string) int { return strings.Compare(strings.Fields(a)[0], strings.Fields(b)[0]) })
		for _, line := range slices.CompactFunc(lines, func(a, b string) bool { return a == b && strings.Contains(a, " ring ") }) {
			all = append(all, c.name+": "+line)
		}
	}
	return all
}
