package qemu

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"path/filepath"
	"slices"
	"time"

	"mainstay/internal/adapter/qmp"
)

func removeObject(id string) command { return command{"object-del", object{"id": id}} }

func removeSocket(id string) command { return command{"chardev-remove", object{"id": id}} }

func removeNode(name string) command { return command{"blockdev-del", object{"node-name": name}} }

// change is a command and the one that takes it back.
type change struct{ do, undo command }

func addObject(kind, id string, properties object) change {
	properties["qom-type"], properties["id"] = kind, id
	return change{command{"object-add", properties}, removeObject(id)}
}

func addSocket(id string, properties object) change {
	return change{command{"chardev-add", object{"id": id, "backend": object{"type": "socket", "data": properties}}}, removeSocket(id)}
}

func addNode(name string, properties object) change {
	properties["node-name"] = name
	return change{command{"blockdev-add", properties}, removeNode(name)}
}

// apply makes changes, and notes for Detach how to take them back. It notes that first: a
// command that was abandoned is carried out all the same.
func (g *Guest) apply(ctx context.Context, changes ...change) error {
	for _, c := range changes {
		g.undo = append(g.undo, c.undo)
		if err := g.qemu.run(ctx, c.do); err != nil {
			return err
		}
	}
	return nil
}

// protect copies the disk while the guest runs, then pauses the guest and copies its memory.
// It cannot run meanwhile: QEMU replicates writes only from the first checkpoint on.
func (g *Guest) protect(ctx context.Context, to string) error {
	a, err := parseAddress(to)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stuck := time.AfterFunc(2*g.Patience, func() { cancel(fmt.Errorf("replication to %s made no progress for %v", a.host, 2*g.Patience)) })
	defer stuck.Stop()
	var last uint64
	progress := func(bytes uint64) {
		if bytes != last {
			last = bytes
			stuck.Reset(2 * g.Patience)
		}
	}
	if err := g.copyDisk(ctx, a, progress); err != nil {
		return err
	}
	if err := g.connect(ctx, a, portDisk, portState, portMirror, portCompare); err != nil {
		return err
	}
	g.doubled.Store(true)
	if err := g.apply(ctx, g.replication()...); err != nil {
		return err
	}
	return g.copyMemory(ctx, progress)
}

// connect dials ports of the secondary and gives QEMU the connections. If QEMU dialled, a
// host that dies just then would block its main loop for minutes, and yank would not help.
func (g *Guest) connect(ctx context.Context, a address, ports ...int) error {
	for _, port := range ports {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", a.at(port))
		if err != nil {
			return err
		}
		tcp := conn.(*net.TCPConn)
		g.links = append(g.links, tcp)
		raw, err := tcp.SyscallConn()
		if err != nil {
			return err
		}
		if failed := raw.Control(func(fd uintptr) { err = g.qemu.PassFD(ctx, linkName(port), fd) }); failed != nil || err != nil {
			return errors.Join(failed, err)
		}
	}
	return nil
}

func linkName(port int) string { return fmt.Sprint("link", port) }

// disconnect ends those connections, for QEMU too.
func (g *Guest) disconnect() {
	for _, l := range g.links {
		_, _, _ = l.CloseRead(), l.CloseWrite(), l.Close() // QEMU or its peer may have ended them
	}
	g.links = nil
}

func remoteDisk() object {
	return object{"driver": "nbd", "server": object{"type": "fd", "str": linkName(portDisk)}, "export": "copy"}
}

// job is QEMU's copy of the disk.
type job struct {
	ID, Status, Error string
	Done              uint64 `json:"current-progress"`
}

// job finds the copy of the disk; it has no status if there is none.
func (g *Guest) job(ctx context.Context) (job, error) {
	var jobs []job
	err := g.qemu.query(ctx, "query-jobs", &jobs)
	if i := slices.IndexFunc(jobs, func(j job) bool { return j.ID == "copy" }); i >= 0 {
		return jobs[i], err
	}
	return job{}, err
}

// copyDisk returns with the guest paused and both disks equal.
func (g *Guest) copyDisk(ctx context.Context, a address, progress func(uint64)) error {
	reach := func(status string) error {
		return await(ctx, func() (bool, error) {
			j, err := g.job(ctx)
			if progress(j.Done); j.Error != "" {
				err = fmt.Errorf("disk copy failed: %s", j.Error)
			}
			return j.Status == status, err
		})
	}
	if err := g.connect(ctx, a, portDisk); err != nil {
		return err
	}
	if err := g.apply(ctx, addNode("target", remoteDisk())); err != nil {
		return err
	}
	if err := g.qemu.run(ctx, command{"blockdev-mirror", object{"job-id": "copy", "device": "disk", "target": "target", "sync": "full", "auto-dismiss": false}}); err != nil {
		return err
	}
	if err := reach("ready"); err != nil {
		return err
	}
	// To cancel a mirror that is ready is to finish it and stay with the source.
	if err := g.qemu.run(ctx, command{name: "stop"}, command{"block-job-cancel", object{"device": "copy"}}); err != nil {
		return err
	}
	if err := reach("concluded"); err != nil {
		return err
	}
	g.undo = nil
	return g.qemu.run(ctx, command{"job-dismiss", object{"id": "copy"}}, removeNode("target"))
}

