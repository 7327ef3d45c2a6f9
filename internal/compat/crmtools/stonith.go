package crmtools

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/fence"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/ops"
	"mainstay/view"
)

// fencingOptions are stonith_admin's.
type fencingOptions struct {
	*reply
	f                    *flags
	command, arg         string
	agent                string
	options, environment []string
	devices              []string
	timeout, tolerance   string
	index, delay         int
	cleanup, broadcast   bool
	quiet, nodeID        bool
}

// fencingCommands are the options that choose what stonith_admin does.
var fencingCommands = [][4]string{
	{"register", "R", "=", "register a fence device (-a, -o) outside the CIB, until the cluster stops"},
	{"deregister", "D", "=", "deregister a fence device"},
	{"register-level", "r", "=", "register a fencing level (-i, -v) for NODE, @PATTERN or ATTRIBUTE=VALUE"},
	{"deregister-level", "d", "=", "deregister a fencing level (-i)"},
	{"list", "l", "=", "list the devices that can fence a node"},
	{"list-registered", "L", "", "list all registered fence devices"},
	{"list-installed", "I", "", "list the installed fence agents"},
	{"list-targets", "s", "=", "list the targets of a device"},
	{"metadata", "M", "", "print the metadata of an agent (-a)"},
	{"query", "Q", "=", "check the status of a fence device"},
	{"history", "H", "=", "show the fencing history of a node (* for all nodes)"},
	{"last", "h", "=", "show when a node was last fenced"},
	{"validate", "K", "", "validate the parameters of a fence agent (-a, -o)"},
	{"fence", "F", "=", "fence a node by turning it off"},
	{"unfence", "U", "=", "unfence a node"},
	{"reboot", "B", "=", "fence a node by rebooting it"},
	{"confirm", "C", "=", "confirm to the cluster that a node is powered off"},
}

// rankFencingCommand orders the commands as Pacemaker does, which carries out the highest of several.
func rankFencingCommand(name string) int {
	return slices.Index(strings.Fields("validate list-installed list-registered register query deregister "+
		"list-targets list metadata reboot fence unfence confirm last history register-level deregister-level"), name)
}

// stonithAdmin is stonith_admin: fence devices, fencing and its history.
func stonithAdmin(ctx context.Context, env *face.Env, args []string) face.Code {
	o := &fencingOptions{}
	f := newFlagsFor(env, "fence nodes and inspect fence devices", "?")
	o.f, o.reply = f, f.withOutput(args)
	o.withHTML(f)
	for _, c := range fencingCommands {
		f.command(c, func(v string) {
			if rankFencingCommand(c[0]) >= rankFencingCommand(o.command) {
				o.command, o.arg = c[0], v
			}
		})
	}
	f.BoolVarP(&o.cleanup, "cleanup", "c", false, "clear the fencing history (with -H)")
	f.BoolVarP(&o.broadcast, "broadcast", "b", false, "use the history of all nodes (it is identical on every node)")
	f.StringVarP(&o.agent, "agent", "a", "", "agent")
	f.StringArrayVarP(&o.options, "option", "o", nil, "device parameter as NAME=VALUE")
	f.StringArrayVarP(&o.environment, "env-option", "e", nil, "read a device parameter from this environment variable")
	f.StringP("tag", "T", "", "tag for log messages")
	f.StringArrayVarP(&o.devices, "device", "v", nil, "fence device to include in the level")
	f.IntVarP(&o.index, "index", "i", 0, "level")
	f.StringVarP(&o.timeout, "timeout", "t", "", "how long to wait (default 120 s)")
	f.IntVarP(&o.delay, "delay", "y", 0, "seconds to wait before fencing, in addition to device delays; -1 disables all delays")
	f.BoolVarP(&o.nodeID, "as-node-id", "n", false, "interpret the node as a node ID (with -h)")
	f.StringVar(&o.tolerance, "tolerance", "", "do nothing if the same action succeeded within this time")
	f.BoolVarP(&o.quiet, "quiet", "q", false, "print less output")
	if code, done := f.parse(args); done {
		return code
	}
	if _, err := cib.ParseDuration(strings.TrimPrefix(o.timeout, "-")); o.timeout != "" && err != nil {
		return f.usage("%s", face.NoInteger(o.timeout, f.Lookup("timeout"), args))
	}
	f.repairDuration(&o.tolerance)
	if o.command == "" {
		env.Errorf("%s", f.helpText())
		return face.Usage
	}
	err := o.run(ctx)
	if errors.Is(err, client.ErrNoDaemon) {
		o.note("Could not connect to fencer: Transport endpoint is not connected")
		err = face.Silent(face.Disconnected)
	}
	return o.end(err)
}

