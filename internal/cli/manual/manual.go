// Package manual generates the manual pages from the command tree.
package manual

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mainstay/conf"
	"mainstay/internal/face"
	"mainstay/internal/text/roff"
)

// Command returns the hidden command with which packages generate the manual pages.
func Command() *cobra.Command {
	return &cobra.Command{
		Use: "manual DIR", Short: "Write the manual pages to a directory", Hidden: true, Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			pages := Pages(c.Root())
			for _, name := range slices.Sorted(maps.Keys(pages)) {
				if err := os.WriteFile(filepath.Join(args[0], name), []byte(pages[name]), 0o644); err != nil {
					return &face.Failure{Code: face.CantCreate, Err: err}
				}
			}
			return nil
		},
	}
}

// Pages returns the manual pages by file name: an overview, one for each top-level command,
// and one for the configuration file.
func Pages(root *cobra.Command) map[string]string {
	pages := map[string]string{face.Program + "-cluster.conf.5": configurationPage()}
	var topics []*cobra.Command
	var b roff.Page
	b.Head(face.Program, "8", root.Short)
	b.Synopsis(root.Name() + " COMMAND [OPTION...]")
	b.Text("DESCRIPTION", root.Long)
	b.Section("COMMANDS")
	for _, c := range root.Commands() {
		switch {
		case c.IsAvailableCommand():
			b.Item(c.Name(), c.Short)
			pages[face.Program+"-"+c.Name()+".8"] = commandPage(c)
		case c.IsAdditionalHelpTopicCommand():
			topics = append(topics, c)
		}
	}
	b.Literal("EXAMPLES", root.Example)
	for _, c := range topics {
		b.Literal(strings.ToUpper(strings.ReplaceAll(c.Name(), "-", " ")), c.Long)
	}
	pages[face.Program+".8"] = b.String()
	return pages
}

// commandPage is the page of a command and all below it.
func commandPage(c *cobra.Command) string {
	var b roff.Page
	b.Head(face.Program+"-"+c.Name(), "8", c.Short)
	b.Synopsis(c.UseLine())
	writeCommand(&b, c)
	b.Section("SEE ALSO")
	b.Line(".BR %s (8)", face.Program)
	return b.String()
}

// writeCommand describes a command, then those below it.
func writeCommand(b *roff.Page, c *cobra.Command) {
	b.Text("DESCRIPTION", c.Long)
	if c.HasAvailableLocalFlags() {
		b.Section("OPTIONS")
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				writeOption(b, f)
			}
		})
	}
	b.Literal("EXAMPLES", c.Example)
	for _, sub := range c.Commands() {
		if sub.IsAvailableCommand() {
			b.Section(strings.ToUpper(strings.TrimPrefix(sub.CommandPath(), face.Program+" ")))
			b.Paragraphs(sub.Short + ".")
			b.Line(".PP\n.B %s", roff.Escape(sub.UseLine()))
			inner := roff.Page{Nested: true}
			writeCommand(&inner, sub)
			b.WriteString(inner.String())
		}
	}
}

// configurationPage is the page of the configuration file.
func configurationPage() string {
	var b roff.Page
	b.Head(face.Program+"-cluster.conf", "5", "cluster nodes, links and quorum configuration")
	b.Text("DESCRIPTION", "Mainstay reads /etc/mainstay/cluster.conf or, if that does not exist, /etc/corosync/corosync.conf. The syntax is that of corosync.conf(5). \""+face.Program+" config check\" shows the effective settings.")
	section := ""
	for _, k := range conf.Reference() {
		if k.Section != section {
			section = k.Section
			b.Section(strings.ToUpper(section))
		}
		text := k.What
		if k.Gone {
			text = "Has no effect: " + text
		} else if k.Default != "" {
			text += " (default: " + k.Default + ")"
		}
		b.Item(k.Name, text)
	}
	return b.String()
}

func writeOption(b *roff.Page, f *pflag.Flag) {
	kind, usage := pflag.UnquoteUsage(f)
	name := "--" + f.Name
	if f.Shorthand != "" {
		name = "-" + f.Shorthand + ", " + name
	}
	if kind != "" {
		name += " " + strings.ToUpper(kind)
	}
	if d := f.DefValue; d != "" && d != "false" && d != "0" && d != "[]" && d != "0s" && !strings.Contains(usage, "default") {
		usage += " (default " + d + ")"
	}
	b.Item(name, usage)
}
