package storagecmd

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"mainstay/drbd"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/ops"
)

// drbdCommand is "mainstay drbd …".
func (a *app) drbdCommand() *cobra.Command {
	var discard string
	var yes bool
	var limit time.Duration
	mend := &cobra.Command{
		Use: "mend RESOURCE", Aliases: []string{"repair"}, Short: "Inspect or resolve a DRBD split brain",
		Long: "After a split brain, each node has changes that the other does not, and DRBD\n" +
			"refuses to connect them. Without --discard, show how much data each node has\n" +
			"changed. With --discard, overwrite that node's changes with its peer's data; the\n" +
			"node daemons continue even if this command is interrupted. RESOURCE is the DRBD\n" +
			"resource name.",
		Example: "  mainstay drbd mend mysql\n  mainstay drbd mend mysql --discard node2",
		Args:    cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			m, err := a.splitMirror(c.Context(), args[0])
			if err != nil {
				return err
			}
			a.Printf("%s has a split brain:\n", m.Name)
			for _, s := range m.Sides {
				a.Printf("  %s\n", s.Loss())
			}
			if discard == "" && !m.Pair() {
				a.Printf("to repair it, %s\n", m.ManualRepair())
				return nil
			}
			if discard == "" {
				a.Printf("to discard one node's changes, run: %s drbd mend %s --discard NODE\n", face.Program, m.Name)
				return nil
			}
			w, err := m.Discard(discard)
			if err != nil {
				return face.Failf(face.Unsafe, "%v", err)
			}
			if !yes {
				if err := a.Confirm("Permanently discard all data written to " + m.Name + " on " + discard + " since the split brain?"); err != nil {
					return err
				}
			}
			if err := a.Client().Tell(c.Context(), ops.SetAttribute{Node: discard, Name: w.Name, Value: w.Value, Sync: true}); err != nil {
				return err
			}
			return a.awaitMirror(c.Context(), m.Name, limit)
		},
	}
	mend.Flags().StringVar(&discard, "discard", "", "node whose changes are discarded")
	mend.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	mend.Flags().DurationVar(&limit, "timeout", 10*time.Minute, "maximum time to wait for the resynchronization")
	_ = mend.RegisterFlagCompletionFunc("discard", a.CompleteNodes) // fails only for a flag that does not exist
	return command.Family(command.GroupManage, "drbd", "Recover from a DRBD split brain", mend)
}

// splitMirror returns a mirror that has a split brain.
func (a *app) splitMirror(ctx context.Context, name string) (drbd.Mirror, error) {
	root, err := a.CIB(ctx)
	if err != nil {
		return drbd.Mirror{}, err
	}
	m := drbd.Find(root, name)
	switch {
	case len(m.Sides) == 0:
		err = face.Failf(face.NoSuch, "DRBD resource %q is not up on any online node\n"+
			"  remedy: the notes in \"mainstay status\" list the DRBD resources that are up", name)
	case !m.Pair() && m.Split():
	case len(m.Sides) < 2:
		err = face.Failf(face.Unsafe, "%s: %s\n  remedy: start the resource on both nodes", name, m.Sentence())
	case m.SplitUnknown():
		err = face.Failf(face.Error, "cannot determine whether %s has a split brain: %s\n  remedy: check \"drbdadm get-gi %[1]s\" on both nodes", name, m.Sentence())
	case !m.Split():
		err = face.Failf(face.Error, "%s has no split brain: %s", name, m.Sentence())
	}
	return m, err
}

// awaitMirror shows each change of a mirror that is being mended, until it is whole.
func (a *app) awaitMirror(ctx context.Context, name string, limit time.Duration) error {
	tick, late := time.NewTicker(time.Second), time.After(limit)
	defer tick.Stop()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	// Listening is also how a plan learns that the command has asked for all that it will.
	news := make(chan struct{}, 1)
	node := a.Client()
	go func() {
		_ = node.Watch(ctx, func(ops.Event) bool { // without events the ticks do
			select {
			case news <- struct{}{}:
			default:
			}
			return true
		})
	}()
	for told := ""; ; {
		root, err := a.CIB(ctx)
		if err != nil {
			return err
		}
		m := drbd.Find(root, name)
		if m.Split() && m.Sides[0].Discard+m.Sides[1].Discard == "" {
			return face.Failf(face.Unsafe, "nothing was discarded, because the data of %s changed in the meantime\n"+
				"  remedy: review the new state with: %s drbd mend %s", name, face.Program, name)
		}
		if now := m.Sentence(); now != told && !m.Split() {
			a.Printf("%s: %s\n", name, now)
			told = now
		}
		if m.Whole() {
			return nil
		}
		select {
		case <-ctx.Done():
			return face.Silent(session.Interrupted)
		case <-late:
			return face.Failf(face.Timeout, "%s is not in sync after %s; recovery continues in the background\n"+
				"  remedy: follow its progress with \"mainstay status\"; if the nodes do not connect, check the DRBD network", name, limit)
		case <-news:
		case <-tick.C:
		}
	}
}
