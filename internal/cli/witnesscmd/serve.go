package witnesscmd

import (
	"context"
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/adapter/witness"
	"mainstay/internal/face"
	"mainstay/internal/host/logging"
	"mainstay/internal/node/process"
	"mainstay/qdevice"
)

func (a *app) serveWitness(ctx context.Context, o *witnessOptions) error {
	mode, ok := map[string]qdevice.TLS{"required": qdevice.TLSRequired, "off": qdevice.TLSOff}[o.tls]
	if !ok {
		return face.Failf(face.Usage, "invalid --tls %s: expected required or off", o.tls)
	}
	store, err := a.store(o)
	if err != nil {
		return err
	}
	log, err := process.OpenLog(o.logFile, o.debug, process.ReadLogging(""))
	if err != nil {
		return face.Failf(face.Error, "cannot open the log: %v", err)
	}
	defer logging.Flush(log, logging.ExitWait)
	s, err := witness.New(witness.Config{Store: store, TLS: mode, Now: bootTime, Log: log})
	if err != nil {
		return face.Failf(face.Error, "%v", err)
	}
	defer s.Close()
	l, err := net.Listen("tcp", o.listen)
	if err != nil {
		return face.Failf(face.Error, "cannot listen: %v", err)
	}
	ctx, stop := process.SignalContext(ctx)
	defer stop()
	defer context.AfterFunc(ctx, s.Close)()
	path := filepath.Join(o.dir, statusSocket)
	os.Remove(path) // of a process that is gone; if it is not, Listen fails below
	look, err := net.Listen("unix", path)
	if err != nil {
		return face.Failf(face.Error, "cannot create the status socket: %v", err)
	}
	defer look.Close()
	go serveStatus(look, s)
	if err := s.Serve(l); err != nil {
		return face.Failf(face.Error, "%v", err)
	}
	return nil
}

// serveStatus sends the list of connected nodes to each client of the status socket.
func serveStatus(l net.Listener, s *witness.Server) {
	for {
		c, err := l.Accept()
		if err != nil {
			return
		}
		json.NewEncoder(c).Encode(s.Seats()) // an error here means that the asker left
		c.Close()
	}
}

// bootTime is a clock that does not stop while the machine is suspended.
func bootTime() time.Duration {
	var ts unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_BOOTTIME, &ts); err != nil {
		panic("witness: cannot read CLOCK_BOOTTIME: " + err.Error())
	}
	return time.Duration(ts.Nano())
}
