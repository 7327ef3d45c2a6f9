package sim

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/host"
	"mainstay/internal/node/admission"
	"mainstay/ops"
)

// agentRun is an operation of one of the site's agents, which call the cluster and wait for it.
type agentRun struct {
	*program
	site *site
	call
	recurring bool
}

// beginAgent runs an agent as a task. Like its process, that outlives the daemon.
func (s *site) beginAgent(m *Machine, p *process) {
	boots := m.boots
	r := agentRun{site: s, program: &program{m, func() bool { return !p.ended && m.powered && m.boots == boots }}}
	r.Go(func() {
		due, life := s.duePassword(m), m.life
		cmd, err := p.cmd.Ready()
		switch {
		case m.life != life: // the daemon prepares the command
			m.finish(p, host.Exited{Code: -1, Err: host.ErrNoProcess})
		case err != nil:
			if due >= 0 {
				s.breakLaw("secrets arrive first", "%s: %v", m.Name, err)
			}
			m.finish(p, host.Exited{Code: -1, Err: err})
		case strings.Contains(cmd.Path, "/fence_"):
			s.Agents.beginFence(m, p)
		default:
			r.run(p, cmd, due)
		}
	})
}

// duePassword returns the oldest password that an agent may get, or -1 if its node cannot know any.
func (s *site) duePassword(m *Machine) int {
	state := s.state[m.Governor().Name]
	switch {
	case state == nil || !state.Synced || !state.Quorum.Quorate || s.hasRecentFault():
		return -1
	case s.Now-s.passwordAt < time.Second: // it may be on its way to a remote node
		return 0
	}
	return s.password
}

func (r agentRun) run(p *process, cmd host.Cmd, duePassword int) {
	s, m := r.site, r.machine
	r.service, r.op = environment(cmd, "OCF_RESOURCE_INSTANCE"), cmd.Args[0]
	r.rsc, r.recurring = secret.Base(r.service), number(environment(cmd, "OCF_RESKEY_CRM_meta_interval"), 0) > 0
	if r.op == "start" || r.op == "promote" {
		s.checkStart(m, r.call)
		if got := number(environment(cmd, "OCF_RESKEY_"+passwordParameter), duePassword); got < duePassword {
			s.breakLaw("secrets arrive first", "%s starts %s with password %d, not %d", m.Name, r.rsc, got, duePassword)
		}
	}
	fail := func(x host.Exited, why string) {
		s.tell("%s: the %s of %s fails: %s", m.Name, r.op, r.rsc, why)
		m.stopFailed = m.stopFailed || r.op == "stop" || r.op == "demote"
		m.finish(p, x)
	}
	if cmd.Timeout > 0 {
		r.after(cmd.Timeout, func() { fail(host.Exited{Code: -1, Signal: 9, TimedOut: true}, "timeout") })
	}
	r.sleep(s.took(s.Agents.model(r.rsc), r.op))
	code, err := r.act()
	if err != nil {
		fail(host.Exited{Code: ocfError, Stderr: []byte("ocf-exit-reason:" + err.Error() + "\n")}, err.Error())
		return
	}
	m.finish(p, host.Exited{Code: code})
}

func (r agentRun) act() (code int, err error) {
	s, m := r.site, r.machine
	if r.rsc == "vip" && !m.hasCarrier() && (r.op == "start" || r.recurring) {
		return 0, errors.New("network unavailable: no carrier")
	}
	code = s.Agents.act(m, r.call)
	active := s.Agents.Role(r.service, m.Name) != Stopped
	switch {
	case r.op == "meta-data" || !active && r.op != "stop":
	case r.rsc == "mount" && !r.recurring:
		err = r.setTransient("mounted", "1", active)
	case r.rsc == "db":
		err = r.recordDatabase(s.Agents.Role(r.service, m.Name))
	}
	return code, err
}

// transientWriteLimit is how long a healthy member may keep an agent waiting for a transient attribute.
// Monitors write them, so a longer wait lets the stall of another node restart a resource.
const transientWriteLimit = 5 * time.Second

