package playground

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// An ordinary user's playground runs in a user namespace, in which that user is root and nobody else
// exists. A Go process has several threads and so cannot enter one; it delegates to a child instead.

// delegateCommand is that child. It writes its error to errorFD.
const (
	delegateCommand = "playground-delegate"
	errorFD         = 3
)

// rootRemedy follows every refusal that is due to the lack of root.
const rootRemedy = "\n  remedy: run the command as root, or simulate failures with \"mainstay rehearse\""

// findHostUser returns the user's ID on the host, and whether the playground must do without root.
func findHostUser() (uid int, rootless bool) {
	if uid = os.Geteuid(); uid != 0 {
		return uid, true
	}
	text, _ := os.ReadFile("/proc/self/uid_map") // a kernel without user namespaces has none
	var count uint32
	_, err := fmt.Sscanf(strings.TrimSpace(string(text)), "0 %d %d", &uid, &count)
	return uid, err == nil && count == 1 && len(strings.Fields(string(text))) == 3
}

func isRootless() bool {
	_, rootless := findHostUser()
	return rootless
}

// checkRootless refuses the options that need several users, control groups or devices.
func (o Options) checkRootless() error {
	var option string
	switch {
	case !isRootless():
		return nil
	case o.Scenario != "":
		option = "--scenario"
	case o.Systemd:
		option = "--systemd"
	case o.Machines:
		option = "--machines"
	case o.Engine == engineCorosync:
		option = "--engine corosync"
	default:
		return nil
	}
	return fmt.Errorf(
		"a playground with %s requires root\n  remedy: omit the option, or run the command as root", option)
}

func explainRootless(what string, err error) error {
	return fmt.Errorf("%s: %w\nWithout root, the playground needs Linux 5.11 and unprivileged user namespaces. "+
		"A container can forbid them, and so can the sysctls user.max_user_namespaces, "+
		"kernel.unprivileged_userns_clone and kernel.apparmor_restrict_unprivileged_userns.%s", what, err, rootRemedy)
}

// task is a call of Up, Rehearse or Exec.
type task struct {
	Up        *Options
	Detach    bool
	Rehearsal *Rehearsal
	Dir, Node string
}

// delegate runs a task in the user namespace of a running playground, or in a new one if that is nil.
func (t task) delegate(running *Report, out io.Writer, args ...string) (code int, err error) {
	c, err := t.command(running, args)
	if err != nil {
		return 1, err
	}
	reports, reporter, err := os.Pipe()
	if err != nil {
		return 1, err
	}
	defer reports.Close()
	c.Stdin, c.Stdout, c.Stderr, c.ExtraFiles = os.Stdin, out, os.Stderr, []*os.File{reporter}
	c.Env = append(os.Environ(), "PATH="+os.Getenv("PATH")+":/usr/sbin:/sbin")
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	runtime.LockOSThread() // Pdeathsig refers to the thread
	defer runtime.UnlockOSThread()
	err = c.Start()
	reporter.Close()
	if err != nil {
		return 1, explainRootless("cannot create a user namespace", errno(err))
	}
	defer context.AfterFunc(ctx, func() { _ = c.Process.Signal(syscall.SIGTERM) })() // it may have exited
	report, _ := io.ReadAll(reports)                                                 // the exit status remains
	if err = c.Wait(); len(report) > 0 {
		return 1, errors.New(string(report))
	}
	if code, ran := exitCode(err); ran && (code == 0 || t.Node != "") {
		return code, nil
	}
	return 1, fmt.Errorf("the playground's process in the user namespace failed: %w", err)
}

func (t task) command(running *Report, args []string) (*exec.Cmd, error) {
	text, err := json.Marshal(t)
	program, missing := os.Executable()
	if err = errors.Join(err, missing); err != nil {
		return nil, err
	}
	c := exec.Command(program, append([]string{delegateCommand, string(text)}, args...)...)
	attributes := &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	if running == nil {
		attributes.Cloneflags = unix.CLONE_NEWUSER
		attributes.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}
		attributes.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	} else if c = exec.Command("nsenter", append(running.listEntryFlags(), c.Args...)...); c.Err != nil {
		return nil, fmt.Errorf("entering a playground without root requires nsenter from util-linux: %w", c.Err)
	}
	c.SysProcAttr = attributes
	return c, nil
}

// listEntryFlags returns the flags with which nsenter joins the playground's user namespace.
func (r *Report) listEntryFlags() []string {
	if os.Geteuid() == 0 {
		return nil
	}
	return []string{"--preserve-credentials", fmt.Sprintf("--user=/proc/%d/ns/user", r.PID)}
}

// runDelegate is the main function of the child.
func runDelegate(args []string) (code int, err error) {
	var t task
	if len(args) == 0 || json.Unmarshal([]byte(args[0]), &t) != nil || os.Geteuid() != 0 {
		return 1, errors.New("this command is internal to mainstay playground")
	}
	syscall.CloseOnExec(errorFD)
	switch ctx := context.Background(); {
	case t.Up != nil:
		t.Up.Out = os.Stdout
		err = Up(ctx, *t.Up, t.Detach)
	case t.Rehearsal != nil:
		t.Rehearsal.Out = os.Stdout
		err = Rehearse(ctx, *t.Rehearsal)
	default:
		code, err = Exec(ctx, t.Dir, t.Node, args[1:])
	}
	if err == nil {
		return code, nil
	}
	_, err = os.NewFile(errorFD, "error").WriteString(err.Error())
	return 1, err
}

// checkNamespaces detects a kernel that grants a user namespace but no privileges in it, as AppArmor can.
func checkNamespaces() error {
	return onOwnThread(func() error {
		if err := unix.Unshare(unix.CLONE_FS | unix.CLONE_NEWNS | unix.CLONE_NEWNET); err != nil {
			return explainRootless("cannot create namespaces", err)
		}
		return nil
	})
}
