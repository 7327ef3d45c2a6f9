package sim

import (
	"fmt"
	"time"

	"mainstay/cib"
)

// adding appends XML to a section of the configuration.
func adding(root *cib.Elem, section, xml string) *cib.Elem {
	conf := root.Child("configuration")
	return root.Put(conf.Put(conf.Child(section).Append(parse("<more>" + xml + "</more>").Kids()...)))
}

// guests adds a virtual machine that takes any service, one service that prefers it, a bundle,
// and their faults.
func (d *drawer) guests(s *Scenario, end time.Duration) {
	o := &s.Options
	o.CIB = adding(o.CIB, "resources", primitive("vm", pick(d, 0, 5), pairs("meta_attributes", "vm-m", "remote-node", "guest"))+primitive("inner", 5, "")+
		`<bundle id="box"><podman image="x" replicas="`+pick(d, "1", "2")+`"/><network control-port="3121"/>`+primitive("boxed", 5, "")+`</bundle>`)
	o.CIB = adding(o.CIB, "constraints", `<rsc_location id="inner-there" rsc="inner" node="guest" score="INFINITY"/>`)
	if d.profile.Calm {
		return
	}
	for range d.between(1, 3) {
		s.Steps = append(s.Steps, Step{At: d.time(0, end), For: d.time(time.Second, 30*time.Second),
			Fault: Fault{Kind: pick(d, Crash, Silent), Resource: pick(d, "vm", "box-podman-0")}})
	}
}

// remoteNode writes the connection to a remote node; kv are its parameters.
func remoteNode(name string, kv ...string) string {
	return fmt.Sprintf(`<primitive id="%[1]s" class="ocf" provider="pacemaker" type="remote">%[2]s<operations>`+
		`<op id="%[1]s-start" name="start" interval="0" timeout="15s"/><op id="%[1]s-monitor" name="monitor" interval="30s" timeout="10s"/></operations></primitive>`,
		name, pairs("instance_attributes", name+"-p", kv...))
}

// remotes adds remote nodes that take any service, a fence device for each, and their faults.
func (d *drawer) remotes(s *Scenario, end time.Duration) {
	o := &s.Options
	for i := range d.between(1, 2) {
		name := fmt.Sprint("far", i+1)
		o.Remotes = append(o.Remotes, name)
		o.CIB = adding(o.CIB, "resources", remoteNode(name, pick(d, nil, []string{"reconnect_interval", "20s"})...)+device("fence-"+name, name))
	}
	for range d.between(1, 4) {
		f := Fault{Kind: pick(d, Leave, Shutdown), Node: pick(d, o.Remotes...)}
		if !d.profile.Calm {
			f.Kind = pick(d, f.Kind, PowerLoss, Dead, DaemonKill, Freeze, LinkCut, LinkCut)
		}
		if f.Kind == LinkCut {
			f.Link, f.Peer = AllLinks, pick(d, "", pick(d, d.nodes...))
		}
		s.Steps = append(s.Steps, Step{At: d.time(0, end), For: d.time(100*time.Millisecond, pick(d, 6*time.Second, 30*time.Second)), Fault: f})
	}
}
