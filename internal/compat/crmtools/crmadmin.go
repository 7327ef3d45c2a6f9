package crmtools

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/status"
)

// crmadmin is crmadmin: who coordinates, who is there, how they are.
func crmadmin(ctx context.Context, env *face.Env, args []string) face.Code {
	var node, kinds, command string
	var quiet, bash bool
	f := newFlags(env, "query the cluster controller")
	r := f.withOutput(args)
	f.command([4]string{"status", "S", "=", "show the state of the controller on a node"}, func(v string) { command, node = "status", v })
	f.command([4]string{"pacemakerd", "P", "", "show the state of the local daemon"}, func(string) { command = "pacemakerd" })
	f.command([4]string{"dc_lookup", "D", "", "show the name of the DC"}, func(string) { command = "dc" })
	f.command([4]string{"nodes", "N", "?", "list nodes of this type: all, cluster, guest or remote"}, func(v string) { command, kinds = "nodes", v })
	f.StringP("timeout", "t", "30s", "time to wait for a response")
	f.BoolVarP(&bash, "bash-export", "B", false, "print nodes as shell export commands")
	f.StringP("ipc-name", "i", "", "")
	f.BoolVarP(&quiet, "quiet", "q", false, "print only the requested value")
	f.hide("ipc-name")
	if code, done := f.parse(joinOptional(args, "-N", "--nodes")); done {
		return code
	}
	text, _ := f.GetString("timeout")
	limit, ok := f.parseLooseDuration(text)
	if !ok {
		return f.usage("Error parsing option %s", face.AsTyped(f.Lookup("timeout"), args))
	}
	if command == "" {
		env.Errorf("error: Must specify a command option\n%s", f.helpText())
		return face.Usage
	}
	a := &administration{reply: r, quiet: quiet, bash: bash, timeout: cmp.Or(limit, defaultReplyTimeout)}
	var err error
	switch command {
	case "status":
		err = a.controller(ctx, node)
	case "pacemakerd":
		err = a.daemon(ctx)
	case "dc":
		err = a.coordinator(ctx)
	case "nodes":
		err = a.nodes(ctx, kinds)
	}
	if errors.Is(err, client.ErrNoDaemon) {
		whom := "controller"
		if command == "pacemakerd" {
			whom = "launcher"
		}
		r.note("error: Could not connect to %s: Connection refused", whom)
		r.note("error: Command failed: Connection refused")
		return r.end(face.Silent(face.Disconnected))
	}
	return r.end(err)
}

func startsWithDigit(text string) bool { return text != "" && text[0] >= '0' && text[0] <= '9' }

// administration is one run of crmadmin.
type administration struct {
	*reply
	quiet, bash bool
	timeout     time.Duration
}

// defaultReplyTimeout also replaces a timeout of 0, as in Pacemaker.
const defaultReplyTimeout = 30 * time.Second

// explainNoReply reports a failed round trip as Pacemaker does. A node that is not a member cannot
// reply, so the timeout is not waited for.
func (a *administration) explainNoReply(ctx context.Context, from string, err error) error {
	if !isNoMember(err) && !errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return err
	}
	failure := a.reportTimeout(from)
	if isNoMember(err) {
		a.warnf("mainstay: did not wait for the timeout: %v\n", err)
	}
	return failure
}

func (a *administration) reportTimeout(from string) error {
	a.warnf("error: No reply received from %s before timeout (%dms)\nerror: Command failed: Connection timed out\n", from, a.timeout.Milliseconds())
	return face.Silent(face.Timeout)
}

func isNoMember(err error) bool {
	var p *ops.Problem
	return errors.As(err, &p) && p.Kind == ops.NotFound
}

