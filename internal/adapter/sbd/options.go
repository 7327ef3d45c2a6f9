package sbd

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"mainstay/sbd"
)

// Options are the options of the sbd command. SBD_OPTS holds them too, so the daemon needs them
// to know the settings of a watcher. Times are in seconds.
type Options struct {
	Flags *pflag.FlagSet

	Devices                             []string
	Node, WatchdogDevice, TimeoutAction string
	PIDFile, LogFile, Socket            string
	Timeouts                            [4]int // watchdog, allocate, loop and msgwait; -1 if not given
	IOTimeout                           int    // -1 if not given
	CrashTimeout                        int
	Trace                               int // how often -Z was given
	NoRealtime, Foreground, Help        bool

	wait, mode        int
	watchdog, cluster int // how often -W and -P were given
}

// LoadSettings returns the settings with SBD_OPTS applied, as sbd.service would apply them.
func LoadSettings(getenv func(string) string, files []string) (sbd.Settings, error) {
	s, err := Load(getenv, files)
	if err != nil {
		return s, err
	}
	var o Options
	o.Define(getenv)
	if err = o.Flags.Parse(strings.Fields(s.Options)); err == nil {
		err = o.Apply(&s)
	}
	if err != nil { // a watcher refuses them itself
		s.Warnings = append(s.Warnings, fmt.Sprintf("invalid SBD_OPTS %q: %v", s.Options, err))
	}
	return s, nil
}

// Apply overrides the settings with the command line.
func (o *Options) Apply(s *sbd.Settings) (err error) {
	if len(o.Devices) > 0 {
		s.Devices = o.Devices
	}
	if o.WatchdogDevice != "" {
		s.Watchdog = o.WatchdogDevice
	}
	if o.watchdog > 1 || o.watchdog == 0 && s.WatchdogOff {
		s.Watchdog = sbd.NoWatchdog
	}
	if o.Timeouts[0] > 0 {
		s.Timeout = time.Duration(o.Timeouts[0]) * time.Second
	}
	if o.cluster > 0 {
		s.Cluster = o.cluster == 1
	}
	if o.Flags.Changed("start-mode") {
		s.Clean = o.mode > 0
	}
	if o.Flags.Changed("wait") {
		s.Wait = time.Duration(o.wait) * time.Second
	}
	if o.TimeoutAction != "" {
		s.OnTimeout, err = sbd.ParseEnding(o.TimeoutAction)
	}
	return err
}

// Define creates o.Flags, which parses into o. Options that only tune the original's processes are
// accepted and ignored.
func (o *Options) Define(getenv func(string) string) {
	f := pflag.NewFlagSet("sbd", pflag.ContinueOnError)
	f.SetOutput(io.Discard)
	f.SortFlags = false
	o.Flags, o.IOTimeout = f, -1
	number := func(to *int, name, short, what string) { f.VarP(seconds{to}, name, short, what) }
	f.VarP(filled{func(s string) {
		if !slices.Contains(o.Devices, s) {
			o.Devices = append(o.Devices, s)
		}
	}}, "device", "d", "absolute path of an SBD device; may be given up to three times (default $SBD_DEVICE)")
	f.VarP(filled{func(s string) { o.Node = s }}, "node", "n", "name of this node (default: its host name)")
	for i, name := range []string{"watchdog", "allocate", "loop", "msgwait"} {
		o.Timeouts[i] = -1
		number(&o.Timeouts[i], name, strconv.Itoa(i+1), "create: timeout to store in the header, used by all nodes")
	}
	number(&o.IOTimeout, "patience", "I", "I/O timeout for SBD devices")
	f.CountVarP(&o.watchdog, "use-watchdog", "W", "watch: use the watchdog (default); specify twice to disable")
	f.VarP(filled{func(s string) { o.WatchdogDevice = s }}, "watchdog-device", "w", "watch: watchdog device; /dev/null for none")
	f.CountVarP(&o.cluster, "cluster", "P", "watch: survive the loss of SBD devices while the cluster is healthy (default); specify twice to disable")
	number(&o.mode, "start-mode", "S", "watch: 1 prevents startup on a node that was fenced")
	number(&o.wait, "wait", "s", "watch: time to wait for missing devices")
	f.VarP(filled{func(s string) { o.PIDFile = s }}, "pidfile", "p", "watch: path of the PID file")
	f.VarP(filled{func(s string) { o.TimeoutAction = s }}, "timeout-action", "r", "watch: comma-separated timeout action: [no]flush, and reboot, off or crashdump")
	f.CountVarP(&o.Trace, "trace", "Z", "watch: trigger a crash dump instead of a reset; specify twice to only log it")
	number(&o.CrashTimeout, "crash-timeout", "C", "watch: watchdog timeout during a crash dump; 0 (default) disables the watchdog")
	f.BoolVar(&o.Foreground, "foreground", false, "watch: stay in the foreground, and log to standard error")
	f.StringVar(&o.Socket, "socket", getenv("MAINSTAY_SOCKET"), "watch: socket of the node daemon")
	f.StringVar(&o.LogFile, "log", "", "watch: log file (default: the system log)")
	f.BoolVarP(&o.NoRealtime, "no-realtime", "R", false, "watch: do not use real-time priority")
	f.CountVarP(new(int), "verbose", "v", "ignored, like the following options; accepted for compatibility")
	f.BoolVarP(new(bool), "keep-timeout", "T", false, "")
	f.BoolVarP(new(bool), "direct", "D", false, "")
	f.BoolVarP(new(bool), "check", "c", false, "")
	f.BoolVarP(new(bool), "no-disk-priority", "z", false, "")
	number(new(int), "latency", "5", "")
	number(new(int), "dampening", "t", "")
	number(new(int), "failures", "F", "")
	f.BoolVarP(&o.Help, "help", "h", false, "show this help")
}

// seconds is a number of seconds as sbd takes it.
type seconds struct{ to *int }

func (s seconds) String() string { return "" }

func (s seconds) Type() string { return "seconds" }

func (s seconds) Set(text string) error {
	n, err := strconv.ParseUint(strings.TrimLeft(text, " "), 10, 31)
	if err != nil {
		return fmt.Errorf("%q is not a valid number of seconds", text)
	}
	*s.to = int(n)
	return nil
}

// filled is a text that must not be empty.
type filled struct{ set func(string) }

func (f filled) String() string { return "" }

func (f filled) Type() string { return "text" }

func (f filled) Set(text string) error {
	if text == "" {
		return errors.New("the value must not be empty")
	}
	f.set(text)
	return nil
}
