package crmshell

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/internal/host/hostfs"
	"mainstay/shell/crm"
)

// editedStatus is the CIB on which the cibstatus level works. It never reaches the cluster.
type editedStatus struct {
	origin   string // "live", "shadow:NAME" or a file
	root     *cib.Elem
	changes  []string
	failures []string // --op-fail options for the next simulation
}

func statusForms() []form {
	const words = " [nograph|scores|utilization|actions|v|vv|vvv|vvvv|vvvvv…]"
	return []form{
		{"cibstatus", "load SOURCE", "", func(s *Shell, ctx context.Context, args crm.Arguments) error {
			return s.loadStatus(ctx, args.Get("SOURCE"))
		}},
		{"cibstatus", "save [FILE]", "", withStatus((*Shell).saveStatus)},
		{"cibstatus", "origin", "", withStatus((*Shell).showOrigin)},
		{"cibstatus", "show [changed]", "", withStatus((*Shell).showEditedStatus)},
		{"cibstatus", "quorum BOOLEAN", "", withStatus((*Shell).injectQuorum)},
		{"cibstatus", "node NODE online|offline|unclean", "", withStatus((*Shell).injectNode)},
		{"cibstatus", "ticket TICKET grant|revoke|activate|standby", "", withStatus((*Shell).injectTicket)},
		{"cibstatus", "op OPERATION RESOURCE RESULT [STATUS] [NODE]", "", withStatus((*Shell).injectOperation)},
		{"cibstatus", "run" + words, "", withStatus(simulating("--run"))},
		{"cibstatus", "simulate" + words, "", withStatus(simulating("--simulate"))},
	}
}

// withStatus loads the status of the CIB in use, unless one was loaded from a file or changed.
func withStatus(run action) action {
	return func(s *Shell, ctx context.Context, args crm.Arguments) error {
		if s.status == nil || s.status.origin == "live" && len(s.status.changes) == 0 && s.Getenv("CIB_shadow") == "" {
			origin := "live"
			if name := s.Getenv("CIB_shadow"); name != "" {
				origin = "shadow:" + name
			}
			if err := s.loadStatus(ctx, origin); err != nil {
				return err
			}
		}
		return run(s, ctx, args)
	}
}

// statusFile returns the file that "shadow:NAME" or a file name stands for.
func (s *Shell) statusFile(place string) (string, error) {
	if name, ok := strings.CutPrefix(place, "shadow:"); ok {
		place = face.ShadowFile(s.Getenv, name)
	}
	return place, s.Outside("file " + place)
}

func (s *Shell) loadStatus(ctx context.Context, origin string) error {
	var root *cib.Elem
	file, err := s.statusFile(origin)
	if origin == "live" {
		root, err = s.withVariable("CIB_shadow", "").CIB(ctx)
	} else if err == nil {
		root, err = face.ReadCIB(file)
	}
	if err != nil {
		return err
	}
	if root.Child("status") == nil {
		return face.Failf(face.BadData, "%s has no status section", origin)
	}
	s.status = &editedStatus{origin: origin, root: root}
	return nil
}

// onto returns a CIB with the edited status in place of its own.
func (e *editedStatus) onto(root *cib.Elem) *cib.Elem {
	if quorum := e.root.Get("have-quorum"); quorum != "" {
		root = root.With("have-quorum", quorum)
	}
	return root.Put(e.root.Child("status"))
}

// saveStatus replaces the status in a file, or creates the file with the whole CIB.
func (s *Shell) saveStatus(_ context.Context, args crm.Arguments) error {
	place := cmp.Or(args.Get("FILE"), s.status.origin)
	if place == "live" {
		return face.Failf(face.Usage, "the status cannot be saved to the cluster\n  remedy: name a file, or shadow:NAME")
	}
	file, err := s.statusFile(place)
	if err != nil {
		return err
	}
	root := s.status.root
	if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
		if root, err = face.ReadCIB(file); err != nil {
			return err
		}
	}
	return hostfs.Save(file, s.status.onto(root).AppendXML(nil, true), 0o600)
}

func (s *Shell) showOrigin(context.Context, crm.Arguments) error {
	if len(s.status.changes) > 0 {
		s.Printf("%s (modified)\n", s.status.origin)
	} else {
		s.Printf("%s\n", s.status.origin)
	}
	return nil
}

func (s *Shell) showEditedStatus(_ context.Context, args crm.Arguments) error {
	if !args.Has("changed") {
		s.Printf("%s", s.status.root.Child("status"))
		return nil
	}
	for _, change := range s.status.changes {
		s.Printf("%s\n", change)
	}
	return nil
}

// simulate runs crm_simulate on a CIB.
func (s *Shell) simulate(ctx context.Context, root *cib.Elem, out io.Writer, options ...string) error {
	env := *s.Env
	env.Stdin, env.Stdout = strings.NewReader(string(root.AppendXML(nil, true))), out
	return s.runToolIn(ctx, env, append([]string{"crm_simulate", "--xml-pipe"}, options...))
}

func simulating(mode string) action {
	return func(s *Shell, ctx context.Context, args crm.Arguments) error {
		return s.simulate(ctx, s.status.root, s.Stdout, append(simulateOptions(mode, args), s.status.failures...)...)
	}
}

