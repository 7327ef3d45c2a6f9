package command

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/editdist"
	"mainstay/internal/face"
)

// Words that people use for the same action.
const (
	adding   = "add create new define"
	removing = "delete remove rm del destroy drop"
	listing  = "list ls status state"
	showing  = "show get describe info inspect view cat dump config"
	changing = "set update modify change edit"
)

// Guess leads from words that are not subcommands of a parent to the command that does the job.
type Guess struct{ Parent, Words, Command string }

// Guesses lists what similar spelling would not find. The first match counts.
func Guesses() []Guess {
	return []Guess{
		{"", adding, "resource create"},
		{"", removing, "resource delete"},
		{"", "list ls ps state info show get top mon monitor watch", "status"},
		{"", "service services rsc res", "resource"},
		{"", "host hosts member members", "node"},
		{"", "vip ip unit systemd", "resource protect"},
		{"", "ra agent", "resource agents"},
		{"", "stonith fencing", "fence"},
		{"", "log logs events journal", "history"},
		{"", "health check verify diagnose", "doctor"},
		{"", "why", "explain"},
		{"", "setup bootstrap install", "init"},
		{"", "failover switchover", "resource move"},
		{"", "drain evacuate cordon", "node standby"},
		{"", "leave", "node remove"},
		{"", "quorum links", "status --links"},
		{"", "upgrade update", "replace-daemon"},
		{"", "ui gui web dashboard login", "console open"},
		{"", "undo revert", "configure rollback"},
		{"", "apply", "configure load"},
		{"", "constraint constraints location colocation order property properties group", "configure edit"},
		{"", "test", "drill"},
		{"resource", adding + " group clone", "resource create"},
		{"resource", removing, "resource delete"},
		{"resource", listing, "resource list"},
		{"resource", showing, "resource show"},
		{"resource", changing + " param meta op unset", "resource set"},
		{"resource", "types providers standards classes list-agents", "resource agents"},
		{"resource", "enable up", "resource start"},
		{"resource", "disable down", "resource stop"},
		{"resource", "migrate relocate failover switchover", "resource move"},
		{"resource", "unban unmove unmigrate", "resource clear"},
		{"resource", "reset retry failcount", "resource cleanup"},
		{"resource", "maintenance pause", "resource unmanage"},
		{"resource", "log logs why", "explain"},
		{"node", adding, "invite"},
		{"node", removing + " leave", "node remove"},
		{"node", listing + " " + showing, "node list"},
		{"node", changing, "node attribute"},
		{"node", "drain evacuate cordon offline disable", "node standby"},
		{"node", "unstandby undrain uncordon resume enable", "node online"},
		{"node", "unmaintenance", "node ready"},
		{"node", "start", "cluster start"},
		{"node", "stop shutdown", "cluster stop"},
		{"node", "reboot restart", "patch --reboot --node"},
		{"cluster", "create new setup bootstrap", "init"},
		{"cluster", "add add-node", "invite"},
		{"cluster", "remove remove-node leave", "node remove"},
		{"cluster", listing + " " + showing, "status"},
		{"cluster", "health check", "doctor"},
		{"config", listing + " export " + showing, "configure show"},
		{"config", changing, "configure edit"},
		{"config", "diff", "configure diff"},
		{"configure", listing + " export " + showing, "configure show"},
		{"configure", adding + " primitive", "resource create"},
		{"configure", removing, "resource delete"},
		{"configure", changing + " property", "configure edit"},
		{"configure", "import", "configure load"},
		{"configure", "check verify", "configure validate"},
		{"configure", "history log", "configure versions"},
		{"fence", adding + " setup configure device", "resource create"},
		{"fence", removing, "resource delete"},
		{"fence", listing + " devices " + showing, "resource show"},
		{"fence", "agents", "resource agents fence"},
		{"fence", "test", "drill --fence"},
		{"ticket", listing + " " + showing, "ticket"},
	}
}

// LookUpGuess returns the command that Guesses has for a word after c, or "".
func LookUpGuess(c *cobra.Command, word string) string {
	parent := strings.TrimSpace(strings.TrimPrefix(c.CommandPath(), face.Program))
	for _, g := range Guesses() {
		if g.Parent == parent && slices.Contains(strings.Fields(g.Words), word) {
			return face.Program + " " + g.Command
		}
	}
	return ""
}

// suggest returns the commands that a word after c may stand for. Meaning comes before spelling, which
// would lead from "delete" to "demote".
func suggest(c *cobra.Command, word string) []string {
	word = strings.ToLower(word)
	if guess := LookUpGuess(c, word); guess != "" {
		return []string{guess}
	}
	isNamed := func(x *cobra.Command) bool {
		return x.Name() == word || x.Name()+"s" == word || x.HasAlias(word) || slices.Contains(x.SuggestFor, word)
	}
	isSynonym := func(x *cobra.Command) bool { return areSynonyms(x.Name(), word) }
	isMisspelt := func(x *cobra.Command) bool {
		limit := min(2, (len(word)+2)/4)
		return editdist.Distance(word, x.Name(), limit+1) <= limit || word != "" && strings.HasPrefix(x.Name(), word)
	}
	var nested []*cobra.Command
	for _, family := range c.Root().Commands() {
		if family.GroupID == GroupManage {
			nested = append(nested, family.Commands()...)
		}
	}
	for _, found := range [][]string{
		selectPaths(c.Commands(), isNamed), selectPaths(c.Commands(), isSynonym),
		selectPaths(c.Root().Commands(), isNamed), selectPaths(nested, isNamed), selectPaths(c.Commands(), isMisspelt),
	} {
		if len(found) > 0 {
			return found
		}
	}
	return nil
}

func areSynonyms(a, b string) bool {
	return slices.ContainsFunc([]string{adding, removing, listing + " " + showing, changing}, func(words string) bool {
		return slices.Contains(strings.Fields(words), a) && slices.Contains(strings.Fields(words), b)
	})
}

func selectPaths(commands []*cobra.Command, matches func(*cobra.Command) bool) (paths []string) {
	for _, c := range commands {
		if c.IsAvailableCommand() && matches(c) {
			paths = append(paths, c.CommandPath())
		}
	}
	return paths
}

// Unknown returns the error for an unknown subcommand of c, with the commands that may be meant.
func Unknown(c *cobra.Command, name string) error {
	hint := ""
	if found := suggest(c, name); len(found) > 0 {
		hint = `; did you mean "` + strings.Join(found, `" or "`) + `"?`
	}
	return face.Failf(face.Usage, "unknown command %q%s\n  remedy: see \"%s --help\"",
		c.CommandPath()+" "+name, hint, c.CommandPath())
}
