package engine

import (
	"encoding/json"
	"fmt"

	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/fencing"
	"mainstay/engine/internal/loops"
	"mainstay/engine/internal/message"
	"mainstay/engine/internal/selffence"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/ops"
)

// FencingFile holds the completed part of the fencing history, as a record for operators.
const FencingFile = fencing.HistoryFile

// Kinds of alarms about fencing.
const (
	// HeldAlarm says that a fence device may be about to take down a node that is online.
	HeldAlarm = fencing.HeldAlarm
	// UnconfirmedAlarm says that a lost node cannot be confirmed off, so its resources are not recovered.
	UnconfirmedAlarm = fencing.UnconfirmedAlarm
)

// DecodeFencing reads FencingFile, which may be missing.
func DecodeFencing(file []byte) (fence.Remember, error) {
	var past fence.Remember
	if file == nil {
		return past, nil
	}
	if err := json.Unmarshal(file, &past); err != nil {
		return fence.Remember{}, fmt.Errorf("fencing history: %w", err)
	}
	return past, nil
}

// ShowFencing converts an entry of the fencing history to its form in the API.
func ShowFencing(x fence.Event, nameOf func(member.NodeID) string) ops.Fencing {
	return fencing.Describe(x, nameOf)
}

// startFencing creates the fencer with its stored history, and the machine that tracks requests.
func (e *Engine) startFencing() {
	cfg := &e.cfg
	e.fence = fence.New(fence.Config{Self: cfg.Self, Rand: cfg.Rand, DiskTime: cfg.DiskTime, Metadata: e.lrm.Metadata, FencingLikely: e.FencingLikely,
		Arming:    func(node string) fence.Arming { return e.selfFence.ArmingOf(e.facts(), node) },
		StartedOn: func(device string) []member.NodeID { return fence.StartedOn(e.replica.Root(), device) },

		Feeding:           func(node string) fence.Feeding { return selffence.FeedingOf(e.facts(), node) },
		CheckWatchdogWait: func(node string) error { return e.selfFence.CheckWaitFor(e.facts(), node) }})
	e.fence.Step(e.now.Mono, fencing.Completed(cfg.Fencing.Events, cfg.Fencing.Cleared))
	e.fencing = fencing.New(fencing.Config{Fencer: e.fence, UUID: cfg.UUID, Started: e.now.Wall, Volatile: cfg.Forgetful})
}

// fenceForDC routes the scheduler's request to fence a node.
func (e *Engine) fenceForDC(x control.Fence) {
	f := e.facts()
	x.Action = loops.ChooseAction(f, x, e.quorum.QuorateWith)
	e.apply(loops.AnnounceCause(f, x))
	e.apply(e.fencing.RequestForDC(f, x, e.raceWith(f, x.Target)))
}

func (e *Engine) raceWith(f cluster.Facts, target string) fencing.Race {
	return fencing.Race{ReportedOff: e.peers.DevicesReportingOff(f, target), Unplugged: e.peers.IsUnplugged(f),
		PairDelay: e.selfFence.LimitRaceDelay(f, f.Conf.Quorum.PairFenceDelay)}
}

func (e *Engine) fenceIn(in fence.Input) {
	e.cfg.Shared.meet("fence", e.fence.Doing(), in)
	if _, tick := in.(fence.Tick); !tick { // its history may change without an effect
		e.published.outdated = true
	}
	for _, x := range e.fence.Step(e.now.Mono, in) {
		switch x := x.(type) {
		case fence.Run:
			e.emit(Run{ofFence | x.Tag, x.Call})
		case fence.Query:
			e.emit(Query{ofFence | x.Tag, x.Call})
		case fence.Preload:
			e.emit(Preload(x))
		case fence.Kill:
			e.emit(Kill{ofFence | x.Tag})
		case fence.SelfFence:
			e.emit(Panic{x.Reason, x.Reboot})
		case fence.Disconnect:
			e.apply(e.remotes.Drop(e.facts(), x.Node))
		case fence.Announce:
			e.multicast(message.OfFencer(x.Message))
		case fence.PoweredOff:
			e.apply(e.peers.FoundOff(e.facts(), x))
		case fence.Outcome:
			e.measures.fenced(e.now, x)
			e.apply(e.fencing.Ended(e.facts(), x))
		case fence.LateOutcome:
			e.apply(fencing.EndedLate(e.facts(), fence.Outcome(x)))
		default:
			panic(fmt.Sprintf("engine: unknown effect %T", x))
		}
	}
	e.apply(e.fencing.UpdateHolds(e.facts()))
	e.apply(e.fencing.StoreHistory())
}

// FencingLikely reports whether fence devices are in use or may be needed at any moment.
func (e *Engine) FencingLikely() bool {
	return !e.replica.Synced() || len(e.peers.Suspects(e.view)) > 0 || e.fence.Busy() || devicesReserved(e.facts())
}

// devicesReserved reports whether another partition may exist, and be about to fence this one.
func devicesReserved(f cluster.Facts) bool { return !f.Votes.Quorate || f.AnyLost() }

// IsVerifying reports whether a member is asking a fence device about the running nodes.
func (e *Engine) IsVerifying(device string) bool { return e.fence.IsVerifying(device) }
