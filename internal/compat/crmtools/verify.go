package crmtools

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/text/bounded"
	"mainstay/sched"
	"mainstay/status"
)

// crmVerify is crm_verify: judge a configuration.
func crmVerify(ctx context.Context, env *face.Env, args []string) face.Code {
	var live, pipe bool
	var file, text, save string
	f := newFlags(env, "check a configuration for errors")
	r := f.withOutput(args)
	f.BoolVarP(&live, "live-check", "L", false, "check the configuration of the running cluster")
	f.StringVarP(&file, "xml-file", "x", "", "check the configuration in this file")
	f.BoolVarP(&pipe, "xml-pipe", "p", false, "check the configuration on standard input")
	f.StringVarP(&text, "xml-text", "X", "", "check the configuration in this XML string")
	f.StringVarP(&save, "save-xml", "S", "", "save the checked XML to this file")
	quiet := f.BoolP("quiet", "q", false, "print no messages, and only set the exit code")
	if code, done := f.parse(args); done {
		return code
	}
	if *quiet {
		muted := *env
		muted.Stderr = io.Discard
		r.env = &muted
	}
	v := verification{reply: r, loud: f.verbosity()}
	var root *cib.Elem
	var err error
	switch {
	case live:
		root, err = env.CIB(ctx)
		var none *face.NoCIB
		if errors.As(err, &none) {
			err = refuse(face.NoInput, "CIB query failed: Input file not available\n  %v", none)
		}
	case file != "":
		root, err = v.read(file, "file")
	case f.Changed("xml-text"):
		root, err = v.parse([]byte(text), "string: "+text)
	case pipe:
		root, err = v.read("-", "from STDIN.")
	default:
		err = refuse(face.Error, "No configuration source specified.  Use --help for usage information.")
	}
	if err != nil {
		return v.over(err)
	}
	if save != "" {
		if err := hostfs.Save(save, root.AppendXML(nil, true), 0o644); err != nil {
			return v.over(refuse(face.CantCreate, "Could not write %s: %v", save, err))
		}
	}
	return v.over(v.judge(root))
}

// notCIB is the exit code for a document that is something else: PROTOCOL, as crm_error calls it.
const notCIB face.Code = 76

// verification is one run of crm_verify.
type verification struct {
	*reply
	loud int // how often -V was given
}

// read parses a document from a file, or standard input.
func (v verification) read(name, what string) (*cib.Elem, error) {
	if name != "-" {
		what += ": " + name
	}
	text, err := v.env.Input(name)
	if size := (*bounded.SizeError)(nil); errors.As(err, &size) {
		v.warnf("%v\n", err)
	}
	if err != nil {
		return nil, refuse(face.Error, "Couldn't parse input %s", what)
	}
	return v.parse(text, what)
}

func (v verification) parse(text []byte, what string) (*cib.Elem, error) {
	root, err := cib.Parse(text)
	markup := strings.HasPrefix(strings.TrimSpace(string(text)), "<")
	if err != nil && len(text) > 0 {
		v.warnf("%v\n", err)
	}
	switch {
	case err != nil && !markup:
		return nil, refuse(face.Error, "Couldn't parse input %s", what)
	case err != nil:
		return nil, v.invalid()
	}
	if root.Name() != "cib" {
		return nil, refuse(notCIB, "This tool can only check complete configurations (i.e. those starting with <cib>).")
	}
	return root, nil
}

// judge validates the document, then has the scheduler look at it.
func (v verification) judge(root *cib.Elem) error {
	hasStatus := root.Child("status") != nil // crmsh sends none, and then all nodes seem lost
	if !hasStatus {
		root = root.Append(cib.New("status"))
	}
	invalid := false
	for _, p := range resolve.Validate(root) {
		switch p.Severity {
		case cib.Error:
			invalid = true
			v.say(0, "validate", "error", p.String())
		case cib.Warning:
			v.say(2, "validate", "warning", p.String())
		default:
			v.say(3, "validate", "info", p.String())
		}
	}
	var upgraded *cib.Elem
	if !invalid {
		var err error
		if upgraded, err = cib.Upgrade(root); err != nil {
			invalid = true
			v.say(0, "upgrade", "error", err.Error())
		}
	}
	if invalid {
		v.say(1, "validate", "error", "CIB did not pass schema validation")
		return v.invalid()
	}
	res := sched.Schedule(sched.Input{CIB: upgraded, Now: v.env.Now()})
	for _, w := range res.Warnings {
		text := w.Text
		if w.ID != "" {
			text = w.ID + ": " + text
		}
		if w.Fix != "" {
			text += "; " + w.Fix
		}
		if w.Invalid {
			invalid = true
			v.say(1, "schedule", "error", text)
		} else {
			v.say(2, "schedule", "warning", text)
		}
	}
	if lost, wrong := v.pointless(upgraded), v.senseless(upgraded, res.Status); invalid || lost || wrong {
		return v.invalid()
	}
	if unfenced(resolve.New(upgraded, v.env.Now())) {
		v.say(1, "fencing", "error", "Resource start-up disabled since no STONITH resources have been defined")
		v.say(1, "fencing", "error", "configure a fence device, or set stonith-enabled=false if the nodes share no data")
		return v.invalid()
	}
	if hasStatus && slices.ContainsFunc(res.Status.Nodes, func(n status.Node) bool { return n.Unclean }) {
		return v.doubt("Warnings found during check: config may not be valid")
	}
	if !res.Status.FencingEnabled {
		v.say(2, "fencing", "warning", "lost nodes will not be fenced (stonith-enabled is false)")
	}
	return nil
}

