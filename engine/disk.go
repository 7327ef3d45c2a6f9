package engine

import (
	"fmt"
	"time"

	"mainstay/ops"
	"mainstay/replica"
)

// disk tracks the writes that must be repeated until they succeed.
type disk struct {
	// ringSeq is the provider's sequence number. Without it, a restarted daemon could give a
	// membership the ID of an earlier one.
	ringSeq       uint64
	ringSeqFailed bool
	retryAt       time.Duration // 0: no write has failed
}

// retryWriteAfter is the time between two attempts.
const retryWriteAfter = time.Second

func (d *disk) writeRingSeq() Write {
	return Write{Tag: ofRing, Name: RingFile, Data: fmt.Appendf(nil, "%d\n", d.ringSeq)}
}

const diskAlarm = "disk"

// DamagedAlarm is the kind of the alarm that the configuration on this node's disk was damaged.
const DamagedAlarm = "damaged configuration"

// repairedAlarmLifetime is how long an alarm stays after its cause was repaired automatically. The
// repair is so quick that nobody would see the alarm otherwise.
const repairedAlarmLifetime = time.Minute

// written routes the result of a Write to its owner.
func (e *Engine) written(in Written) {
	switch in.Tag & ownerMask {
	case ofRing:
		if e.disk.ringSeqFailed = in.Err != nil; in.Err != nil {
			e.writeFailed(in.Err)
		}
	case ofQuorum:
		e.apply(e.shutdown.QuorumWritten(e.facts(), in.Err))
	case ofArming:
		e.apply(e.selfFence.Stored(e.facts(), in.Err))
	case ofReplica:
		if in.Err != nil {
			e.writeFailed(in.Err)
		} else if e.setDiskAlarm(e.name, ""); len(e.view.Members) > 1 && e.votes.Quorate { // the CIB came from the others
			e.alarms.fade(DamagedAlarm, e.now.Mono+repairedAlarmLifetime)
		}
		e.replicaIn(replica.Written{Err: in.Err})
	default:
		panic(fmt.Sprintf("engine: a write with unknown tag %x finished", in.Tag))
	}
}

func (e *Engine) writeFailed(err error) {
	e.setDiskAlarm(e.name, err.Error())
	e.disk.retryAt = e.now.Mono + retryWriteAfter
}

// retryWrites repeats the failed writes, if that is due.
func (e *Engine) retryWrites() {
	if e.disk.retryAt == 0 || e.now.Mono < e.disk.retryAt {
		return
	}
	e.disk.retryAt = 0
	e.replicaOut(e.replica.Retry())
	if e.disk.ringSeqFailed {
		e.emit(e.disk.writeRingSeq())
	}
}

// setDiskAlarm raises the alarm that a member cannot write to its disk, or clears it if cause is empty.
func (e *Engine) setDiskAlarm(node, cause string) {
	if e.published.outdated = true; cause == "" {
		e.alarms.end(diskAlarm, node)
		return
	}
	e.alarms.raise(ops.Alarm{Kind: diskAlarm, Source: node, Text: "cannot write to the disk on " + node + ": " + cause, Remedy: "free up disk space or repair the disk"}, e.now)
}