func simulateOptions(mode string, args crm.Arguments) []string {
	options := []string{mode}
	for _, word := range []string{"scores", "utilization"} {
		if args.Has(word) {
			options = append(options, "--show-"+word)
		}
	}
	return options
}

// inject changes the status through an option of crm_simulate. As in crmsh, a shadow CIB
// keeps the change.
func (s *Shell) inject(ctx context.Context, option, change string) error {
	file, err := s.WriteTempFile("")
	if err != nil {
		return err
	}
	defer os.Remove(file)
	if err := s.simulate(ctx, s.status.root, io.Discard, option, "--save-input="+file); err != nil {
		return err
	}
	root, err := face.ReadCIB(file)
	if err != nil {
		return err
	}
	s.status.root, s.status.changes = root, append(s.status.changes, change)
	if strings.HasPrefix(s.status.origin, "shadow:") {
		return s.saveStatus(ctx, nil)
	}
	return nil
}

func (s *Shell) injectQuorum(ctx context.Context, args crm.Arguments) error {
	quorate, err := cib.ParseBool(args.Get("BOOLEAN"))
	if err != nil {
		return face.Failf(face.Usage, "quorum: %v", err)
	}
	return s.inject(ctx, fmt.Sprint("--quorum=", quorate), fmt.Sprint("quorum: ", quorate))
}

func (s *Shell) injectNode(ctx context.Context, args crm.Arguments) error {
	node, state := args.Get("NODE"), args.Get("online")+args.Get("offline")+args.Get("unclean")
	if _, err := intent.NeedNode(s.status.root, node); err != nil {
		return err
	}
	option := map[string]string{"online": "--node-up=", "offline": "--node-down=", "unclean": "--node-fail="}[state]
	return s.inject(ctx, option+node, node+" "+state)
}

func (s *Shell) injectTicket(ctx context.Context, args crm.Arguments) error {
	verb := args.Get("grant") + args.Get("revoke") + args.Get("activate") + args.Get("standby")
	return s.inject(ctx, "--ticket-"+verb+"="+args.Get("TICKET"), args.Get("TICKET")+" "+verb)
}

// exitCodeNames are crmsh's names of the OCF exit codes 0 to 9.
var exitCodeNames = []string{"success", "generic", "args", "unimplemented", "perm", "installed", "configured", "not_running", "master", "failed_master"}

// injectOperation records the result of a monitor. Any other operation that is to fail does so
// when a simulation runs it, unless its status is "done". The node may also precede the result.
func (s *Shell) injectOperation(ctx context.Context, args crm.Arguments) error {
	root, rsc := s.status.root, args.Get("RESOURCE")
	if _, err := intent.NeedResource(root, rsc); err != nil {
		return err
	}
	code, nodes, done := -1, s.ActiveOn(root, rsc), false
	for _, word := range slices.Concat(args["RESULT"], args["STATUS"], args["NODE"]) {
		number, err := strconv.Atoi(word)
		switch {
		case intent.Node(root, word) != nil:
			nodes = []string{word}
		case code < 0 && err == nil && number >= 0:
			code = number
		case code < 0 && slices.Contains(exitCodeNames, word):
			code = slices.Index(exitCodeNames, word)
		case word == "done" || word == "0":
			done = true
		case slices.Contains([]string{"pending", "cancelled", "timeout", "notsupported", "error"}, word):
			s.warnf("the status %s is simulated only through the exit code", word)
		default:
			return face.Failf(face.Usage, "op: %q is not an exit code, a status or a node\n  remedy: use 0 to 9, or one of %s", word, strings.Join(exitCodeNames, ", "))
		}
	}
	if code < 0 || len(nodes) != 1 {
		return face.Failf(face.Usage, "op: specify the exit code and the node")
	}
	key, err := operationKey(root, rsc, args.Get("OPERATION"))
	if err != nil {
		return err
	}
	spec, change := fmt.Sprintf("%s@%s=%d", key, nodes[0], code), fmt.Sprintf("%s:%s:%s rc=%d", nodes[0], rsc, args.Get("OPERATION"), code)
	if done || code == 0 || strings.HasPrefix(key, rsc+"_monitor_") {
		return s.inject(ctx, "--op-inject="+spec, change)
	}
	s.status.failures, s.status.changes = append(s.status.failures, "--op-fail="+spec), append(s.status.changes, change)
	return nil
}

// operationKey returns RESOURCE_OPERATION_MILLISECONDS for probe, monitor[:SECONDS] or another operation.
func operationKey(root *cib.Elem, rsc, operation string) (string, error) {
	name, interval, _ := strings.Cut(operation, ":")
	if name == "probe" {
		name, interval = "monitor", "0"
	}
	for op := range intent.Resource(root, rsc).Elem.Child("operations").Named("op") {
		if d, _ := cib.ParseDuration(op.Get("interval")); name == "monitor" && interval == "" && op.Get("name") == name && d > 0 {
			interval = op.Get("interval")
		}
	}
	if name == "monitor" && interval == "" {
		return "", face.Failf(face.Usage, "op: %s has no recurring monitor\n  remedy: specify monitor:SECONDS, or probe", rsc)
	}
	d, err := cib.ParseDuration(cmp.Or(interval, "0"))
	return fmt.Sprintf("%s_%s_%d", rsc, name, d.Milliseconds()), err
}
