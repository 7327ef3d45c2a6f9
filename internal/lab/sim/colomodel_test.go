package sim

import (
	"errors"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/colo"
	"mainstay/engine"
	"mainstay/internal/host"
	"mainstay/ops"
)

const oneSurvivor = "one survivor"

// protectedGuest is the resource "vm": the shipped decider on every host, with models of its
// keeper and of QEMU. Clients ask all the time, and answers are numbered.
type protectedGuest struct {
	*Cluster
	keepers map[string]*guestKeeper
	disks   map[string]int // host → the last answer that its disk knows of; absent: it has none
	told    int            // the last answer that clients got
	boots   int
	flaky   float64           // share of attempts to protect the guest that fail
	severed bool              // the network for replication is cut, and no other
	entered func(node string) // is called when a keeper is in a new phase
}

type guestKeeper struct {
	*protectedGuest
	m      *Machine
	boot   int
	pair   *colo.Pair
	qemu   *modelQEMU
	doing  int // counts Do; the end of an earlier one is not reported
	answer func(error)
	posts  []colo.Effect
	busy   bool // with the cluster
}

type modelQEMU struct {
	knows     int // the last answer in its memory
	heard     bool
	holds     bool // its answers wait for a secondary
	secondary *modelQEMU
	peer      *guestKeeper
}

func newProtectedGuest(c *Cluster) *protectedGuest {
	g := &protectedGuest{Cluster: c, keepers: map[string]*guestKeeper{}, disks: map[string]int{"n2": 0}, entered: func(string) {}}
	c.Agents.scripted = map[string]func(*Machine, *process, call){"vm": g.operate}
	return g
}

// keeper is that of a machine, nil if none runs there.
func (g *protectedGuest) keeper(name string) *guestKeeper {
	if k := g.keepers[name]; k != nil && k.m.powered && k.m.boots == k.boot {
		return k
	}
	return nil
}

// operate is the agent.
func (g *protectedGuest) operate(m *Machine, p *process, c call) {
	end := func(code agent.Code) { m.finish(p, host.Exited{Code: int(code)}) }
	m.after(p.cmd.Timeout, func() { m.finish(p, host.Exited{Code: -1, Signal: 9, TimedOut: true}) })
	m.after(g.took(usual(), c.op), func() {
		k := g.keeper(m.Name)
		forget := func() {
			delete(g.keepers, m.Name)
			g.say(m, colo.Say{}.Attributes("vm"), func(bool) { end(agent.OK) })
		}
		switch {
		case c.op == "start":
			if k == nil {
				g.start(m)
			}
			end(agent.OK)
		case c.op == "stop" && k == nil:
			forget()
		case k == nil:
			end(agent.NotRunning)
		case c.op == "monitor":
			code, _ := k.pair.Health().Code()
			end(code)
		default:
			k.answer = func(err error) {
				switch {
				case c.op == "stop":
					forget()
				case err != nil:
					g.tell("%s: %s: %v", m.Name, c.op, err)
					end(agent.GenericError)
				default:
					end(agent.OK)
				}
			}
			k.step(colo.Request(c.op))
		}
	})
}

func (g *protectedGuest) start(m *Machine) {
	k := &guestKeeper{protectedGuest: g, m: m, boot: m.boots}
	k.pair = colo.New(colo.Config{Node: m.Name, Offer: 1 + g.rng.Uint64N(1e12), Disk: m.Name == "n2" && g.boots == 0, Stall: 5 * time.Second})
	g.keepers[m.Name] = k
	k.tick()
}

// soon has the keeper do something, if it still runs then.
func (k *guestKeeper) soon(most time.Duration, do func()) {
	k.m.after(time.Duration(k.rng.Int64N(int64(most))), func() {
		if k.keeper(k.m.Name) == k {
			do()
		}
	})
}

func (k *guestKeeper) tick() {
	k.serve()
	k.step(colo.Tick{})
	k.exchange(true)
	k.soon(300*time.Millisecond, k.tick)
}

func (k *guestKeeper) step(e colo.Event) {
	was := k.pair.Health().Phase
	effects := k.pair.Step(k.m.Now(), e)
	if h := k.pair.Health(); h.Phase != was {
		k.tell("%s: the guest's keeper is %s %s", k.m.Name, h.Phase, h.Why)
		k.entered(k.m.Name)
	}
	for _, effect := range effects {
		switch effect := effect.(type) {
		case colo.Do:
			k.do(effect)
		case colo.Answer:
			k.answer(effect.Err)
		default:
			k.posts = append(k.posts, effect)
		}
	}
	k.exchange(false)
}

// ask puts a request to a machine's daemon, and gives up when that does not answer.
func (g *protectedGuest) ask(m *Machine, body any, then func(engine.Reply)) {
	over := false
	once := func(r engine.Reply) {
		m.after(0, func() {
			if !over {
				over = true
				then(r)
			}
		})
	}
	patience := 10 * time.Second
	if m.daemon == nil {
		patience = time.Millisecond
	} else {
		g.Ask(m.Name, body, once)
	}
	m.after(patience, func() { once(engine.Reply{Err: errors.New("no answer")}) })
}

