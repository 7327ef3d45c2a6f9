package sim

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/conf"
	"mainstay/errand"
	"mainstay/internal/pure/ownership"
	"mainstay/internal/workflow/change"
	"mainstay/ops"
)

// The steps of runbooks. They run as tasks of the operator.

// findQuorate returns the daemon of a healthy node with quorum, preferably one of those given.
func (s *site) findQuorate(preferred ...*Machine) *nodeServices {
	for _, m := range slices.Concat(preferred, s.Machines) {
		if m.post != nil || !m.awake() || s.keepsCrashing(m) || len(m.unplugged) == len(m.Addrs) {
			continue
		}
		if state := m.services.bus.State(); state.Synced && state.Quorum.Quorate {
			return m.services
		}
	}
	return nil
}

// command runs in the daemon of m, or of another node if m cannot serve it.
func (s *site) command(m *Machine, run func(context.Context, *nodeServices) error) error {
	daemon := s.findQuorate(m)
	if daemon == nil {
		return errors.New("no node has quorum")
	}
	done, err := false, errors.New("the daemon has ended")
	daemon.Go(func() {
		ctx, cancel := daemon.WithTimeout(context.Background(), answerLimit)
		defer cancel()
		err = run(ctx, daemon)
		done = true
	})
	s.desk.await(func() bool { return done || !daemon.alive() })
	return err
}

func (s *site) request(m *Machine, r ops.Request) error {
	return s.command(m, func(ctx context.Context, d *nodeServices) error {
		if _, stops := r.(ops.Stop); stops {
			for _, o := range s.Machines {
				o.everAsked = true
			}
		}
		response, err := d.do(ctx, "operator", r)
		if p, ok := response.(ops.Procedure); ok && err == nil && p.State != ops.ProgressRunning {
			return fmt.Errorf("refused: %v", p.Obstacles)
		}
		return err
	})
}

func requesting(r ops.Request) func(*site, *Machine) error {
	return func(s *site, m *Machine) error { return s.request(m, r) }
}

func injecting(f Fault) func(*site, *Machine) error {
	return func(s *site, m *Machine) error {
		f.Node = m.Name
		s.Inject(f)
		s.desk.sleep(ConnectionLoss(s.laws.tolerance))
		return nil
	}
}

func setStandby(value string) func(*site, *Machine) error {
	return func(s *site, m *Machine) error {
		if s.removed[m] {
			return errors.New("no such node")
		}
		return s.request(m, ops.Edit{Edits: []cib.Edit{s.attributeEdit(m.Name, "standby", value)}})
	}
}

func setMaintenance(value string) func(*site, *Machine) error {
	return func(s *site, m *Machine) error {
		s.laws.excused = true
		return s.request(m, ops.Edit{Edits: []cib.Edit{propertyEdit("maintenance-mode", value)}})
	}
}

func (s *site) stopDaemon(m *Machine) error {
	life, end := m.life, s.Now+answerLimit
	m.stop()
	s.desk.await(func() bool { return m.daemon == nil || m.life != life || s.Now > end })
	return nil
}

func (s *site) startNode(m *Machine) error {
	m.StartDaemon()
	m.PowerOn()
	if m.asked {
		m.back = time.Second
	}
	return nil
}

func (s *site) replaceDaemon(m *Machine) error {
	m.features, m.release = 0, "+1"
	if m.awake() {
		m.KillDaemon()
		m.after(daemonRestartTime, m.StartDaemon)
	}
	return nil
}

func (s *site) plugIn(m *Machine) error {
	m.unplug(AllLinks, false)
	return nil
}

func (s *site) replaceCable(m *Machine) error {
	if m.post == nil { // a remote node has no built-in addresses
		m.unplug(0, true)
		s.desk.sleep(10 * time.Second)
		m.unplug(0, false)
	}
	return nil
}

func (s *site) breakDevices(*Machine) error {
	s.Inject(Fault{Kind: DeviceFails})
	return nil
}

func (s *site) killServices(*Machine) error {
	s.Inject(Fault{Kind: Crash, Resource: "app"})
	for _, name := range s.Agents.Promoted("db") {
		s.Inject(Fault{Kind: Crash, Resource: "db", Node: name})
	}
	s.desk.sleep(6 * time.Second) // until the monitors have run
	return nil
}

