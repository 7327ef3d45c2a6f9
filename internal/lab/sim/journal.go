package sim

import (
	"time"

	"mainstay/internal/host"
	"mainstay/journal"
)

// journalFile is a machine's operation journal.
type journalFile struct {
	machine *Machine
	content []byte
	final   bool
	legacy  *journal.Previous // what the next daemon finds instead, as after a release without a journal
}

// Previous implements node.Journal.
func (f *journalFile) Previous() journal.Previous {
	if previous := f.legacy; previous != nil {
		f.legacy = nil
		return *previous
	}
	return journal.Previous{File: f.content, Final: f.final}
}

// Write implements node.Journal.
func (f *journalFile) Write(w journal.Write) {
	if f.machine.acts(doesWrite) {
		f.content, f.final = w.Apply(f.content), w.Final
	}
}

// loseJournal kills the daemon, and deletes or truncates what it has stored for the next one.
func (m *Machine) loseJournal(truncate bool) {
	m.KillDaemon()
	m.journalLost = m.powered
	stored := &m.journal.content
	if m.post != nil {
		stored = &m.post.records
	}
	if m.world.struck.when(m.powered, JournalLost); truncate {
		*stored = (*stored)[:len(*stored)*2/3]
	} else {
		*stored = nil
	}
}

// collect hands the latest supervised run of a resource to the present daemon; see linux.Supervise.
func (m *Machine) collect(tag host.Tag, c host.Cmd) {
	p := m.supervised[c.About]
	if p == nil || p.cmd.RunID != c.RunID {
		p = &process{ended: true, result: host.Exited{Code: -1, Err: host.ErrNoProcess}}
	}
	p.tag, p.life, m.running[tag] = tag, m.life, p
	if life := m.life; p.ended {
		m.after(time.Millisecond, func() {
			if m.life == life {
				m.report(p)
			}
		})
	}
}

// beginAfterInherited starts an agent once no supervised run of an earlier daemon is in its way.
func (m *Machine) beginAfterInherited(p *process) {
	c := p.cmd
	if old := m.supervised[c.About]; old != nil && !old.ended && old.life != p.life && (len(c.Args) == 0 || c.Args[0] != "meta-data") {
		m.after(10*time.Millisecond, func() {
			if !p.ended && m.life == p.life {
				m.beginAfterInherited(p)
			}
		})
		return
	}
	if c.RunID != "" && c.Unit == "" {
		m.supervised[c.About] = p
	}
	m.world.Agents.begin(m, p)
}