func (g *protectedGuest) say(m *Machine, attributes []ops.SetAttribute, then func(bool)) {
	g.ask(m, attributes[0], func(r engine.Reply) {
		if r.Err != nil || len(attributes) == 1 {
			then(r.Err == nil)
		} else {
			g.say(m, attributes[1:], then)
		}
	})
}

// exchange posts what is to be posted, or else looks if it may; one thing at a time.
func (k *guestKeeper) exchange(mayLook bool) {
	if k.busy || len(k.posts) == 0 && !mayLook {
		return
	}
	k.busy = true
	look := func(event func(colo.View) colo.Event) {
		k.ask(k.m, ops.ReadCIB{Agreed: true}, func(r engine.Reply) {
			var v colo.View
			if r.Err == nil {
				v, _ = colo.Read(r.Body.(*cib.Elem), "vm") // only deciders write the record
			}
			k.soon(20*time.Millisecond, func() { k.busy = false; k.step(event(v)) })
		})
	}
	if len(k.posts) == 0 {
		look(func(v colo.View) colo.Event { return colo.Seen{View: v} })
		return
	}
	post := k.posts[0]
	k.posts = k.posts[1:]
	posted := func(ok bool) { look(func(v colo.View) colo.Event { return colo.Posted{OK: ok, View: v} }) }
	if say, ok := post.(colo.Say); ok {
		k.say(k.m, say.Attributes("vm"), posted)
		return
	}
	k.ask(k.m, ops.ReadCIB{Agreed: true}, func(r engine.Reply) {
		if r.Err == nil {
			if edit, ok := post.(colo.Write).Edit(r.Body.(*cib.Elem), "vm"); ok {
				k.ask(k.m, edit, func(r engine.Reply) { posted(r.Err == nil) })
				return
			}
		}
		posted(false)
	})
}

// do is QEMU. Clients notice an operation before its end is reported.
func (k *guestKeeper) do(d colo.Do) {
	k.doing++
	doing := k.doing
	k.soon(200*time.Millisecond, func() {
		if k.doing != doing {
			return
		}
		done := k.carryOut(d)
		k.serve()
		k.soon(200*time.Millisecond, func() {
			if k.doing == doing {
				k.step(done)
			}
		})
	})
}

func (k *guestKeeper) carryOut(d colo.Do) colo.Done {
	name := k.m.Name
	switch {
	case d.Op == colo.Kill || d.Op == colo.Shutdown:
		k.qemu = nil
	case d.Op == colo.Boot:
		disk, ok := k.disks[name]
		if !ok {
			disk = -1
		}
		k.boots++
		k.qemu = &modelQEMU{knows: disk, heard: true}
	case d.Op == colo.Listen:
		delete(k.disks, name)
		k.qemu = &modelQEMU{knows: -1}
		return colo.Done{Address: name}
	case k.qemu == nil:
		return colo.Done{Err: errors.New("QEMU has ended")}
	case d.Op == colo.TakeOver:
		k.qemu.heard = true
	case d.Op == colo.Detach:
		*k.qemu = modelQEMU{knows: k.qemu.knows, heard: true}
	case d.Op == colo.Protect:
		k.qemu.holds = true
		if peer := k.keeper(d.Address); peer != nil && !k.chance(k.flaky) {
			k.qemu.peer, k.qemu.secondary = peer, peer.qemu
		}
		if !k.replicates() {
			return colo.Done{Err: errors.New("the copy failed")}
		}
	}
	return colo.Done{Size: 1}
}

func (k *guestKeeper) replicates() bool {
	s, peer := k.qemu.secondary, k.qemu.peer
	return s != nil && !s.heard && peer.qemu == s && k.keeper(peer.m.Name) == peer && !peer.m.frozen && !k.severed && k.reaches(k.m, peer.m)
}

// serve has the guest answer a client if it can, and looks at the law.
func (k *guestKeeper) serve() {
	q := k.qemu
	if q == nil || !q.heard {
		return
	}
	for _, m := range k.Machines {
		if o := k.keeper(m.Name); o != nil && o != k && o.qemu != nil && o.qemu.heard {
			k.breakLaw(oneSurvivor, "clients hear the guest on %s and on %s", k.m.Name, m.Name)
		}
	}
	if q.knows != k.told {
		k.breakLaw(oneSurvivor, "clients got answer %d, and the guest on %s knows of %d", k.told, k.m.Name, q.knows)
	}
	if q.holds && !k.replicates() {
		// A peer whose host lives resets the connection; a dead host is just silent.
		if p := q.peer; p != nil && p.qemu != q.secondary && p.m.awake() && k.reaches(k.m, p.m) {
			k.step(colo.Broken{Why: "reset"})
		}
		return
	}
	k.told++
	q.knows, k.disks[k.m.Name] = k.told, k.told
	if q.holds {
		q.secondary.knows, k.disks[q.peer.m.Name] = k.told, k.told
		k.step(colo.Checkpoint{})
	}
}