func (r agentRun) setTransient(name, value string, set bool) error {
	request := ops.SetAttribute{Node: r.machine.Name, Name: name, Value: value, Sync: true, Agent: true}
	if !set {
		request.Value, request.Delete = "", true
	}
	m, began, waiting := r.machine, r.site.Now, true
	r.after(transientWriteLimit, func() {
		if waiting && m.post == nil && m.awake() && m.trouble < began {
			r.site.breakLaw("agents do not wait", "%s: the %s of %s cannot set %s", m.Name, r.op, r.rsc, name)
		}
	})
	err := r.callTool(request)
	waiting = false
	return err
}

func (r agentRun) recordDatabase(role Role) error {
	s, name := r.site, r.machine.Name
	if role == Promoted && s.rows[name] < s.committed {
		s.breakLaw("no stale promotion", "%s has %d of %d committed rows", name, s.rows[name], s.committed)
	}
	if r.op != "monitor" {
		edits := []cib.Edit{s.attributeEdit(name, "db-data-status", role.String())}
		if err := r.callTool(ops.Edit{Agent: true, Record: true, Edits: edits}); err != nil {
			return err
		}
	}
	score := "100"
	if role == Promoted {
		score = "1000"
		r.commitRow()
	}
	return r.setTransient("master-db", score, role != Stopped)
}

const replicaBan = "drbd-fence-by-handler-db"

// commitRow stores a client's row once every node that would miss it is banned from promotion.
func (r agentRun) commitRow() {
	s, m := r.site, r.machine
	connected := slices.DeleteFunc(s.Agents.Owners("db"), func(n string) bool { return !s.reaches(m, s.Machine(n)) })
	for _, n := range connected {
		s.rows[n] = s.rows[m.Name]
	}
	// Like DRBD with resource-and-stonith, it suspends writes while a rival may take over.
	if slices.ContainsFunc(s.Physical(), func(o *Machine) bool { return o.powered && !s.reaches(m, o) }) {
		return
	}
	if !slices.Equal(connected, s.inSync) {
		s.inSync = nil
		if r.callTool(ops.Edit{Agent: true, Edits: banAllBut(connected)}) == nil {
			s.inSync = connected
		}
		return
	}
	s.committed++
	for _, n := range connected {
		s.rows[n] = s.committed
	}
}

func banAllBut(nodes []string) []cib.Edit {
	rule := fmt.Sprintf(`<rule id="%s-rule" role="Promoted" score="-INFINITY">`, replicaBan)
	for _, n := range nodes {
		rule += fmt.Sprintf(`<expression id="%s-%s" attribute="#uname" operation="ne" value="%[2]s"/>`, replicaBan, n)
	}
	ban := `<rsc_location id="` + replicaBan + `" rsc="dbs">` + rule + `</rule></rsc_location>`
	return []cib.Edit{edit(cib.OpModify, "constraints", "<constraints>"+ban+"</constraints>"),
		edit(cib.OpReplace, "constraints", ban)}
}

// attributeEdit sets a permanent attribute of a cluster node or a remote node.
func (s *site) attributeEdit(name, attribute, value string) cib.Edit {
	id, kind := name, ` type="remote"`
	if n, ok := s.conf.ByName(name); ok {
		id, kind = n.ID.String(), ""
	}
	return edit(cib.OpModify, "nodes", fmt.Sprintf(`<nodes><node id="%s" uname="%s"%s>%s</node></nodes>`,
		id, name, kind, pairs("instance_attributes", "nodes-"+id, attribute, value)))
}

// toolWait is how long a tool waits for a daemon that restarts, as in package face.
const toolWait = 30 * time.Second

// callTool is crm_attribute or cibadmin. It repeats a request whose daemon or connection has ended.
func (r agentRun) callTool(request ops.Request) error {
	for end := r.Now().Add(toolWait); r.Now().Before(end); r.sleep(50 * time.Millisecond) {
		daemon := r.findDaemon()
		if daemon == nil {
			continue
		}
		var err error
		done := false
		daemon.Go(func() {
			ctx := context.Background()
			if _, err = admission.AwaitAgentView(ctx, daemon.bus, daemon.started, request); err == nil {
				_, err = daemon.do(ctx, "root", request)
			}
			done = true
		})
		r.await(func() bool { return done || r.findDaemon() != daemon })
		if done {
			return err
		}
	}
	return errors.New("cannot connect to the cluster")
}

func (r agentRun) findDaemon() *nodeServices {
	m := r.machine
	if m.daemon == nil || m.post != nil && (m.post.holder == nil || !m.post.holder.carries()) {
		return nil
	}
	return m.Governor().services
}
