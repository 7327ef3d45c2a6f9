package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

// A stateCase takes the node "far" through steps of the form "ACTION...: STATE". Each state must be
// reached, and must then last while failures expire. It consists of the node's status, the place where
// app really runs, and "fenced" once the node has been fenced or the guest restarted. Every combination
// of the alternatives that | separates in the setup and the actions is run.
type stateCase struct{ setup, steps string }

const (
	anyExpiry      = "reconnect-interval|failure-timeout|no-expiry "
	anyMaintenance = "maintenance-mode|unmanaged|node-maintenance|holder-maintenance "
)

func remoteStateCases() []stateCase {
	return []stateCase{
		// In maintenance
		{anyExpiry + anyMaintenance, "begin stop|kill power-off: offline nowhere; cleanup: offline nowhere; " +
			"end: offline member fenced; power-on cleanup: online far fenced"},
		{anyMaintenance + "reconnect-interval", "begin stop|kill|cut: offline far; return: online far; end: online far"},
		{anyMaintenance, "begin stop|kill: offline far; return end: online far"},
		{anyMaintenance, "begin stop|kill: offline far; end return: online far"},
		{anyMaintenance, "begin stop|kill: offline far; cleanup|refresh: offline far; return: online far"},
		{"maintenance-mode", "begin power-off: offline nowhere; power-on: online nowhere; end: online far"},
		{anyMaintenance + "empty", "begin stop: offline member; end: offline member; return: online member"},
		{anyMaintenance + "empty", "begin power-off: offline member; end: offline member fenced"},
		{anyMaintenance + "no-fencing", "begin stop|kill: offline far; return: online far; end: online far"},
		{"maintenance-mode", "begin stop|kill: offline far; restart-holder: offline far; return end: online far"},
		{"maintenance-mode", "begin stop power-off restart-holder end: offline member fenced"},
		{"maintenance-mode", "power-off begin: offline nowhere; end: offline member fenced"},
		{"maintenance-mode", "begin end wait cut: offline member fenced"},
		{"maintenance-mode old-dc", "begin stop power-off: offline nowhere; end: offline member fenced"},
		{"maintenance-mode old-dc",
			"begin kill: offline far; cleanup: offline far; return: online far; end: online far"},
		{"maintenance-mode old-dc", "begin stop: offline far; return: online far; end: online far"},
		{"maintenance-mode", "begin cut: offline far; delete: offline far; end: removed member fenced"},

		// While fencing fails
		{anyExpiry, "break-fencing cut: unclean far; cleanup|refresh|wait: unclean far; " +
			"repair-fencing|confirm: offline member fenced; return cleanup: online far fenced"},
		{anyExpiry, "break-fencing cut: unclean far; return cleanup: online far; repair-fencing: online far"},
		{"reconnect-interval empty", "break-fencing cut: unclean member; repair-fencing: offline member fenced"},
		{anyExpiry + "maintenance-mode", "break-fencing begin cut: offline far; end: unclean far; " +
			"repair-fencing: offline member fenced"},
		{anyExpiry, "break-fencing cut: unclean far; delete delete-entry|wait: unclean far; cleanup: unclean far; " +
			"repair-fencing|confirm: removed member fenced"},

		// Otherwise
		{"reconnect-interval|failure-timeout", "power-off: offline member fenced; " +
			"cleanup|refresh|restart-holder|wait: offline member fenced; power-on: online far fenced"},
		{anyExpiry, "stop: offline member; cleanup|refresh|restart-holder|wait: offline member; return: online far"},
		{anyExpiry, "cleanup|refresh|restart-holder: online far; delete: removed member"},
		{"no-fencing", "power-off: offline member; delete cleanup: removed member"},

		// Guests
		{"guest failure-timeout|no-expiry maintenance-mode|unmanaged fencing|no-fencing",
			"begin kill: offline far; cleanup|refresh: offline far; end: online far fenced"},
		{"guest maintenance-mode|unmanaged|holder-maintenance",
			"begin stop|kill: offline far; return: online far; end: online far"},
		{"guest maintenance-mode",
			"begin crash-vm: offline nowhere; cleanup|wait: offline nowhere; end: online far fenced"},
		{"guest", "break-fencing kill: online far fenced"},
	}
}

