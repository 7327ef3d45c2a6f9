package sim

import (
	"fmt"
	"log/slog"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/internal/adapter/remote"
	"mainstay/internal/adapter/runner"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/host"
	"mainstay/internal/node"
	"mainstay/lrm"
)

// outpost is a node that is no member, with the shipped executor in the place of a daemon. A
// remote node is a machine of its own. A guest is inside of one: it has power as long as the
// resource runs that it is, and is reached as that machine is.
type outpost struct {
	*Machine
	maker   string      // the resource that a guest is, "" for a remote node
	silent  bool        // nothing gets in or out
	holder  *connection // the last that it accepted
	records []byte
	guarded bool    // its executor feeds a watchdog
	fenced  Fencing // the last since a member connected to it
}

// guestBoot is how long a guest takes until its executor runs.
const guestBoot = 300 * time.Millisecond

// addOutpost adds one that is off.
func (w *World) addOutpost(name, maker string, bootTime time.Duration) *outpost {
	o := &outpost{maker: maker}
	o.Machine = &Machine{Name: name, Addrs: make([]string, len(w.Machines[0].Addrs)), world: w, disk: newDisk(), clock: newClock(),
		bootTime: bootTime, boot: o.serve, post: o}
	w.outposts = append(w.outposts, o)
	w.outpostNamed[name] = o
	return o
}

// serve makes the executor.
func (o *outpost) serve(m *Machine, sameBoot bool) (Daemon, error) {
	daemon := m.daemonProgram()
	files := &secret.Retrying{Disk: secretFiles{daemon}, AfterFunc: daemon.AfterFunc}
	s := remote.NewServer(remote.ServerConfig{Host: m, Parallel: 4, TakeKeys: o.storeKeys,
		Runner: runner.Config{Exists: m.Exists, Secrets: files}, Secrets: files,
		Watchdog: o.guarded, Records: o, Restarted: sameBoot, Boot: fmt.Sprint(m.boots), Log: slog.New(&storyHandler{m.world, m.Name, m.world.log})})
	return executor{s, o}, s.Begin()
}

// Load implements remote.Records.
func (o *outpost) Load() ([]byte, error) { return o.records, nil }

// Store implements remote.Records.
func (o *outpost) Store(text []byte) error {
	o.records = text
	o.holder.stir()
	return nil
}

// executor is the process on an outpost.
type executor struct {
	*remote.Server
	at *outpost
}

// Feed implements Daemon. The member that holds the connection answers the cluster's tools.
func (x executor) Feed(c host.Completion) {
	switch c := c.(type) {
	case []secret.Secret:
		x.StoreSecrets(c)
	case [][]byte:
		x.StoreKeys(c)
	case node.Stop:
		x.Server.Feed(remote.Leave{})
	case node.Call:
		if h := x.at.holder; h != nil && h.carries() {
			h.from.Inject(c)
		}
	default:
		x.Server.Feed(c)
	}
}

// guestOf is the guest that a service is, nil if it is none.
func (w *World) guestOf(service string) *outpost {
	name := w.Agents.services.guests[service]
	if have := w.outpostNamed[name]; have != nil || name == "" {
		return have
	}
	return w.addOutpost(name, service, guestBoot)
}

// follow switches a guest on or off with the resource that it is.
func (o *outpost) follow(runs bool) {
	if runs {
		o.PowerOn()
	} else {
		o.PowerOff("the machine that it is has ended")
	}
}

// All are the machines of members and of outposts.
func (w *World) All() []*Machine {
	out := slices.Clone(w.Machines)
	for _, o := range w.outposts {
		out = append(out, o.Machine)
	}
	return out
}

// Physical are the machines that have a power switch: members and remote nodes.
func (w *World) Physical() []*Machine { return slices.DeleteFunc(w.All(), (*Machine).isGuest) }

func (m *Machine) isGuest() bool { return m.post != nil && m.post.maker != "" }

// named is the machine of a member or an outpost, nil if there is none of that name.
func (w *World) named(name string) *Machine {
	if o := w.outpostNamed[name]; o != nil {
		return o.Machine
	}
	if i := slices.IndexFunc(w.Machines, func(m *Machine) bool { return m.Name == name }); i >= 0 {
		return w.Machines[i]
	}
	return nil
}

// outer is the machine that a guest is in, maybe by way of another guest; another machine
// is itself.
func (w *World) outer(m *Machine) *Machine {
	if m.isGuest() {
		if owners := w.Agents.Owners(m.post.maker); len(owners) > 0 {
			return w.outer(w.named(owners[0]))
		}
	}
	return m
}

// Governor is the member whose orders a machine carries out.
func (m *Machine) Governor() *Machine {
	if m.post != nil && m.post.holder != nil {
		return m.post.holder.from
	}
	return m
}

// silence cuts a guest off from the machine that it is in, or ends that.
func (w *World) silence(rsc string, on bool) {
	for _, o := range w.outposts {
		if o.maker == rsc {
			w.struck.when(on && o.powered, Silent)
			o.silent = on
		}
	}
}

// readGuests finds the resources that are nodes.
func (s *services) readGuests(resources *cib.Elem) {
	resources.Walk(func(e *cib.Elem) bool {
		if node := meta(e, "remote-node", ""); node != "" {
			s.guests[e.ID()] = node
			s.open++
		}
		if isConnection(e) {
			s.open++
		}
		if e.Name() == "bundle" && e.Child("primitive") != nil {
			for i := range replicas(e) {
				s.guests[fmt.Sprintf("%s-podman-%d", e.ID(), i)] = fmt.Sprintf("%s-%d", e.ID(), i)
			}
		}
		return true
	})
}

// replicas is how many containers a bundle has.
func replicas(bundle *cib.Elem) int { return number(bundle.Child("podman").Get("replicas"), 1) }

// isConnection tells whether a resource is the connection to a remote node.
func isConnection(e *cib.Elem) bool {
	return e.Get("provider") == "pacemaker" && e.Get("type") == "remote"
}

// Activity is what the executor of a member or an outpost does, and what recurs there.
func (c *Cluster) Activity(name string) []lrm.Activity {
	if x, ok := c.Machine(name).daemon.(interface{ Activities() []lrm.Activity }); ok {
		return x.Activities()
	}
	return nil
}
