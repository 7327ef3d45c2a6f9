package unpack

import (
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/sched/model"
	"mainstay/sched/value"
	"mainstay/status"
)

// readBundle reads a <bundle>; nil if nothing can run with it.
func (p *Unpacker) readBundle(e *cib.Elem) *bundleConf {
	names := resolve.ReadBundle(e)
	b := &bundleConf{names: names, id: names.ID, engine: names.Runtime, promoted: names.Promoted, ipStart: names.FirstAddress}
	if b.engine == nil {
		p.Warn(b.id, "the bundle does not specify a supported container runtime", "add <podman> or <docker>")
		return nil
	}
	b.replicas = p.atMost(b.id, "replicas", names.Replicas, resolve.MaxReplicas)
	b.perHost = max(1, value.Count(b.engine.Get("replicas-per-host"), 1))
	b.network, b.options, b.command = b.engine.Get("network"), b.engine.Get("options"), b.engine.Get("run-command")
	readBundleNetwork(b, e.Child("network"))
	for m := range e.Child("storage").Named("storage-mapping") {
		x := mount{source: m.Get("source-dir"), target: m.Get("target-dir"), options: m.Get("options")}
		if x.source == "" {
			x.source, x.perReplica = m.Get("source-dir-root"), true
		}
		if x.source != "" && x.target != "" {
			b.mounts = append(b.mounts, x)
		}
	}
	if b.primitive = e.Child("primitive"); b.primitive == nil {
		return b
	}
	if b.ipStart == "" && b.controlPort == "" {
		p.Reject(b.id, "the cluster cannot reach the resource inside the containers", "set ip-range-start or control-port in <network>")
		return nil
	}
	if b.ipStart == "" && b.perHost > 1 {
		p.Warn(b.id, "multiple replicas on one host need separate IP addresses", "set ip-range-start or replicas-per-host=1")
		b.perHost = 1
	}
	control := orDefault(b.controlPort, remotePort)
	b.mounts = append(b.mounts, mount{source: authKeyFile, target: authKeyFile}, mount{source: bundleLogs, target: "/var/log", perReplica: true})
	b.ports = append(b.ports, port{control, control})
	return b
}

// readBundleNetwork reads <network>.
func readBundleNetwork(b *bundleConf, e *cib.Elem) {
	b.controlPort = e.Get("control-port")
	b.addHosts = value.Flag(e.Get("add-host"), true)
	for m := range e.Named("port-mapping") {
		x := port{m.Get("port"), m.Get("internal-port")}
		if x.source == "" {
			x.source = m.Get("range")
			x.target = x.source
		}
		if x.target == "" {
			x.target = x.source
		}
		if x.source != "" {
			b.ports = append(b.ports, x)
		}
	}
}

// bundleConf is a bundle's configuration, read before anything is made of it.
type bundleConf struct {
	names                       resolve.Bundle
	id                          string
	engine                      *cib.Elem // <docker> or <podman>
	primitive                   *cib.Elem
	replicas, perHost, promoted int
	ipStart                     string
	controlPort, network        string
	options, command            string
	addHosts                    bool
	mounts                      []mount
	ports                       []port
}

type mount struct {
	source, target, options string
	perReplica              bool // source-dir-root: each replica has a directory below it
}

type port struct{ source, target string }

// Where an installed Pacemaker keeps what a containerised executor needs.
const (
	remotePort    = "3121"
	remoteProgram = "/usr/sbin/pacemaker-remoted"
	authKeyFile   = "/etc/pacemaker/authkey"
	bundleLogs    = "/var/log/pacemaker/bundles"
)

func orDefault(s, def string) string {
	if s == "" {
		return def
	}
	return s
}

// implyBundleNodes makes the guest nodes of a bundle's replicas.
func (p *Unpacker) implyBundleNodes(e *cib.Elem) {
	b := p.readBundle(e)
	if b == nil || b.primitive == nil {
		return
	}
	for i := range b.replicas {
		name := b.names.NodeName(i)
		n := p.NodeByID[name]
		if n == nil {
			n = p.AddNode(name, name, status.Guest)
		}
		n.Kind, n.Bundled = status.Guest, true
		n.Attrs["#kind"] = "container"
		p.HaveRemote = true
	}
}

// makeBundle makes the resources of a bundle.
func (p *Unpacker) makeBundle(r *model.Resource) {
	r.Bundle = &model.BundleData{PerHost: 1}
	b := p.readBundle(r.Elem)
	if b == nil {
		return
	}
	r.Unique = b.perHost > 1
	r.Bundle.PerHost, r.Bundle.Image, r.Bundle.Launcher = b.perHost, b.engine.Get("image"), b.engine.Name()
	if b.primitive != nil {
		r.Bundle.Child = p.MakeRsc(b.cloneElem(), r, "")
		if r.Bundle.Child == nil {
			return
		}
		adoptNotify(r.Bundle.Child)
	}
	hosts := ""
	for i, addr := range b.names.Addresses() {
		r.Bundle.Replicas = append(r.Bundle.Replicas, &model.Replica{Number: i, Addr: addr})
		if addr != "" && b.addHosts {
			hosts += " --add-host=" + b.names.NodeName(i) + ":" + addr
		}
	}
	for i, rep := range r.Bundle.Replicas {
		if c := r.Bundle.Child; c != nil && i < len(c.Kids) {
			rep.Child = c.Kids[i]
			rep.Child.Exclusive = true
		}
		p.makeReplica(r, b, rep, hosts)
	}
	if r.Bundle.Child != nil {
		r.Kids = append(r.Kids, r.Bundle.Child)
	}
}

// adoptNotify enables notifications for a bundle's clone if its primitive asks for them. The clone
// is implied, so the primitive is where users set notify.
func adoptNotify(clone *model.Resource) {
	if len(clone.Kids) > 0 && option.Notify.Get(clone.Kids[0].Meta) {
		clone.Each(func(r *model.Resource) { r.Notify = true })
	}
}

// makeReplica makes the container, the address and the connection of a replica.
func (p *Unpacker) makeReplica(r *model.Resource, b *bundleConf, rep *model.Replica, hosts string) {
	rep.Container = p.MakeRsc(b.containerElem(rep, hosts), r, "")
	rep.Container.ReplicaContainer = true
	r.Kids = append(r.Kids, rep.Container)
	if rep.Addr != "" {
		rep.IP = p.MakeRsc(b.addressElem(rep), r, "")
		r.Kids = append(r.Kids, rep.IP)
	}
	if rep.Child == nil {
		return
	}
	// The primitive inside takes its room from the container's host, and a guest node has
	// none of its own to give: the container is what needs it.
	rep.Container.Util, rep.Child.Util = rep.Child.Util, nil
	if rep.Addr != "" {
		rep.Child.Meta["external-ip"] = rep.Addr
	}
	rep.Node = p.NodeByID[b.names.NodeName(rep.Number)]
	rep.Node.BundleAt = len(p.All)
	name := b.names.ConnectionID(rep.Number, func(id string) bool { return p.ByRsc[id] != nil })
	rep.Remote = p.MakeRsc(b.connectionElem(rep, name), r, "")
	rep.Remote.Nesting = true
	rep.Remote.Container = rep.Container
	rep.Container.Fillers = append(rep.Container.Fillers, rep.Remote)
	rep.Remote.RemoteNode, rep.Node.RemoteRsc = rep.Node, rep.Remote
	rep.Remote.BundleAddr = rep.Addr == ""
	r.Kids = append(r.Kids, rep.Remote)
}