func TestRemoteStates(t *testing.T) {
	for _, c := range remoteStateCases() {
		scripts := expandAlternatives("pair|three " + c.setup + "; " + c.steps)
		if testing.Short() {
			scripts = scripts[:1]
		}
		for _, script := range scripts {
			t.Run(script, func(t *testing.T) {
				steps := strings.Split(script, "; ")
				r := newStateRig(t, strings.Fields(steps[0]))
				for _, step := range steps[1:] {
					actions, want, _ := strings.Cut(step, ": ")
					for _, action := range strings.Fields(actions) {
						r.perform(action)
					}
					r.expect(actions, want)
				}
			})
		}
	}
}

func expandAlternatives(script string) (scripts []string) {
	for _, word := range strings.FieldsFunc(script, func(r rune) bool { return strings.ContainsRune(" :;", r) }) {
		if strings.Contains(word, "|") {
			for choice := range strings.SplitSeq(word, "|") {
				scripts = append(scripts, expandAlternatives(strings.Replace(script, word, choice, 1))...)
			}
			return scripts
		}
	}
	return []string{script}
}

// stateRig is a cluster in which n1 is the DC, and n2 holds the connection to far.
type stateRig struct {
	farm
	setup     []string
	maker     string // the resource that defines far
	isCut     bool
	confirmed bool
}

func (r *stateRig) has(setting string) bool { return slices.Contains(r.setup, setting) }

func newStateRig(t *testing.T, setup []string) *stateRig {
	r := &stateRig{setup: setup, maker: "far"}
	o := Options{Nodes: 3, Remotes: []string{"far"}, Token: 3 * time.Second, Log: *logs}
	node, score, place := remoteNode("far"), 100, "far"
	if r.has("pair") {
		o.Nodes = 2
	}
	if r.has("reconnect-interval") {
		node = remoteNode("far", "reconnect_interval", "20s")
	}
	if r.has("guest") {
		node = primitive("vm", 10, pairs("meta_attributes", "vm-m", "remote-node", "far"))
		r.maker, o.Remotes = "vm", nil
	}
	if r.has("empty") {
		score, place = -100, "member"
	}
	o.CIB = adding(adding(many(o.Nodes, 0), "resources", node+primitive("app", 5, "")), "constraints", fmt.Sprintf(
		`<rsc_location id="a" rsc="app" node="far" score="%d"/><rsc_location id="c" rsc="app" node="n1" score="10"/>`+
			`<rsc_location id="b" rsc="%s" node="n2" score="100"/>`,
		score, r.maker))
	r.farm = farm{newTest(t, 1, o), t}
	if r.has("old-dc") {
		r.Machine("n1").features = 12
	}
	r.Boot()
	r.wait(15 * time.Second)
	if r.has("failure-timeout") {
		defaults := "<rsc_defaults>" + pairs("meta_attributes", "rd", "failure-timeout", "20s") + "</rsc_defaults>"
		r.submit(edit(cib.OpModify, "configuration", "<configuration>"+defaults+"</configuration>"))
	}
	if r.has("no-fencing") {
		r.submit(propertyEdit("stonith-enabled", "false"))
	}
	if got := r.describe(); got != "online "+place {
		t.Fatalf("at first: %s", got)
	}
	return r
}

func (r *stateRig) submit(edits ...cib.Edit) { r.request(ops.Edit{Edits: edits}) }

func (r *stateRig) request(body any) {
	r.Ask("n1", body, func(reply engine.Reply) {
		if reply.Err != nil {
			r.t.Errorf("%T: %v", body, reply.Err)
		}
	})
	r.wait(time.Second)
}

func (r *stateRig) setMaintenance(on bool) {
	r.laws.excused = true
	onNode := func(id string) cib.Edit {
		attributes := pairs("instance_attributes", "nodes-"+id, "maintenance", fmt.Sprint(on))
		return edit(cib.OpModify, "nodes", `<node id="`+id+`">`+attributes+`</node>`)
	}
	switch {
	case r.has("unmanaged"):
		meta := pairs("meta_attributes", r.maker+"-m", "is-managed", fmt.Sprint(!on))
		r.submit(edit(cib.OpModify, "resources", `<primitive id="`+r.maker+`">`+meta+`</primitive>`))
	case r.has("node-maintenance"):
		r.submit(onNode("far"))
	case r.has("holder-maintenance"):
		r.submit(onNode("2"))
	default:
		r.submit(propertyEdit("maintenance-mode", fmt.Sprint(on)))
	}
}

