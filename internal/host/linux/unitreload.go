package linux

import (
	"fmt"
	"io"
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// reloadRecord is the file, in the directory of runtime units, through which agents share reloads.
const reloadRecord = ".mainstay-reload"

// shareReload calls reload, unless another process has completed one that began after needed.
// systemd answers nothing while it reloads, so one reload per agent can make other services'
// monitors time out. The file holds the monotonic time at which the last reload began.
func shareReload(path string, needed int64, reload func() error) error {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return reload()
	}
	defer f.Close()
	if unix.Flock(int(f.Fd()), unix.LOCK_EX) != nil {
		return reload()
	}
	text, _ := io.ReadAll(f) // without a record, the reload is done here
	began := monotonicNanoseconds()
	if last, err := strconv.ParseInt(string(text), 10, 64); err == nil && needed < last && last <= began {
		return nil
	}
	if err := reload(); err != nil {
		return err
	}
	_, _ = f.WriteAt(fmt.Appendf(nil, "%019d", began), 0) // otherwise the next agent reloads again
	return nil
}

func monotonicNanoseconds() int64 {
	var now unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &now) // this clock always exists
	return now.Nano()
}
