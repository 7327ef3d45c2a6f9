package daemon

import (
	"cmp"
	"math/rand/v2"
	"time"

	"mainstay/engine"
	"mainstay/internal/host"
	"mainstay/internal/host/linux"
	"mainstay/internal/pure/evidence"
	"mainstay/journal"
	"mainstay/replica"
)

// dryRunHost is a host.Host that reads the node's state and changes nothing.
type dryRunHost struct{ stateDir, watchdog string }

func (dryRunHost) Now() time.Duration                 { return readMonotonicClock() }
func (dryRunHost) Wall() time.Time                    { return time.Now() }
func (dryRunHost) Uint64() uint64                     { return rand.Uint64() }
func (h dryRunHost) Read(name string) ([]byte, error) { return linux.ReadState(h.stateDir, name) }
func (dryRunHost) List(string) ([]string, error)      { return nil, nil }
func (dryRunHost) Write(host.Tag, string, []byte)     {}
func (dryRunHost) Keep(host.Tag, string, []byte)      {}
func (dryRunHost) Save(string, []byte) error          { return nil }
func (dryRunHost) Remove(string)                      {}
func (dryRunHost) Send(int, string, []byte)           {}
func (dryRunHost) Start(host.Tag, host.Cmd)           {}
func (dryRunHost) Preload(host.Cmd, time.Duration)    {}
func (dryRunHost) Kill(host.Tag)                      {}
func (dryRunHost) Exists(string) bool                 { return false }
func (dryRunHost) Panic(string, bool)                 {}
func (dryRunHost) Feed(bool)                          {}
func (dryRunHost) Disarm()                            {}
func (dryRunHost) Next(time.Duration) host.Completion { return host.Timeout{} }
func (dryRunHost) Inject(host.Completion)             {}

func (h dryRunHost) WatchdogState() host.WatchdogState {
	return host.WatchdogState{Present: isCharDevice(cmp.Or(h.watchdog, linux.DefaultWatchdog))}
}

func (dryRunHost) Arm(timeout, _ time.Duration, _ bool) (time.Duration, error) { return timeout, nil }

// dryRunNotes and dryRunJournal read what the running daemon would leave to its successor.
type (
	dryRunNotes   struct{ files noteFiles }
	dryRunJournal struct{ file *journalFile }
)

func (n dryRunNotes) All() []engine.Running               { return n.files.All() }
func (n dryRunNotes) Attributes() *engine.SavedAttributes { return n.files.Attributes() }
func (j dryRunJournal) Previous() journal.Previous        { return j.file.Previous() }
func (dryRunNotes) Set(engine.Note)                       {}
func (dryRunNotes) SaveAttributes(engine.SavedAttributes) {}
func (dryRunJournal) Write(journal.Write)                 {}
func (n dryRunNotes) Absences() evidence.Absences         { return n.files.Absences() }
func (dryRunNotes) SaveAbsences(evidence.Absences)        {}
func (n dryRunNotes) Unstored() replica.Unstored          { return n.files.Unstored() }
func (dryRunNotes) SaveUnstored(replica.Unstored)         {}
