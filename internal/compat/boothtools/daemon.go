package boothtools

import (
	"context"
	"log/slog"
	"net/netip"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"mainstay/internal/adapter/tickets"
	"mainstay/internal/face"
	"mainstay/internal/host/logging"
	"mainstay/ticket"
)

// daemon serves for this machine's member. Agents start it and expect it to return when it
// answers, so without -S it goes on in the background.
func (c *call) daemon(ctx context.Context) face.Code {
	if !c.foreground {
		return c.background(ctx)
	}
	local, err := tickets.LocalAddrs()
	if err != nil {
		return c.fail("%v", err)
	}
	if c.site != "" {
		a, err := netip.ParseAddr(c.site)
		if err != nil {
			return c.fail("-s: %v", err)
		}
		local = []netip.Prefix{netip.PrefixFrom(a, a.BitLen())}
	}
	self, err := c.conf.Here(local)
	if err != nil {
		return c.fail("%v", err)
	}
	level := slog.LevelInfo
	if c.debug {
		level = slog.LevelDebug
	}
	log := logging.New(logging.Sink{Writer: c.env.Stderr, Options: &slog.HandlerOptions{Level: level}})
	defer logging.Flush(log, logging.ExitWait)
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	if !self.Site {
		err = tickets.Arbitrate(ctx, tickets.Arbitrator{Conf: c.conf, Self: self, PidFile: c.lock, Log: log})
	} else {
		s := tickets.Site{Cluster: &tickets.Cluster{Client: c.env.Client(), Log: log}, Path: c.conf.Path, Now: tickets.Local, Log: log, Only: true, PidFile: c.lock}
		err = s.Run(ctx)
	}
	if err != nil {
		return c.fail("%v", err)
	}
	return face.OK
}

// background starts this program again, apart from whoever calls it, and waits until it
// answers.
func (c *call) background(ctx context.Context) face.Code {
	path, err := exec.LookPath(os.Args[0]) // not where its link leads: agents look for a process of this name
	if err != nil {
		return c.fail("cannot locate the executable: %v", err)
	}
	cmd := exec.Command(path, "daemon", "-S", "-c", c.conf.Path)
	for option, value := range map[string]string{"-s": c.site, "-l": c.lock} {
		if value != "" {
			cmd.Args = append(cmd.Args, option, value)
		}
	}
	if c.debug {
		cmd.Args = append(cmd.Args, "-D")
	}
	cmd.Args[0] = c.env.Name
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := cmd.Start(); err != nil {
		return c.fail("%v", err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	every := time.NewTicker(100 * time.Millisecond)
	defer every.Stop()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	local, err := tickets.LocalAddrs()
	if err != nil {
		return c.fail("%v", err)
	}
	for {
		if m, err := c.conf.Here(local); err == nil && c.answers(ctx, m) {
			return face.OK
		}
		select {
		case err := <-ended:
			return c.fail("the daemon exited immediately: %v; run \"%s\" to see why", err, strings.Join(cmd.Args, " "))
		case <-ctx.Done():
			return c.fail("the daemon is not responding")
		case <-every.C:
		}
	}
}

// answers tells whether a member does.
func (c *call) answers(ctx context.Context, m *ticket.Member) bool {
	return c.conf.Ask(ctx, m, ticket.Message{Cmd: ticket.AskList, Body: ticket.TicketBody}, func(*ticket.Message, string) bool { return true }) == nil
}
