package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/internal/plan"
)

// flagSynonyms are accepted in both directions, so that similar commands take the same flags.
var flagSynonyms = [][2]string{{"down", "node-down"}, {"up", "node-up"}, {"look", "read-only"}}

// harmonizeFlags adds the synonyms to a tree, and the second meaning of --force to its help.
func harmonizeFlags(c *cobra.Command) {
	flags, names := c.Flags(), map[string]string{}
	for _, pair := range flagSynonyms {
		for i, name := range pair {
			if f, other := flags.Lookup(name), pair[1-i]; f != nil && flags.Lookup(other) == nil {
				names[other], f.Usage = name, f.Usage+" (or --"+other+")"
			}
		}
	}
	if len(names) > 0 {
		flags.SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
			if declared, ok := names[name]; ok {
				name = declared
			}
			return pflag.NormalizedName(name)
		})
	}
	if f := flags.Lookup("force"); f != nil && flags.Lookup("wait") != nil && flags.Lookup("missing-agents") != nil {
		f.Usage += "; also applies the change without quorum"
	}
	for _, sub := range c.Commands() {
		harmonizeFlags(sub)
	}
}

// explainFlagError blames a wrong command before its flags, and otherwise suggests another flag.
func explainFlagError(c *cobra.Command, err error) error {
	if unknown := checkSubcommand(c, c.Flags().Args()); unknown != nil {
		return unknown
	}
	if name, ok := strings.CutPrefix(err.Error(), "unknown flag: --"); ok {
		if meant := suggestFlag(c, name); meant != "" {
			err = fmt.Errorf("%w; did you mean %q?", err, meant)
		}
	}
	return face.Failf(face.Usage, "%v\n  remedy: see \"%s --help\"", err, c.CommandPath())
}

func suggestFlag(c *cobra.Command, name string) string {
	words := strings.Fields(c.CommandPath())
	switch {
	case (name == "json" || name == "format") && c.Flags().ShorthandLookup("o") != nil:
		return "-o json"
	case name == "dry-run" && plan.CanPlan(words):
		return face.Program + " plan -- " + strings.Join(words[1:], " ") + " ..."
	case (name == "ip" || name == "vip") && c.Flags().Lookup("address") != nil:
		return "--address"
	}
	var names []string
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	})
	if near := cib.Nearest(name, names); near != "" {
		return "--" + near
	}
	return ""
}
