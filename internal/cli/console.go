package cli

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"maps"
	"net"
	"os"
	"runtime"
	"slices"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sys/unix"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/internal/api/client"
	"mainstay/internal/console"
	"mainstay/internal/console/dist"
	"mainstay/internal/face"
	"mainstay/internal/lab/rehearse"
	"mainstay/internal/node"
	"mainstay/ops"
	"mainstay/shell/crm"
)

// consoleCommand is "mainstay console …".
func (a *app) consoleCommand() *cobra.Command {
	return family("look", "console", "The web page of the cluster: links, accounts, certificates and tokens for it",
		a.consoleOpen(), a.consoleAuthority(), a.consoleCertificate(), a.consoleToken(), a.consoleShare(), a.consoleCredentials(), a.consoleRevoke(),
		a.consoleAccount(), a.consoleHash(), a.consoleServe())
}

func (a *app) consoleOpen() *cobra.Command {
	look, user := false, ""
	c := &cobra.Command{
		Use: "open", Short: "Print a link into the web console that is good once, for a minute",
		Long: "Prints a link into the web console, for you: who asks is known from the socket, and no\n" +
			"password is needed. The first link of a cluster opens the console on all its nodes.",
		Example: "  mainstay console open\n  mainstay console open --look        # for the wall: nothing can be changed",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			q := ops.InviteUser{Mode: ops.ModeAll}
			if look {
				q.Mode = ops.ModeLook
			}
			node := a.Client()
			if user != "" {
				node = node.As(user)
			}
			link, err := client.Do[ops.Invitation](c.Context(), node, q)
			if err != nil {
				return err
			}
			a.Printf("%s\n", link.URL)
			return nil
		},
	}
	c.Flags().BoolVar(&look, "look", false, "nothing can be changed by this link")
	c.Flags().StringVar(&user, "user", "", "for this user: root sees what somebody else may do")
	return c
}

func (a *app) consoleAuthority() *cobra.Command {
	return &cobra.Command{
		Use: "ca", Short: "Print the certificate by which browsers know the consoles of this cluster",
		Long: "Prints the certificate of the cluster's own authority. A browser that has it among its\n" +
			"authorities knows the console of each node. It is good for these nodes alone.",
		Example: "  mainstay console ca > cluster-ca.pem",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			ca, err := client.Do[ops.Authority](c.Context(), a.Client(), ops.ReadAuthority{})
			if err != nil {
				return err
			}
			a.Printf("%s", ca.Certificate)
			return nil
		},
	}
}

// consoleIdle is how long the console's process waits for somebody.
const consoleIdle = 10 * time.Minute

// consoleServe is the process that the daemon starts when somebody comes.
func (a *app) consoleServe() *cobra.Command {
	return &cobra.Command{
		Use: "serve", Short: "Serve the page; the daemon runs this", Hidden: true, Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			var start node.ConsoleStart
			if err := json.NewDecoder(a.Stdin).Decode(&start); errors.Is(err, io.EOF) || start.Node == "" {
				return face.Failf(face.Usage, "the node daemon runs this command when somebody opens the console\n  remedy: \"mainstay console open\" prints a link")
			} else if err != nil {
				return err
			}
			if err := confine(); err != nil {
				return err
			}
			port, err := net.FileListener(os.NewFile(node.ConsoleListener, "port"))
			if err != nil {
				return face.Failf(face.Error, "the console's port: %v", err)
			}
			way, err := net.FileConn(os.NewFile(node.ConsoleNode, "node"))
			if err != nil {
				return face.Failf(face.Error, "the way to the daemon: %v", err)
			}
			page, err := dist.New(slices.Sorted(maps.Values(start.Consoles))...)
			if err != nil {
				return err
			}
			return console.Serve(c.Context(), console.Config{Listener: port, Node: way, Certificate: start.Certificate, Own: start.Own, Version: a.Version, Token: start.Token,
				Consoles: start.Consoles, Page: page, Log: slog.New(slog.NewTextHandler(a.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn})), Now: a.Now,
				Idle: consoleIdle, Tools: a.consoleTools()})
		},
	}
}

// confine gives up for good what the console's process has no use for: to gain rights by
// programs that it runs, and to be looked into by others of the same user. When time or memory
// run short, services and their daemon come first.
func confine() error {
	if err := os.WriteFile("/proc/self/oom_score_adj", []byte("500"), 0); err != nil {
		return face.Failf(face.Error, "let the console be ended first when memory runs short: %v", err)
	}
	if err := unix.Setpriority(unix.PRIO_PGRP, 0, 10); err != nil {
		return face.Failf(face.Error, "let the console wait for others: %v", err)
	}
	if err := unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0); err != nil {
		return face.Failf(face.Error, "close the console's memory to others: %v", err)
	}
	_, _, errno := syscall.AllThreadsSyscall6(unix.SYS_PRCTL, unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0, 0)
	if errno != 0 && errno != syscall.ENOTSUP { // which a build with C libraries says, as for the race detector
		return face.Failf(face.Error, "give up new rights: %v", errno)
	}
	return nil
}

// consoleTools is what the console has from the command line.
func (a *app) consoleTools() console.Tools {
	return console.Tools{Run: Run, Agents: a.agents().list, Metadata: func(n agent.Name) *agent.Metadata { return a.agents().metadata(n) }, Translate: a.translate, Rehearse: playAll}
}

// playAll plays every single fault on a cluster like that of the document, or only one and then
// tells its story. It leaves half of the machine to the cluster.
func playAll(ctx context.Context, root *cib.Elem, only string, told func(done, all int, playing []string)) (any, string, error) {
	s, err := rehearse.NewSubject(root, rehearse.Machines{})
	if err != nil {
		return nil, "", err
	}
	o := rehearse.Options{Seed: 1, Phases: []rehearse.Phase{rehearse.Idle}, Alike: defaultAlike, Workers: max(1, runtime.GOMAXPROCS(0)/2),
		Progress: func(p rehearse.Progress) { told(p.Done, p.All, p.Playing) }}
	if only != "" {
		c, err := s.ParseCase(only)
		if err != nil {
			return nil, "", err
		}
		o.Only = []rehearse.Case{c}
	}
	rep, err := rehearse.Run(ctx, s, o)
	if err != nil || only == "" || len(rep.Rows) == 0 {
		return rep, "", err
	}
	return rep, rep.Rows[0].Timeline(), nil
}

// translate reads a configuration as a change of a document, and writes it in the other
// language, with what is wrong by line.
func (a *app) translate(root *cib.Elem, q ops.Translate) ops.Translated {
	out := ops.Translated{Problems: []ops.TextProblem{}}
	after := root
	if q.Text != "" {
		ch := readChange(root, []byte(q.Text), q.Replace)
		ch.judge(root, a.agents().allow(true))
		for _, p := range ch.problems {
			out.Problems = append(out.Problems, ops.TextProblem{Line: p.Line, Severity: p.Severity.String(), ID: p.ID, Text: p.Msg, Remedy: p.Remedy})
		}
		if after = ch.after; after == nil {
			return out
		}
	}
	if q.To == "xml" {
		out.Text = after.Child("configuration").String()
	} else {
		out.Text = crm.Format(after)
	}
	return out
}