// run does what the command option asked for.
func (o *fencingOptions) run(ctx context.Context) error {
	switch o.command {
	case "register":
		return o.registerDevice(ctx)
	case "deregister":
		return o.registration(ctx, element("removed", "id", o.arg))
	case "register-level", "deregister-level":
		return o.registerLevel(ctx)
	case "list", "list-registered":
		return o.listDevices(ctx)
	case "list-installed":
		list := catalog(o.env).Agents("stonith", "")
		o.listing("installed fence devices", "fence device", list)
		return nil
	case "list-targets":
		return o.listTargets(ctx)
	case "metadata":
		return o.metadata(ctx)
	case "query":
		return o.query(ctx)
	case "history":
		return o.history(ctx)
	case "last":
		return o.last(ctx)
	case "validate":
		return o.validate(ctx)
	case "confirm":
		err := o.env.Client().Tell(ctx, ops.ConfirmOff{Node: o.arg})
		return o.failed("confirm", err)
	}
	return o.fence(ctx)
}

// listing prints names and how many there are.
func (o *fencingOptions) listing(title, thing string, list []string) {
	for _, s := range list {
		o.printf("%s\n", s)
	}
	o.printf("%d %s%s found\n", len(list), thing, plural(len(list)))
	class := thing[strings.LastIndexByte(thing, ' ')+1:] // device or target
	o.show(view.ListBlock(strings.ToUpper(title[:1])+title[1:], class, list)...)
	o.add(items(title, map[bool]string{true: "target", false: "device"}[thing == "fence target"], list))
}

// setup is the fencing configuration as it is now.
func (o *fencingOptions) setup(ctx context.Context) (fence.Setup, error) {
	root, err := o.env.Client().CIB(ctx)
	if err != nil {
		return fence.Setup{}, err
	}
	return fence.FromCIB(root).At(o.env.Now().Unix(), nil), nil
}

func (o *fencingOptions) listDevices(ctx context.Context) error {
	s, err := o.setup(ctx)
	if err != nil {
		return err
	}
	list := s.For(o.arg)
	if o.command == "list-registered" {
		list = slices.DeleteFunc(s.Devices, func(d fence.Device) bool { return d.Disabled })
	}
	var names []string
	for _, d := range list {
		names = append(names, d.ID)
	}
	o.listing("registered fence devices", "fence device", names)
	return nil
}

// listTargets asks a device what it can fence.
func (o *fencingOptions) listTargets(ctx context.Context) error {
	res, err := o.ask(ctx, "list")
	if err != nil {
		return err
	}
	var names []string
	for line := range strings.Lines(string(res.Output)) {
		name, _, _ := strings.Cut(strings.TrimSpace(line), ",")
		if name != "" && !strings.ContainsAny(name, " =<") {
			names = append(names, name)
		}
	}
	o.listing("fence targets", "fence target", names)
	return nil
}

// query checks a device.
func (o *fencingOptions) query(ctx context.Context) error {
	res, err := o.ask(ctx, "monitor")
	if err != nil {
		return err
	}
	if res.RC != agent.OK {
		return fail(face.Error)
	}
	return nil
}

// ask runs one operation of a device here.
func (o *fencingOptions) ask(ctx context.Context, op string) (agent.Result, error) {
	s, err := o.setup(ctx)
	if err != nil {
		return agent.Result{}, err
	}
	i := slices.IndexFunc(s.Devices, func(d fence.Device) bool { return d.ID == o.arg && !d.Disabled })
	if i < 0 {
		return agent.Result{}, face.Silent(face.NoSuch)
	}
	return catalog(o.env).Run(ctx, agent.Call{Name: s.Devices[i].Agent, Rsc: o.arg, Op: op,
		Timeout: o.patience(), Params: s.Devices[i].Params}), nil
}

// sortedParams writes parameters as a call has them.
func sortedParams(m map[string]string) []cib.Attr {
	var out []cib.Attr
	for _, k := range slices.Sorted(maps.Keys(m)) {
		out = append(out, cib.Attr{Name: k, Value: m[k]})
	}
	return out
}

// patience is --timeout.
func (o *fencingOptions) patience() time.Duration {
	if d, err := cib.ParseDuration(o.timeout); err == nil && d > 0 {
		return d
	}
	return 120 * time.Second
}

// metadata prints what an agent says of itself.
func (o *fencingOptions) metadata(ctx context.Context) error {
	if o.agent == "" {
		o.warnf("Please specify an agent to query using -a,--agent [value]\n%s", o.f.helpText())
		return face.Silent(face.Usage)
	}
	text, err := describe(ctx, catalog(o.env), agent.Name{Class: "stonith", Type: o.agent})
	if err != nil {
		o.note("Can't get fence agent meta-data: No such device")
		if n := (agent.Name{Class: "stonith", Type: o.agent}); errors.Is(err, fs.ErrNotExist) && n.IsWellKnown() {
			o.note("  remedy: %s", n.InstallHint())
		}
		return face.Silent(face.NoSuch)
	}
	o.printf("%s\n", strings.TrimSuffix(string(text), "\n"))
	o.show(view.TextBlock(string(text), "pre", "lang", "xml"))
	o.add(o.cdata("metadata", string(text)))
	return nil
}

