// Package sbdtools answers to the name of the program sbd, with its options, output and
// exit codes, and to that of the fence agent external/sbd.
package sbdtools

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/face"
	"mainstay/sbd"
)

// Tool is a program: its arguments without its name, in; an exit code, out.
type Tool = func(ctx context.Context, env *face.Env, args []string) face.Code

// Tools maps the names to the tools.
func Tools() map[string]Tool {
	return map[string]Tool{"sbd": Program, "external-sbd": fenceAgent}
}

// call is one run of sbd.
type call struct {
	env   *face.Env
	args  []string // behind the options
	flags *pflag.FlagSet
	files []string // of the settings

	devices             []string
	node, dog, pid      string
	action, log, socket string
	timeouts            [4]int // watchdog, allocate, loop, msgwait, as given
	patience, wait      int
	mode, trace         int
	watchdog, cluster   int // how often their options were given
	crash               int
	calm                bool // no realtime priority
	help, foreground    bool
}

// Program is sbd.
func Program(ctx context.Context, env *face.Env, args []string) face.Code {
	c := &call{env: env, files: disks.Files()}
	c.define()
	if err := c.flags.Parse(args); err != nil {
		return c.usage("%s", face.OptionText(err, args))
	}
	if err := env.Outside("a disk"); err != nil {
		return c.fail(err)
	}
	c.args = c.flags.Args()
	switch {
	case c.help:
		env.Printf("%s", c.text())
		return face.OK
	case len(c.args) == 0:
		return c.usage("Not enough arguments.")
	}
	for _, d := range c.devices {
		if !strings.HasPrefix(d, "/") {
			env.Errorf("Invalid device: %s\n", d)
			return c.fail(fmt.Errorf("%q is not an absolute path", d))
		}
	}
	if len(c.node) > sbd.MaxName {
		return c.fail(fmt.Errorf("node name %q is longer than %d bytes; set a shorter name with -n, and map it in the fence device's pcmk_host_map", c.node, sbd.MaxName))
	}
	if c.node == "" {
		name, err := os.Hostname()
		if err != nil {
			return c.fail(err)
		}
		c.node = name
	}
	if c.action != "" {
		if _, err := sbd.ParseEnding(c.action); err != nil {
			env.Errorf("Failed to parse timeout-action \"%s\".\n", c.action)
			return c.fail(err)
		}
	}
	do, known := map[string]func(context.Context) error{"create": c.create, "list": c.list, "dump": c.dump, "allocate": c.allocate,
		"message": c.message, "watch": c.watch, "query-watchdog": c.query, "test-watchdog": c.test}[c.args[0]]
	if !known {
		return c.usage("unknown command %q", c.args[0])
	}
	if err := c.checkUnused(); err != nil {
		return c.fail(err)
	}
	run := func() face.Code {
		if err := do(ctx); err != nil {
			return c.fail(err)
		}
		return face.OK
	}
	if c.args[0] == "watch" {
		return run()
	}
	return inWorker(ctx, env, run)
}

// seconds is a number of seconds as sbd takes it.
type seconds struct{ to *int }

func (s seconds) String() string { return "" }
func (s seconds) Type() string   { return "seconds" }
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
func (f filled) Type() string   { return "text" }
func (f filled) Set(text string) error {
	if text == "" {
		return errors.New("the value must not be empty")
	}
	f.set(text)
	return nil
}