// senseless tells of settings that the scheduler has to ignore.
func (v verification) senseless(root *cib.Elem, c *status.Cluster) bool {
	config := resolve.New(root, v.env.Now())
	found := !c.FencingEnabled && option.NoQuorumPolicy.Get(config.Options()) == "fence"
	if found {
		v.say(1, "options", "error", "Resetting no-quorum-policy to 'stop' because fencing is disabled")
	}
	for _, top := range root.Path("configuration", "resources").Kids() {
		r := find(c.Resources, top.ID())
		top.Walk(func(e *cib.Elem) bool {
			if why := impossibleOnFail(e, c.FencingEnabled, r != nil && len(r.Places) > 0); why != "" {
				found = true
				v.say(1, "operation", "error", "Resetting 'on-fail' for "+e.ID()+" because '"+e.Get("on-fail")+"' is not allowed "+why)
			}
			return true
		})
		if r == nil || r.Promotable || r.Kind == status.Bundle { // nil: a template
			continue
		}
		top.Walk(func(e *cib.Elem) bool {
			role := option.Raw(option.TargetRole, config.OwnMeta(e))
			if slices.Contains([]string{option.Promoted, option.Unpromoted}, option.ParseRole(role)) {
				found = true
				v.say(1, "role", "error", "Ignoring 'target-role' for "+top.ID()+" because '"+role+"' only makes sense for promotable clones")
			}
			return true
		})
	}
	return found
}

// impossibleOnFail tells why an operation cannot have its on-fail, "" if it can. As with the
// peer, stops and demotions count only for a resource that is active.
func impossibleOnFail(op *cib.Elem, fencing, active bool) string {
	task := op.Get("name")
	switch onFail := op.Get("on-fail"); {
	case !active && (task == "stop" || task == "demote"):
	case onFail == "fence" && !fencing && (task == "start" || task == "monitor"):
		return "when fencing is disabled"
	case onFail == "standby" && task == "stop",
		onFail == "demote" && task != "promote" && (task != "monitor" || !slices.Contains([]string{"Promoted", "Master"}, op.Get("role"))):
		return "for this " + task
	}
	return ""
}

// pointless tells of constraints that name what is inside of a clone or bundle: they have no effect,
// because only the collection as a whole can be placed and ordered.
func (v verification) pointless(root *cib.Elem) bool {
	found := false
	for _, c := range root.Path("configuration", "constraints").Kids() {
		names := []string{c.Get("rsc"), c.Get("with-rsc"), c.Get("first"), c.Get("then")}
		for set := range c.Named("resource_set") {
			for ref := range set.Named("resource_ref") {
				names = append(names, ref.ID())
			}
		}
		for _, name := range names {
			if outer := enclosed(root, name); outer != "" {
				found = true
				v.say(1, "constraint", "error", "Ignoring constraint '"+c.ID()+"' because '"+name+"' is not a valid resource or tag: it is inside of "+outer)
			}
		}
	}
	return found
}

// enclosed is the clone or bundle that a resource is inside of, which alone constraints can be about;
// "" if there is none.
func enclosed(root *cib.Elem, name string) string {
	p := intent.Resource(root, name)
	if name == "" || p == nil || p.Elem.ID() != name {
		return ""
	}
	if outer := intent.Outermost(p).Elem; outer != p.Elem && outer.Name() != "group" {
		return outer.ID()
	}
	return ""
}

// unfenced tells whether fencing is wanted and there is nothing to fence with, so
// that no resource is started.
func unfenced(config *resolve.Config) bool {
	options := config.Options()
	watchdog := option.HaveWatchdog.Get(options) && option.FencingWatchdogTimeout.GetSigned(options) != 0
	return option.FencingEnabled.Get(options) && !watchdog && !config.HasFenceDevice()
}

// say tells something if it was asked for loudly enough.
func (v verification) say(level int, where, severity, text string) {
	if v.loud < level {
		return
	}
	if level == 0 && v.loud == 0 {
		v.env.Errorf("%s\n", text)
		return
	}
	v.env.Errorf("(%s) \t%s: %s\n", where, severity, strings.ReplaceAll(text, "\n", " "))
}

// invalid is the end of a check that found errors.
func (v verification) invalid() error {
	return v.doubt("Errors found during check: config not valid")
}

// doubt is the end of a check that found something.
func (v verification) doubt(text string) error {
	if v.loud == 0 {
		text += "\n-V may provide more details"
	}
	return refuse(face.BadConfig, "%s", text)
}

// over ends the tool: its errors are told without what the exit code means.
func (v verification) over(err error) face.Code {
	if err != nil { // the document tells the code, standard error the words
		v.env.Errorf("%s: %s\n", v.env.Name, message(err))
		code := face.CodeOf(err)
		v.end(face.Silent(code))
		return code
	}
	return v.end(err)
}