// replication sends the guest's writes and its clients' packets to the secondary too, and
// leads its answers through colo-compare, which lets out what both guests said.
func (g *Guest) replication() []change {
	remote := func(id string, port int) change {
		return addSocket(id, object{"addr": object{"type": "fd", "data": object{"str": linkName(port)}}, "server": false})
	}
	local := func(name string) []change {
		at := object{"type": "unix", "data": object{"path": filepath.Join(g.Dir, name)}}
		return []change{addSocket(name+"-in", object{"addr": at, "server": true, "wait": false}), addSocket(name+"-out", object{"addr": at, "server": false})}
	}
	filter := func(kind, id, queue, end, socket string) change {
		properties := object{"netdev": "net", "queue": queue, end: socket}
		if g.rewrites {
			properties["insert"], properties["position"] = "before", "id=rewriter"
		}
		return addObject(kind, id, properties)
	}
	return slices.Concat(local("held"), local("released"), []change{
		remote("mirror", portMirror), remote("compare", portCompare),
		addNode("replication", object{"driver": "replication", "mode": "primary", "file": remoteDisk()}),
		{command{"x-blockdev-change", object{"parent": "disk", "node": "replication"}}, command{"x-blockdev-change", object{"parent": "disk", "child": "children.1"}}},
		filter("filter-mirror", "to-secondary", "tx", "outdev", "mirror"),
		filter("filter-redirector", "release", "rx", "indev", "released-in"),
		filter("filter-redirector", "hold", "rx", "outdev", "held-in"),
		addObject("iothread", "comparing", object{}),
		// Without a shorter timeout, an answer that only the primary gives waits for three seconds.
		addObject("colo-compare", "comparer", object{"primary_in": "held-out", "secondary_in": "compare", "outdev": "released-out",
			"iothread": "comparing", "compare_timeout": 50, "expired_scan_cycle": 25}),
	})
}

// migration is the state of the copy of the memory; COLO is a migration that never ends.
type migration struct {
	Status string
	Why    string `json:"error-desc"`
	RAM    struct{ Transferred uint64 }
}

// copyMemory returns when the first checkpoint is over.
func (g *Guest) copyMemory(ctx context.Context, progress func(uint64)) error {
	before := g.resumed.Load()
	err := g.qemu.run(ctx,
		command{"migrate-set-parameters", object{"x-checkpoint-delay": g.Checkpoint.Milliseconds(), "max-bandwidth": int64(math.MaxInt64 / 1000)}},
		command{"migrate", object{"uri": "fd:" + linkName(portState)}})
	if err != nil {
		return err
	}
	return await(ctx, func() (bool, error) {
		var m migration
		err := g.qemu.query(ctx, "query-migrate", &m)
		if progress(m.RAM.Transferred); m.Status == "failed" {
			err = fmt.Errorf("memory copy failed: %s", m.Why)
		}
		return m.Status == "colo" && g.resumed.Load() >= before+2, err // once to begin, once after the checkpoint
	})
}

func (g *Guest) detach(ctx context.Context) error {
	if err := g.yank(ctx); err != nil {
		return err
	}
	g.disconnect()
	if err := g.dropJob(ctx); err != nil {
		return err
	}
	var m migration
	err := await(ctx, func() (bool, error) {
		err := g.qemu.query(ctx, "query-migrate", &m)
		return slices.Contains([]string{"", "colo", "completed", "failed"}, m.Status), err
	})
	if err != nil {
		return err
	}
	for _, c := range slices.Backward(g.undo) {
		if err := g.qemu.run(ctx, c); err != nil { // the last change may not have been made
			fmt.Fprintln(g.Log, err)
		}
	}
	g.doubled.Store(false)
	if g.undo = nil; m.Status == "colo" {
		return g.leaveCOLO(ctx)
	}
	return g.qemu.run(ctx, command{name: "cont"})
}

// dropJob ends a copy of the disk that was abandoned.
func (g *Guest) dropJob(ctx context.Context) error {
	return await(ctx, func() (bool, error) {
		j, err := g.job(ctx)
		switch j.Status {
		case "":
			return true, err
		case "concluded":
			return true, g.qemu.run(ctx, command{"job-dismiss", object{"id": "copy"}})
		}
		// QEMU refuses this if the job has just ended by itself.
		if err := g.qemu.run(ctx, command{"job-cancel", object{"id": "copy"}}); errors.Is(err, qmp.ErrClosed) {
			return false, err
		}
		return false, nil
	})
}
