package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mainstay/internal/face"
)

// TestReferenceOfCommands fails when docs/commands.md differs from the command tree; -rewrite
// regenerates it.
func TestReferenceOfCommands(t *testing.T) {
	checkGeneratedPage(t, "../../docs/commands.md", commandsPage(newRoot(newSession(&face.Env{}))))
}

// commandsPage lists the visible commands in the groups of the help page, and the exit codes.
func commandsPage(root *cobra.Command) string {
	var b strings.Builder
	b.WriteString("# Command reference\n\n" + generatedNote + "\n\n" +
		"This page lists the subcommands of `mainstay`. For examples and a description of each option, run `mainstay COMMAND --help` " +
		"or read the manual page `mainstay-COMMAND(8)`. The Pacemaker-compatible tools, `mainstay crm` and `mainstay pcs` " +
		"are described in [Pacemaker tools](tools.md).\n\n" +
		"The global option `--socket` selects the daemon's API socket. " +
		"The global option `--force` applies a change [without quorum](partitions.md#changes-without-quorum).\n")
	for _, group := range root.Groups() {
		fmt.Fprintf(&b, "\n## %s\n\n| Command | Description | Options |\n| --- | --- | --- |\n", strings.TrimSuffix(group.Title, ":"))
		for _, c := range root.Commands() {
			if c.GroupID == group.ID {
				writeCommandRows(&b, c)
			}
		}
	}
	b.WriteString("\n## Exit codes\n\n| Code | Name | Meaning |\n| --- | --- | --- |\n")
	for _, m := range face.Meanings() {
		fmt.Fprintf(&b, "| %d | `%s` | %s |\n", m.Code, m.Name, m.Text)
	}
	return b.String()
}

// writeCommandRows writes a table row for a command and for each command below it.
func writeCommandRows(b *strings.Builder, c *cobra.Command) {
	if !c.IsAvailableCommand() {
		return
	}
	var options []string
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && f.Name != "help" {
			options = append(options, "`--"+f.Name+"`")
		}
	})
	usage := strings.TrimPrefix(c.Parent().CommandPath()+" "+c.Use, face.Program+" ")
	escape := strings.NewReplacer("|", `\|`).Replace
	fmt.Fprintf(b, "| `%s` | %s | %s |\n", escape(usage), escape(c.Short), strings.Join(options, " "))
	for _, sub := range c.Commands() {
		writeCommandRows(b, sub)
	}
}