func (s *site) changePassword(m *Machine) error {
	s.passwords++
	x := ops.Secret{Resource: "app", Parameter: passwordParameter, Value: fmt.Sprint(s.passwords)}
	err := s.request(m, ops.KeepSecrets{Secrets: []ops.Secret{x}})
	if err == nil && s.Now > s.faultsUntil { // otherwise it may have reached only a minority
		s.password, s.passwordAt = s.passwords, s.Now
	}
	return err
}

func (s *site) reloadFile(m *Machine) error {
	return s.command(m, func(ctx context.Context, d *nodeServices) error {
		return d.reload(ctx, fmt.Appendf(d.file(), "# edited at %v\n", s.Now))
	})
}

func (s *site) mistypeAddress(m *Machine) error {
	return s.command(m, func(ctx context.Context, d *nodeServices) error {
		addresses := []string{"10.0.0.99", "10.0.1.99"}[:len(m.Addrs)]
		text, err := conf.SetAddress(d.file(), d.machine.Name, addresses)
		if err == nil {
			err = d.reload(ctx, text)
		}
		if err == nil {
			s.breakLaw("links are checked", "%s got addresses that it does not have", d.machine.Name)
		}
		return err
	})
}

// removeNode confirms that the node is off only if that is true.
func (s *site) removeNode(m *Machine) error {
	wasDead := m.dead
	m.dead = !m.powered
	err := s.request(m, ops.RemoveNode{Node: m.Name, ConfirmOff: !m.powered})
	if slices.ContainsFunc(s.Machines, func(o *Machine) bool { return slices.Contains(o.unlisted, m) }) {
		s.desk.sleep(5 * time.Second) // a removal of a node that still runs resources shows meanwhile
		m.PowerOff("removed")
		s.removed[m], wasDead = true, true
	}
	m.dead = wasDead
	return err
}

// reinstall gives a removed node an empty system disk, and has it join. It keeps the database's volume.
func (s *site) reinstall(m *Machine) error {
	if !s.removed[m] || s.isGone(m) {
		return errors.New("the node is not ready to be replaced")
	}
	return s.command(m, func(ctx context.Context, d *nodeServices) (err error) {
		text := d.file()
		if _, listed := d.list.conf.ByName(m.Name); !listed {
			n, _ := s.conf.ByName(m.Name)
			text, err = conf.AddNode(text, n)
			m.troubled() // its vote is missing only from now on
		}
		if err == nil {
			err = d.reload(ctx, text)
		}
		if err == nil {
			m.disk.files = map[string][]byte{confFile: text, keyFile: d.keys[0]}
			m.disk.unsure, m.dead, m.unlisted, s.removed[m] = true, false, nil, false
		}
		return err
	})
}

func (s *site) saveConfiguration(m *Machine) error {
	return s.command(m, func(_ context.Context, d *nodeServices) error {
		s.saved, s.version = d.cib().Child("configuration").AppendXML(nil, true), cib.VersionOf(d.cib()).Number()
		return nil
	})
}

func (s *site) loadFile(m *Machine) error {
	if s.saved == nil {
		return errors.New("no such file")
	}
	return s.command(m, func(ctx context.Context, d *nodeServices) error { return d.load(ctx, s.saved) })
}

func (s *site) rollBack(m *Machine) error {
	return s.command(m, func(ctx context.Context, d *nodeServices) error {
		stored, err := d.versions.Read(s.version)
		if err != nil {
			return err
		}
		return d.load(ctx, stored.Config.AppendXML(nil, true))
	})
}

// load is "mainstay configure load --replace".
func (s *nodeServices) load(ctx context.Context, text []byte) error {
	base, ch := cib.VersionOf(s.cib()), change.Load(s.cib(), text, true, ownership.ScopeIntent)
	if cib.HasErrors(ch.Problems) {
		return fmt.Errorf("invalid file: %v", ch.Problems)
	} else if len(ch.Edits) == 0 {
		return nil
	}
	_, err := s.do(ctx, "operator", ops.Edit{Edits: ch.Edits, Base: &base, Document: string(ch.Scope)})
	return err
}

func (s *site) restartInTurn(m *Machine) error {
	return s.command(m, func(ctx context.Context, d *nodeServices) error {
		base := cib.VersionOf(d.cib())
		plan, err := errand.PlanRoll(d.cib(), []string{"dbs"}, d.Now(), 30*time.Second)
		if err != nil {
			return err
		} else if len(plan.Obstacles) > 0 {
			return fmt.Errorf("refused: %v", plan.Obstacles)
		}
		_, err = d.do(ctx, "operator", ops.Edit{Edits: plan.Edits, Base: &base})
		return err
	})
}