// define makes the options; those that only tune sbd's own processes are taken and have
// nothing to tune here.
func (c *call) define() {
	f := pflag.NewFlagSet("sbd", pflag.ContinueOnError)
	f.SetOutput(io.Discard)
	f.SortFlags = false
	c.flags, c.patience = f, -1
	number := func(to *int, name, short, what string) { f.VarP(seconds{to}, name, short, what) }
	f.VarP(filled{func(s string) {
		if !slices.Contains(c.devices, s) {
			c.devices = append(c.devices, s)
		}
	}}, "device", "d", "absolute path of an SBD device; may be given up to three times (default $SBD_DEVICE)")
	f.VarP(filled{func(s string) { c.node = s }}, "node", "n", "name of this node (default: its host name)")
	for i, name := range []string{"watchdog", "allocate", "loop", "msgwait"} {
		c.timeouts[i] = -1
		number(&c.timeouts[i], name, strconv.Itoa(i+1), "create: timeout to store in the header, used by all nodes")
	}
	number(&c.patience, "patience", "I", "I/O timeout for SBD devices")
	f.CountVarP(&c.watchdog, "use-watchdog", "W", "watch: use the watchdog (default); specify twice to disable")
	f.VarP(filled{func(s string) { c.dog = s }}, "watchdog-device", "w", "watch: watchdog device; /dev/null for none")
	f.CountVarP(&c.cluster, "cluster", "P", "watch: survive the loss of SBD devices while the cluster is healthy (default); specify twice to disable")
	number(&c.mode, "start-mode", "S", "watch: 1 prevents startup on a node that was fenced")
	number(&c.wait, "wait", "s", "watch: time to wait for missing devices")
	f.VarP(filled{func(s string) { c.pid = s }}, "pidfile", "p", "watch: path of the PID file")
	f.VarP(filled{func(s string) { c.action = s }}, "timeout-action", "r", "watch: comma-separated timeout action: [no]flush, and reboot, off or crashdump")
	f.CountVarP(&c.trace, "trace", "Z", "watch: trigger a crash dump instead of a reset; specify twice to only log it")
	number(&c.crash, "crash-timeout", "C", "watch: watchdog timeout during a crash dump; 0 (default) disables the watchdog")
	f.BoolVar(&c.foreground, "foreground", false, "watch: stay in the foreground, and log to standard error")
	f.StringVar(&c.socket, "socket", c.env.Getenv("MAINSTAY_SOCKET"), "watch: socket of the node daemon")
	f.StringVar(&c.log, "log", "", "watch: log file (default: the system log)")
	f.BoolVarP(&c.calm, "no-realtime", "R", false, "watch: do not use real-time priority")
	f.CountVarP(new(int), "verbose", "v", "ignored, like the following options; accepted for compatibility")
	f.BoolVarP(new(bool), "keep-timeout", "T", false, "")
	f.BoolVarP(new(bool), "direct", "D", false, "")
	f.BoolVarP(new(bool), "check", "c", false, "")
	f.BoolVarP(new(bool), "no-disk-priority", "z", false, "")
	number(new(int), "latency", "5", "")
	number(new(int), "dampening", "t", "")
	number(new(int), "failures", "F", "")
	f.BoolVarP(&c.help, "help", "h", false, "show this help")
}

const commands = `sbd [OPTIONS] COMMAND
  create                 initialize a device, overwriting its contents
  list                   show the slots: number, node, message, sender
  dump                   show the header: version, timeouts
  allocate NODE          allocate a slot for a node
  message NODE MESSAGE   send test, reset, off, crashdump, exit or clear to a node
  watch                  monitor this node's slot and act on its messages
  query-watchdog         list the watchdog devices on this machine
`

func (c *call) text() string { return commands + c.flags.FlagUsages() }

// usage refuses a command line.
func (c *call) usage(format string, args ...any) face.Code {
	c.env.Errorf("sbd: %s\n%s", fmt.Sprintf(format, args...), c.text())
	return face.Error
}

// fail tells why, and then what scripts look for.
func (c *call) fail(err error) face.Code {
	c.env.Errorf("sbd: %v\nsbd failed; please check the logs.\n", err)
	return face.Error
}

// limit bounds the answers of a disk.
func (c *call) limit() time.Duration {
	if c.patience < 0 {
		return 3 * time.Second
	}
	return time.Duration(c.patience) * time.Second
}

// disks are those of the command line, else those of the settings.
func (c *call) disks() ([]string, error) {
	if len(c.devices) > 0 {
		return c.devices, nil
	}
	s, err := disks.Load(c.env.Getenv, c.files)
	if err == nil && len(s.Devices) == 0 {
		c.env.Errorf("sbd: no SBD device specified; use -d, or set SBD_DEVICE in %s\n", c.files[0])
	}
	return s.Devices, err
}

// checkUnused refuses operands that the command does not take: "sbd create /dev/b" would
// overwrite $SBD_DEVICE instead. Queries only warn, because the original accepts them.
func (c *call) checkUnused() error {
	command := c.args[0]
	used := 1 + map[string]int{"allocate": 1, "message": 2}[command]
	for _, a := range c.args[min(used, len(c.args)):] {
		switch {
		case a == "":
		case command == "list" || command == "dump" || command == "query-watchdog":
			c.env.WarnUnused(a)
		default:
			return fmt.Errorf("%s: unexpected argument %q; nothing was changed", command, a)
		}
	}
	return nil
}
