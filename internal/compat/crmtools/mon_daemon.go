package crmtools

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/internal/host/hostfs"
	"mainstay/ops"
)

// sink is where crm_mon puts what it sees besides standard output, and how it stays:
// what ocf:pacemaker:ClusterMon asks for.
type sink struct {
	daemonize bool
	pidFile   string // written once it watches
	file      string // rewritten at every change; "" is standard output
	page      string // the same as a page, by the name of an older option
	agent     string // program to run at every result of an operation
	recipient string // handed to the agent
	fencing   bool   // the agent is told of fencing, too
}

// background tells a process that it is the daemon which crm_mon -d left behind.
const background = "MAINSTAY_CRM_MON_BACKGROUND"

// declare adds the options of a sink to crm_mon's.
func (s *sink) declare(f *flags) {
	f.BoolVarP(&s.daemonize, "daemonize", "d", false, "run in the background (requires --output-to or --external-agent)")
	f.StringVarP(&s.pidFile, "pid-file", "p", "/tmp/ClusterMon.pid", "path of the daemon's PID file")
	f.StringVar(&s.file, "output-to", "", "file to write to instead of standard output")
	f.StringVar(&s.page, "as-html", "", "")
	f.hide("as-html")
	f.StringVarP(&s.agent, "external-agent", "E", "", "program to run after each operation; details are passed in CRM_notify_* variables")
	f.StringVarP(&s.recipient, "external-recipient", "e", "", "recipient to pass to the external agent (CRM_notify_recipient)")
	f.BoolVarP(&s.fencing, "watch-fencing", "W", false, "also run the external agent after each fencing action")
}

// oldOutput replaces "-h FILE", an older form of "--as-html=FILE". A -h alone asks for help.
func oldOutput(args []string) []string {
	var out []string
	for i := 0; i < len(args); i++ {
		if args[i] == "-h" && i+1 < len(args) && !strings.HasPrefix(args[i+1], "-") {
			i++
			out = append(out, "--as-html="+args[i])
			continue
		}
		out = append(out, args[i])
	}
	return out
}

// check says what is missing for a daemon, if one is asked for.
func (s *sink) check() error {
	if s.daemonize && s.file == "" && s.agent == "" {
		return errors.New("--daemonize requires --output-to=FILE or --external-agent=PROGRAM")
	}
	return nil
}

// detach starts this very command in a session of its own. The parent is told that
// it may go.
func (s *sink) detach(env *face.Env, args []string) (parent bool, err error) {
	if !s.daemonize || env.Getenv(background) != "" {
		return false, nil
	}
	exe, err := os.Executable()
	if err != nil {
		return true, fmt.Errorf("cannot locate the executable: %w", err)
	}
	null, err := os.OpenFile(os.DevNull, os.O_RDWR, 0)
	if err != nil {
		return true, err
	}
	defer null.Close()
	c := &exec.Cmd{Path: exe, Args: append([]string{env.Name}, args...), Env: append(os.Environ(), background+"=1"),
		Dir: "/", Stdin: null, Stdout: null, Stderr: null, SysProcAttr: &syscall.SysProcAttr{Setsid: true}}
	if err := c.Start(); err != nil {
		return true, fmt.Errorf("cannot start the background process: %w", err)
	}
	// The file is written here, before the parent ends, so that whoever started it
	// finds the process at once.
	if err := hostfs.Save(s.pidFile, []byte(strconv.Itoa(c.Process.Pid)+"\n"), 0o644); err != nil {
		_ = c.Process.Kill()
		return true, fmt.Errorf("cannot write the PID file: %w", err)
	}
	return true, c.Process.Release()
}

// put writes one view of the cluster, whole or not at all.
func (s *sink) put(env *face.Env, format, text string) error {
	if s.file == "" {
		if env.Getenv(background) == "" {
			env.Printf("%s", text)
		}
		return nil
	}
	err := hostfs.Save(s.file, []byte(text), 0o644)
	var cause syscall.Errno
	if errors.As(err, &cause) {
		env.Errorf("%s: Error creating output format %s: %s\n  %v\n", env.Name, format, errnoText(cause), err)
		return face.Silent(face.Error)
	}
	return err
}

// changes sends a nudge after every change until ctx ends, and connects again when
// the node was away.
func changes(ctx context.Context, env *face.Env, retry time.Duration) <-chan struct{} {
	nudge := make(chan struct{}, 1)
	tick := time.NewTicker(retry)
	go func() {
		defer tick.Stop()
		for ctx.Err() == nil {
			// Why it ended does not matter: the reader sees by itself whether a node answers.
			_ = env.Client().Watch(ctx, func(ops.Event) bool {
				select {
				case nudge <- struct{}{}:
				default:
				}
				return true
			})
			select {
			case <-ctx.Done():
			case <-tick.C:
			}
		}
	}()
	return nudge
}

// watch shows the state now and after every change; without a node it waits for one.
func (o *monOptions) watch(ctx context.Context, env *face.Env) error {
	every, err := cib.ParseDuration(o.interval)
	if err != nil || every <= 0 {
		every = 5 * time.Second
	}
	nudge, tick := changes(ctx, env, every), time.NewTicker(every)
	defer tick.Stop()
	told := newTeller(o.sink)
	pressed, restore := keys(env)
	defer restore()
	for {
		if err := o.showOnce(ctx, env, told); err != nil && !(o.sink.daemonize && errors.Is(err, client.ErrNoDaemon)) {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case key := <-pressed:
			o.press(key)
		case <-nudge:
		case <-tick.C:
		}
	}
}

func (o *monOptions) showOnce(ctx context.Context, env *face.Env, told *teller) error {
	if o.sink.agent != "" {
		root, err := env.CIB(ctx)
		if err != nil {
			return err
		}
		told.tell(ctx, root)
	}
	if o.sink.agent != "" && o.sink.fencing {
		s, err := env.Client().Node(ctx)
		if err != nil {
			return err
		}
		told.tellFencing(ctx, s.Fencing)
	}
	if o.listKeys {
		return o.sink.put(env, o.format, onScreen(env, o.keyHelp()))
	}
	text, err := o.render(ctx, env)
	if err != nil {
		return err
	}
	if o.format == "text" {
		text += "\n"
	}
	if env.Terminal && o.sink.file == "" {
		text = onScreen(env, text)
	}
	return o.sink.put(env, o.format, text)
}
