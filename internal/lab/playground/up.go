package playground

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
)

// Up makes a playground, brings the cluster on it up and loads the configuration.
// It stays until it is interrupted, then removes everything; with detach a machine
// room in the background stays instead.
func Up(ctx context.Context, o Options, detach bool) error {
	if err := o.checkRootless(); err != nil {
		return err
	}
	o, err := o.defaults()
	if err != nil {
		return err
	}
	if os.Geteuid() != 0 {
		_, err := task{Up: &o, Detach: detach}.delegate(nil, o.Out)
		return err
	}
	if detach {
		return o.detach()
	}
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	r, err := Open(o)
	if err != nil {
		return err
	}
	failed := r.Bring(ctx)
	if failed != nil && !r.keepAfter(ctx, failed) {
		return errors.Join(failed, r.Close())
	}
	if failed != nil { // the live view would erase the error
		r.awaitEnd(ctx)
		return errors.Join(errSetup, r.Close())
	}
	r.consoles(ctx)
	r.step("up", "press Ctrl-C to stop; in another terminal, try: mainstay playground exec node1 -- mainstay status")
	err = r.watch(ctx)
	r.step("down", "removing the playground")
	return errors.Join(err, r.Close())
}

// readyLine is how the machine room in the background says that all is up.
const readyLine = "READY"

// keptLine replaces readyLine if the playground stays up after a failure.
const keptLine = "KEPT"

// detach starts the machine room in the background and returns when all is up.
func (o Options) detach() error {
	args, err := json.Marshal(o)
	if err != nil {
		return err
	}
	pr, pw, err := os.Pipe()
	if err != nil {
		return err
	}
	defer pr.Close()
	c := exec.Command("/proc/self/exe", roomCommand, string(args))
	c.Stdout, c.Stderr = pw, pw
	c.Dir = "/"
	c.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	err = c.Start()
	pw.Close()
	if err != nil {
		return fmt.Errorf("start the playground supervisor: %w", err)
	}
	lines := bufio.NewScanner(pr)
	for lines.Scan() {
		if lines.Text() == readyLine {
			return c.Process.Release()
		}
		if lines.Text() == keptLine {
			return errors.Join(fmt.Errorf("%w; the playground is still running", errSetup), c.Process.Release())
		}
		fmt.Fprintln(o.Out, lines.Text())
	}
	return fmt.Errorf("the playground failed to start: %w", c.Wait())
}

// runRoom is the machine room in the background.
func runRoom(args []string) error {
	var o Options
	if len(args) != 1 {
		return errors.New("this command is internal to mainstay playground --detach")
	}
	if err := json.Unmarshal([]byte(args[0]), &o); err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	withstand(syscall.SIGHUP, syscall.SIGPIPE)
	o.Out = os.Stdout
	r, err := Open(o)
	if err != nil {
		return err
	}
	failed := r.Bring(ctx)
	if failed != nil && !r.keepAfter(ctx, failed) {
		return errors.Join(failed, r.Close())
	}
	r.consoles(ctx)
	if err := r.background(pick(failed == nil, readyLine, keptLine)); err != nil {
		return errors.Join(err, r.Close())
	}
	r.awaitEnd(ctx)
	return r.Close()
}

func (r *Room) awaitEnd(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-r.Over():
	}
}

// background prints the last line and turns the process's output to the log.
func (r *Room) background(line string) error {
	log, err := os.OpenFile(r.base.path("room.log"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer log.Close()
	if _, err := io.WriteString(os.Stdout, line+"\n"); err != nil {
		return err
	}
	for _, fd := range []int{1, 2} {
		if err := syscall.Dup3(int(log.Fd()), fd, 0); err != nil {
			return err
		}
	}
	return nil
}