// controller reports the state of a node's controller. DRBD's fence-peer handler resumes writes
// without waiting for fencing if the result is "ok", so the node itself must have replied.
func (a *administration) controller(ctx context.Context, node string) error {
	within, cancel := context.WithTimeout(ctx, a.timeout)
	defer cancel()
	if node == "" { // the request would be for this node
		return a.reportTimeout("controller")
	}
	pong, err := a.env.Client().Ping(within, node)
	if err != nil {
		return a.explainNoReply(within, "controller", err)
	}
	s, err := a.env.Client().Node(within)
	if err != nil {
		return a.explainNoReply(within, "controller", err)
	}
	state := "S_NOT_DC"
	if node == s.Coordinator {
		state = "S_IDLE"
		root, err := a.env.Client().CIB(ctx)
		if err != nil {
			return err
		}
		if pong.Busy || s.Transition.Busy || !idle(root, a.env.Now()) {
			state = "S_TRANSITION_ENGINE"
		}
	}
	a.add(element("crmd", "node_name", node, "state", state, "result", "ok"))
	if a.quiet {
		a.printf("%s\n", state)
		return nil
	}
	a.printf("Controller on %s in state %s: ok\n", node, state)
	return nil
}

// daemon tells how the local daemon is.
func (a *administration) daemon(ctx context.Context) error {
	s, err := a.env.Client().Node(ctx)
	if err != nil {
		return err
	}
	when := s.Taken.UTC().Format("2006-01-02 15:04:05Z")
	a.add(element("pacemakerd", "sys_from", "pacemakerd", "state", "running", "last_updated", when))
	if a.quiet {
		a.printf("running\n")
		return nil
	}
	a.printf("Status of pacemakerd: 'Pacemaker is running' (last updated %s)\n", when)
	return nil
}

// pingDC returns this node's state once its DC has replied, or if it has none.
func (a *administration) pingDC(ctx context.Context) (*ops.State, error) {
	for {
		s, err := a.env.Client().Node(ctx)
		if err != nil || s.Coordinator == "" {
			return s, err
		}
		if _, err = a.env.Client().Ping(ctx, s.Coordinator); !isNoMember(err) {
			return s, err
		}
		select { // the DC has left, and the next one is known in a moment
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// coordinator names the DC. As in Pacemaker, the answer implies that the DC is alive.
func (a *administration) coordinator(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, a.timeout)
	defer cancel()
	s, err := a.pingDC(ctx)
	if err != nil {
		return a.explainNoReply(ctx, "DC", err)
	}
	a.add(element("dc", "node_name", s.Coordinator))
	switch {
	case a.quiet:
		a.printf("%s\n", s.Coordinator)
	case s.Coordinator == "":
		a.printf("Designated Controller is: not yet elected\n")
	default:
		a.printf("Designated Controller is: %s\n", s.Coordinator)
	}
	return nil
}

// nodes lists nodes of some kinds.
func (a *administration) nodes(ctx context.Context, kinds string) error {
	root, err := a.env.CIB(ctx)
	if err != nil {
		return err
	}
	words := strings.Fields(strings.ReplaceAll(kinds, ",", " "))
	all := kinds == "" || slices.Contains(words, "all")
	var list []*cib.Elem
	order := []status.NodeKind{status.Member, status.Guest, status.Remote}
	nodes := sched.Unpack(sched.Input{CIB: root, Now: a.env.Now()}).Nodes
	slices.SortStableFunc(nodes, func(x, y status.Node) int { return slices.Index(order, x.Kind) - slices.Index(order, y.Kind) })
	for _, n := range nodes {
		if n.Kind == status.Guest && intent.Resource(root, n.Container) == nil { // of a bundle: not configured as a node
			continue
		}
		kind := map[status.NodeKind]string{status.Member: "cluster", status.Remote: "remote", status.Guest: "guest"}[n.Kind]
		if !all && !slices.Contains(words, kind) {
			continue
		}
		list = append(list, element("node", "type", kind, "name", n.Name, "id", n.ID))
		switch {
		case a.quiet:
			a.printf("%s\n", n.Name)
		case a.bash:
			a.printf("export %s=%s\n", n.Name, n.ID)
		default:
			a.printf("%s node: %s (%s)\n", kind, n.Name, n.ID)
		}
	}
	if len(list) == 0 && !a.quiet {
		a.printf("No nodes configured\n")
	}
	a.add(cib.New("nodes").WithKids(list))
	return nil
}
