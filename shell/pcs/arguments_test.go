package pcs

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mainstay/cib"
)

// watchedWorld records the tools that are called.
type watchedWorld struct {
	world
	calls []string
}

func (w *watchedWorld) Call(tool string, args ...string) Called {
	w.calls = append(w.calls, fmt.Sprint(tool, args))
	switch tool + " " + args[0] {
	case "crm_node --partition":
		return Called{Out: "n1\n"}
	case "corosync-cmapctl -g":
		return Called{Out: args[1] + " (u8) = 1\n"}
	}
	return w.world.Call(tool, args...)
}

func (w *world) ReadClusterConfig() ([]byte, error) { return []byte(twoLinks), nil }
func (w *world) ListSBDDevices() ([]string, error)  { return []string{"/dev/sbd"}, nil }
func (w *world) NewUUID() string                    { return "0123" }

func (w *watchedWorld) File(name string) ([]byte, error) {
	if name == "/etc/booth/booth.conf" {
		return []byte("site = 192.0.2.1\n"), nil
	}
	if name == "device.conf" {
		return []byte(strings.Replace(twoLinks, "two_node: 1", "device {\nmodel: net\nnet {\nhost: h\nalgorithm: lms\n}\n}", 1)), nil
	}
	return w.world.File(name)
}

// outcome runs a line and returns all that it prints and does, or "" if it is refused
// without any effect.
func outcome(root *cib.Elem, line []string) string {
	w := &watchedWorld{world: world{root: root}}
	r := Run(w, line)
	if r.Code != 0 && r.Root == nil && r.Effect == nil && len(w.calls) == 0 {
		return ""
	}
	if r.Root != nil {
		r.Out += r.Root.String()
	}
	return fmt.Sprint(r.Code, r.Out, r.Err, r.Effect, r.Wait, w.calls)
}

// populated is a configuration with an object of every kind.
func populated(t *testing.T) *cib.Elem {
	t.Helper()
	w := &world{root: cib.Empty()}
	nodes := cib.New("nodes").Append(cib.New("node", attr("id", "1"), attr("uname", "n1")))
	w.root = w.root.Put(w.root.Child("configuration").Put(nodes))
	for line := range strings.Lines(`resource create a ocf:pacemaker:Stateful
		resource create b ocf:pacemaker:Stateful
		resource create m ocf:pacemaker:Dummy --group g
		resource create i ocf:pacemaker:Dummy clone c
		resource create far ocf:pacemaker:remote
		resource bundle create u container docker image=i
		stonith create f fence_disk
		stonith level add 1 n1 f
		constraint location a rule constraint-id=l defined x
		constraint order a then b
		constraint colocation add a with b
		constraint ticket add b a
		resource defaults set create id=d meta k=1
		resource op defaults set create id=e meta k=1
		property set batch-limit=1
		acl role create r read id a
		acl role create q
		acl user create w r
		acl group create v r
		alert create id=z path=/p
		alert recipient add z value=1 id=y
		tag create t a`) {
		if out := w.do(t, line); strings.Contains(out, "exit ") {
			t.Fatalf("%s: %s", line, out)
		}
	}
	return w.root
}

// sampleArguments has valid arguments for every command that takes a list.
const sampleArguments = `|a|c|d|e|f|g|l|t|y|z|v|w|r|n1|far|new|1|batch-limit|a b|b a|new a|new r|k=1|a k=1|n1 k=1|a fake=1|f fake=1|c k=1
|batch-limit=2|new ocf:pacemaker:Dummy|new fence_disk|a monitor|a reload timeout=5|new container docker image=i|u container image=j
|b then a|b with a|a prefers n1|new a n1 5|l defined y|a setoptions ticket=t|2 n1 f|d meta k=2|e meta k=2|meta k=1
|r read id b|q to w|r from w|path=/q|z value=2|t add b|guest a|guest a remote-port=1|device=/d --yes|sites 1 2 3 --force
|totem token=9000|n1=192.0.2.5 n2=192.0.2.6|1 options link_priority=2|wait_for_all=0|timeout=9000|model net host=h algorithm=lms tls=off`

// TestEveryArgumentCounts walks all commands. An undeclared option is refused, and a word
// added anywhere in a valid line is refused or changes the outcome.
func TestEveryArgumentCounts(t *testing.T) {
	root := populated(t)
	for _, c := range commands() {
		if c.unsupported {
			continue
		}
		path := strings.Fields(c.path)
		maxArgs, options := c.signature()
		valid := 0
		for sample := range strings.SplitSeq(sampleArguments, "|") {
			line := slices.Concat(path, strings.Fields(sample))
			if c.path == "quorum device update" { // the file of the other commands has no device
				line = append(line, "--corosync_conf", "device.conf")
			}
			before := outcome(root, line)
			if before == "" {
				continue
			}
			if valid++; valid == 1 {
				checkUndeclaredOptions(t, root, line, options)
			}
			// A further filter does not change a result that is empty already.
			if r := Run(&world{root: root}, line); r.Root == nil && r.Effect == nil && len(line)-len(path) < maxArgs {
				continue
			}
			for at := len(path); at <= len(line); at++ {
				for _, word := range []string{"surplus", "surplus=1"} {
					if longer := slices.Insert(slices.Clone(line), at, word); outcome(root, longer) == before {
						t.Errorf("pcs %s: %q is ignored", strings.Join(longer, " "), word)
					}
				}
			}
		}
		if valid == 0 && maxArgs == unlimited {
			t.Errorf("pcs %s: add valid arguments to sampleArguments", c.path)
		}
	}
}

func checkUndeclaredOptions(t *testing.T, root *cib.Elem, line, declared []string) {
	t.Helper()
	for _, name := range slices.Concat(flags, valued, []string{"f", "u", "p"}) {
		if slices.Contains(slices.Concat(declared, globalOptions, []string{"help", "fullhelp", "version"}), name) {
			continue
		}
		longer := append(slices.Clone(line), withDashes(name))
		if !slices.Contains(flags, name) {
			longer = append(longer, "json")
		}
		if outcome(root, longer) != "" {
			t.Errorf("pcs %s is not refused", strings.Join(longer, " "))
		}
	}
}

func TestArgumentsOfAnotherFormAreRefused(t *testing.T) {
	root := populated(t)
	for line := range strings.Lines(`resource delete a --simulate
		-f file stonith fence n1
		resource update a fake=1 clone
		resource update c op monitor interval=5
		resource create n ocf:pacemaker:Dummy --before m
		resource create n ocf:pacemaker:Dummy --group g --group h
		resource create n ocf:pacemaker:Dummy bundle u --group g
		resource group add g a --before m --after m
		resource clear a lifetime=P1D
		resource ban a n1 --wait=soon
		resource cleanup a node=n1 node=n2
		resource refresh a operation=start
		node attribute n1 k=1 --name j
		stonith level clear stonith
		constraint location b rule score=1 score=2 defined y
		cluster setup c n1 --corosync_conf file --start`) {
		if got := outcome(root, words(line)); got != "" {
			t.Errorf("pcs %s is not refused: %.200s", strings.TrimSpace(line), got)
		}
	}
}