func (r *stateRig) perform(action string) {
	cut, dead := Fault{Kind: LinkCut, Node: "far", Link: AllLinks}, Fault{Kind: Dead, Node: "far"}
	switch action {
	case "wait":
		r.wait(time.Second)
	case "begin", "end":
		r.setMaintenance(action == "begin")
	case "stop":
		r.Inject(Fault{Kind: Leave, Node: "far"})
		r.wait(4 * time.Second)
	case "kill":
		r.Inject(Fault{Kind: DaemonKill, Node: "far"})
	case "cut":
		r.isCut = true
		r.Inject(cut)
	case "return":
		if r.isCut {
			r.Repair(cut)
		}
		r.Machine("far").StartDaemon()
	case "power-off":
		r.Inject(dead)
	case "power-on":
		r.Repair(dead)
	case "crash-vm":
		r.Inject(Fault{Kind: Crash, Resource: "vm"})
	case "break-fencing":
		r.Inject(Fault{Kind: DeviceFails})
	case "repair-fencing":
		r.Repair(Fault{Kind: DeviceFails})
	case "confirm":
		r.confirmed = true
		r.Inject(dead)
		r.request(ops.ConfirmOff{Node: "far"})
		r.Repair(dead)
	case "cleanup":
		r.request(ops.Cleanup{})
	case "refresh":
		r.request(ops.Refresh{Resource: r.maker})
	case "restart-holder":
		r.wish(Wish{Kind: Upgrade, Node: "n2"})
		r.wait(10 * time.Second)
	case "delete":
		r.submit(edit(cib.OpDelete, "constraints", `<rsc_location id="b"/>`),
			edit(cib.OpDelete, "resources", `<primitive id="far"/>`))
	case "delete-entry":
		r.submit(edit(cib.OpDelete, "nodes", `<node id="far"/>`))
	default:
		r.t.Fatalf("unknown action %q", action)
	}
}

func (r *stateRig) describe() string {
	state := "removed"
	for _, n := range r.Plan().Status.Nodes {
		switch {
		case n.Name != "far":
		case n.Online:
			state = "online"
		case n.Unclean:
			state = "unclean"
		default:
			state = "offline"
		}
	}
	owners := r.Agents.Owners("app")
	if len(owners) == 0 {
		state += " nowhere"
	}
	for _, owner := range owners {
		if owner != "far" {
			owner = "member"
		}
		state += " " + owner
	}
	fencings := len(slices.DeleteFunc(slices.Clone(r.Fencings(0)), func(x Fencing) bool { return !x.Done }))
	if r.has("guest") {
		fencings += r.Machine("far").boots - 1
	} else if r.confirmed {
		fencings++
	}
	return state + strings.Repeat(" fenced", fencings)
}

func (r *stateRig) expect(after, want string) {
	moves, placed := r.Agents.moves, slices.Equal(r.Agents.Owners("app"), []string{"far"})
	for end := r.Now + 2*time.Minute; r.Now < end && !r.stopped() && r.describe() != want; {
		r.wait(3 * time.Second)
	}
	for range 20 {
		if got := r.describe(); got != want || r.stopped() {
			r.t.Fatalf("after %q at %v: %s, want %s; broken: %v", after, r.Now, got, want, r.Broken())
		}
		r.wait(3 * time.Second)
	}
	if placed && strings.HasSuffix(want, " far") && r.Agents.moves != moves {
		r.t.Fatalf("after %q: a resource was restarted", after)
	}
}

// The member that lost the connection and the DC may both start it when maintenance ends.
func TestRemoteNodeReturnsAsMaintenanceEnds(t *testing.T) {
	for offset := -time.Millisecond; offset <= 2*time.Millisecond; offset += 250 * time.Microsecond {
		r := newStateRig(t, nil)
		r.perform("begin")
		r.perform("stop")
		r.submit(edit(cib.OpModify, "constraints", `<rsc_location id="b" node="n3"/>`))
		for r.describe() != "offline far" && r.Now < time.Minute {
			seen := r.State("n2").CIB
			r.RunWhile(func() bool { return r.State("n2").CIB == seen }, time.Minute)
		}
		r.perform("return")
		r.wait(2*time.Second - time.Millisecond + offset) // around the first poll
		moves := r.Agents.moves
		r.perform("end")
		if r.expect("end", "online far"); r.Agents.moves != moves {
			t.Errorf("offset %v: a resource was restarted", offset)
		}
	}
}