// validate has an agent check parameters.
func (o *fencingOptions) validate(ctx context.Context) error {
	if o.agent == "" {
		o.warnf("Please specify an agent to query using -a,--agent [value]\n%s", o.f.helpText())
		return face.Silent(face.Usage)
	}
	params, err := o.parameters()
	if err != nil {
		return err
	}
	if params["port"] == "" { // any node: agents that fence a port of something refuse to validate without
		params["port"] = "node1"
	}
	n := agent.Name{Class: "stonith", Type: o.agent}
	e := element("validate", "agent", o.agent)
	if _, err := catalog(o.env).Metadata(ctx, n); err != nil {
		o.printf("Validation of %s failed\nAgent %s not found\n", o.agent, o.agent)
		o.add(e.With("valid", "false").Append(element("command", "code", "-2").Append(element("output", "source", "stderr").WithText("Agent " + o.agent + " not found"))))
		o.show(view.TextBlock("Validation of "+o.agent+" failed", "div"), view.TextBlock("Command Output", "h2"), view.TextBlock("Return code: -2", "div"),
			view.TextBlock("Stderr", "div"), view.TextBlock("Agent "+o.agent+" not found", "div", "class", "output"))
		return face.Silent(face.NoSuch)
	}
	res := catalog(o.env).Run(ctx, agent.Call{Name: n, Rsc: "test", Op: "validate-all", Timeout: o.patience(), Params: sortedParams(params)})
	if res.Status == agent.NotSupported {
		o.printf("Validation of %s failed\n", o.agent)
		o.warnf("%s\n", res.Reason)
		o.add(e.With("valid", "false").Append(element("command", "code", "-95"))) // EOPNOTSUPP
		return face.Silent(face.Unimplemented)
	}
	good := res.RC == agent.OK
	e = e.With("valid", yes(good))
	if len(res.Output) == 0 {
		o.add(e.Append(element("command", "code", itoa(int(res.RC)))))
	} else {
		o.add(e.Append(element("command", "code", itoa(int(res.RC))).Append(element("output", "source", "stderr").WithText(string(res.Output)))))
	}
	verdict := fmt.Sprintf("Validation of %s %s", o.agent, map[bool]string{true: "succeeded", false: "failed"}[good])
	o.printf("%s\n", verdict)
	o.show(view.TextBlock(verdict, "div"), view.TextBlock("Command Output", "h2"), view.TextBlock("Return code: "+itoa(int(res.RC)), "div"))
	if len(res.Output) > 0 {
		o.show(view.TextBlock("Stderr", "div"), view.TextBlock(string(res.Output), "div", "class", "output"))
	}
	if len(res.Output) > 0 {
		o.printf("%s\n", res.Output)
	}
	if !good {
		return face.Silent(face.Error)
	}
	return nil
}

// fence fences, unfences or reboots a node.
func (o *fencingOptions) fence(ctx context.Context) error {
	action := map[string]string{"fence": "off", "unfence": "on", "reboot": "reboot"}[o.command]
	if d, err := cib.ParseDuration(o.tolerance); err == nil && o.tolerance != "" {
		s, err := o.env.Client().Node(ctx)
		if err != nil {
			return err
		}
		for _, e := range s.Fencing {
			if e.Node == o.arg && e.Action == action && e.OK && o.env.Now().Sub(e.Ended) < d {
				return nil
			}
		}
	}
	began := o.env.Now()
	request := ops.Fence{Node: o.arg, Action: action, Timeout: ops.InMillis(o.patience()), Delay: ops.InMillis(time.Duration(o.delay) * time.Second)}
	e, err := o.env.Client().Fence(ctx, request)
	if p := (*ops.Problem)(nil); errors.As(err, &p) && p.Kind == ops.NotFound { // only now, because older daemons reject the field
		request.AnyHost = true
		e, err = o.env.Client().Fence(ctx, request)
	}
	if err == nil && !e.OK {
		err = refuse(face.Error, "%s", strings.TrimSpace(e.Output))
	}
	what := "fence" // also to reboot, in the peer's words
	if o.command == "unfence" {
		what = "unfence"
	}
	return o.failed(what, classifyFencingError(err, err != nil && o.isOverdue(ctx, began)))
}

// isOverdue reports whether Pacemaker, which pauses before it retries each device, would have
// exceeded --timeout by the time that all devices had failed.
func (o *fencingOptions) isOverdue(ctx context.Context, began time.Time) bool {
	took := o.env.Now().Sub(began)
	if s, err := o.setup(ctx); err == nil {
		took += time.Duration(len(s.For(o.arg))) * pacemakerRetryPause
	}
	return took >= o.patience()
}

// failed tells why something about a node did not work.
func (o *fencingOptions) failed(what string, err error) error {
	if err == nil || errors.Is(err, client.ErrNoDaemon) {
		return err
	}
	var p *ops.Problem
	why := message(err)
	if errors.As(err, &p) && p.Kind == ops.NotFound || strings.HasSuffix(why, "no fence device is configured for "+o.arg) {
		why = "No such device"
	}
	if o.xml() {
		return refuse(face.CodeOf(err), "Couldn't %s %s: %s", what, o.arg, why)
	}
	o.env.Errorf("%s: Couldn't %s %s: %s\n", o.env.Name, what, o.arg, why)
	return face.Silent(face.CodeOf(err))
}
