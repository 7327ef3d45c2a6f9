package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mainstay/internal/face"
)

// enforceArguments makes every command of a tree check its arguments before it runs.
// Cobra accepts any arguments by default; here a command must declare that it takes some.
func enforceArguments(c *cobra.Command) {
	check := c.Args
	if check == nil {
		check = cobra.NoArgs
	}
	c.Args = func(c *cobra.Command, args []string) error {
		err := check(c, args)
		if err == nil {
			err = checkFlags(c, args)
		} else {
			err = explainArguments(c, args, err)
		}
		var known *face.Failure
		if err == nil || errors.As(err, &known) {
			return err
		}
		return face.Failf(face.Usage, "%v\n  remedy: see \"%s --help\"", err, c.CommandPath())
	}
	for _, name := range []string{"node", "resource", "discard", "load", "address", "device", "directory"} {
		if f := c.Flags().Lookup(name); f != nil && f.Value.Type() == "string" {
			f.Value = &singleValue{Value: f.Value}
		}
	}
	for _, sub := range c.Commands() {
		enforceArguments(sub)
	}
}

// explainArguments replaces cobra's count of arguments with the form that the command takes.
func explainArguments(c *cobra.Command, args []string, err error) error {
	if unknown := checkSubcommand(c, args); unknown != nil {
		return unknown
	}
	if !strings.Contains(err.Error(), "arg(s)") {
		return err
	}
	return fmt.Errorf("wrong number of arguments; usage: %s %s", c.Parent().CommandPath(), c.Use)
}

// singleValue is a flag that names one object. A second name would silently replace the first.
type singleValue struct {
	pflag.Value
	set bool
}

// Set implements pflag.Value.
func (v *singleValue) Set(text string) error {
	if v.set && text != v.String() {
		return errors.New("the flag can be given only once")
	}
	v.set = true
	return v.Value.Set(text)
}

// flagRule describes a flag that only some forms of a command use. A name in capitals
// stands for the command's argument.
type flagRule struct{ command, flag, needs, excludes string }

var flagRules = []flagRule{
	{command: "configure rollback", flag: "--dry-run", excludes: "--wait --timeout"},
	{command: "cluster tolerance", flag: "--output", excludes: "DURATION"},
	{command: "configure lost", flag: "--output", excludes: "--merge --drop"},
	{command: "configure owners", flag: "--output", excludes: "--agent --administrator"},
	{command: "rehearse", flag: "--output", excludes: "--json"},
	{command: "history", flag: "--at", excludes: "TRANSITION"},
	{command: "history", flag: "--input", needs: "TRANSITION", excludes: "--actions --output"},
	{command: "history", flag: "--actions", needs: "TRANSITION"},
	{command: "init", flag: "--no-start", excludes: "--foreground --wait --timeout"},
	{command: "init", flag: "--foreground", excludes: "--wait --timeout"},
	{command: "join", flag: "--no-start", excludes: "--foreground --wait --timeout"},
	{command: "join", flag: "--foreground", excludes: "--wait --timeout"},
	{command: "openstack apply", flag: "--root", excludes: "--wait --timeout"},
	{command: "plan", flag: "--yes", needs: "--apply"},
	{command: "plan", flag: "--wait", needs: "--apply"},
	{command: "plan", flag: "--timeout", needs: "--apply"},
	{command: "playground", flag: "--full", needs: "--scenario"},
	{command: "resource create", flag: "--group", excludes: "--clone --promotable"},
	{command: "restore", flag: "--verify", excludes: "--force --external --start --root --newest --unchanged --hold"},
	{command: "restore", flag: "--hold", excludes: "--unchanged"},
	{command: "restore", flag: "--start", excludes: "--root"},
	{command: "restore", flag: "--name", needs: "--start"},
	{command: "restore", flag: "--wait", needs: "--start"},
	{command: "restore", flag: "--timeout", needs: "--start"},
	{command: "simulate", flag: "--replace", needs: "--load"},
	{command: "status", flag: "--links", excludes: "--watch --node --resource --survival"},
}

// checkFlags refuses flags that the chosen form of a command would ignore.
func checkFlags(c *cobra.Command, args []string) error {
	given := func(name string) bool {
		if flag, ok := strings.CutPrefix(name, "--"); ok {
			return c.Flags().Changed(flag) && c.Flag(flag).Value.String() != "false"
		}
		return len(args) > 0
	}
	for _, r := range flagRules {
		if c.CommandPath() != face.Program+" "+r.command || !given(r.flag) {
			continue
		}
		if r.needs != "" && !given(r.needs) {
			return fmt.Errorf("%s requires %s", r.flag, r.needs)
		}
		others := strings.Fields(r.excludes)
		if i := slices.IndexFunc(others, given); i >= 0 {
			return fmt.Errorf("%s cannot be combined with %s", r.flag, others[i])
		}
	}
	return nil
}
