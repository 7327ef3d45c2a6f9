package nodecmd

import (
	"cmp"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mainstay/intent"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/ops"
)

// fenceCommand is "mainstay fence NODE" with its relatives below it.
func (a *app) fenceCommand() *cobra.Command {
	var action string
	var yes bool
	var timeout time.Duration
	c := &cobra.Command{
		Use: "fence NODE", Short: "Fence a node: reboot it or power it off through its fence device", GroupID: command.GroupManage,
		Long: "Reboot a node, or power it off, through its fence device. To add a fence device,\n" +
			"see \"mainstay resource create --help\".",
		Example: "  mainstay fence node3\n  mainstay fence node3 --action off\n  mainstay fence history",
		Args:    cobra.ExactArgs(1), ValidArgsFunction: a.CompleteNodes,
		RunE: func(c *cobra.Command, args []string) error {
			root, err := a.Client().CIB(c.Context())
			if err != nil {
				return err
			}
			p, err := intent.NeedNode(root, args[0])
			if err != nil && command.LookUpGuess(c, args[0]) != "" {
				return command.Unknown(c, args[0])
			}
			if err != nil {
				return err
			}
			name := p.Elem.Get("uname")
			request := ops.Fence{Node: name, Action: action, Timeout: ops.InMillis(timeout)}
			if err := a.Client().Approve(c.Context(), request); err != nil { // its warnings belong before the question
				return err
			}
			if !yes {
				if err := a.Confirm("Fence (" + action + ") node " + name + "? Its resources will be killed, and recovered on other nodes if possible."); err != nil {
					return err
				}
			}
			e, err := a.Client().Fence(c.Context(), request)
			if err != nil {
				return err
			}
			if !e.OK {
				return face.Failf(face.Error, "fencing (%s) of %s failed: %s\n  remedy: review the attempts with \"mainstay fence history\"", action, name, e.Output)
			}
			a.Printf("%s: %s\n", name, describeSuccess(action, e))
			return nil
		},
	}
	c.Flags().StringVar(&action, "action", "reboot", "fencing action: off, reboot or on")
	c.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	c.Flags().DurationVar(&timeout, "timeout", 150*time.Second, "timeout for each fence device")
	c.AddCommand(a.fenceHistoryCommand(), a.confirmCommand())
	return c
}

func (a *app) fenceHistoryCommand() *cobra.Command {
	return a.JSONFlag(&cobra.Command{
		Use: "history [NODE]", Short: "Show the fencing history", Args: cobra.MaximumNArgs(1),
		ValidArgsFunction: a.CompleteNodes,
		RunE: func(c *cobra.Command, args []string) error {
			s, err := a.Client().Node(c.Context())
			if err != nil {
				return err
			}
			list := slices.DeleteFunc(s.Fencing, func(e ops.Fencing) bool { return len(args) > 0 && e.Node != args[0] })
			if a.JSON {
				return a.PrintJSON(list)
			}
			for _, e := range list {
				result, when := "pending", e.Started
				switch {
				case e.Done && e.OK:
					result, when = "done", e.Ended
				case e.Done:
					result, when = "failed", e.Ended
				}
				by := ""
				if e.Device != "" || e.Agent != "" {
					by = " by " + orDash(e.Device) + " on " + orDash(e.Agent)
				}
				a.Printf("%s  %-6s %s of %s%s, requested by %s on %s\n", when.Local().Format(time.DateTime), result,
					e.Action, e.Node, by, orDash(e.Client), orDash(e.Origin))
				if e.Output != "" && !e.OK {
					a.Printf("    %s\n", e.Output)
				}
			}
			return nil
		},
	})
}

func orDash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}

// confirmCommand takes an operator's word that a node is off.
func (a *app) confirmCommand() *cobra.Command {
	var yes bool
	c := &cobra.Command{
		Use: "confirm NODE", Short: "Confirm manually that a node is powered off", Args: cobra.ExactArgs(1),
		Long: "Declare a node fenced although no fence device has confirmed it. Its resources\n" +
			"are recovered on other nodes immediately. Check first that the node is powered\n" +
			"off: if it is still running, data will be corrupted.",
		ValidArgsFunction: a.CompleteNodes,
		RunE: func(c *cobra.Command, args []string) error {
			if !yes {
				if err := a.ConfirmPoweredOff(args[0]); err != nil {
					return err
				}
			}
			return a.Client().Tell(c.Context(), ops.ConfirmOff{Node: args[0]})
		},
	}
	c.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	return c
}

// describeSuccess names the device, or gives the daemon's reason if the request ended without one.
func describeSuccess(action string, e ops.Fencing) string {
	if e.Device == "" {
		return cmp.Or(e.Output, action+" succeeded")
	}
	return action + " by " + e.Device
}
