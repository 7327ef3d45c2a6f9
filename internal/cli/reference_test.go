package cli

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"mainstay/cib/option"
	"mainstay/conf"
)

// TestReference fails when docs/reference.md is not what the code says; -rewrite writes it.
func TestReference(t *testing.T) {
	const file = "../../docs/reference.md"
	want := referencePage()
	if f := flag.Lookup("rewrite"); f != nil && f.Value.String() == "true" {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if string(got) != want {
		t.Errorf("%s is stale; go test ./internal/cli -run TestReference -rewrite writes it", file)
	}
}

// referencePage is the page about the keys of the configuration file and the cluster options.
func referencePage() string {
	var b strings.Builder
	b.WriteString(`# Configuration reference

Written by the program (` + "`go test ./internal/cli -run TestReference -rewrite`" + `). ` +
		"`mainstay config check`" + ` shows the values in effect on a node.

## Configuration file

` + "`/etc/mainstay/cluster.conf`, else `/etc/corosync/corosync.conf`; [corosync-conf.md](corosync-conf.md) has what to know about it. Numbers are milliseconds where it says ms." + "\n")
	section := ""
	var gone []string
	finish := func() {
		if len(gone) > 0 {
			fmt.Fprintf(&b, "\nAccepted without effect: %s.\n", strings.Join(gone, ", "))
		}
		gone = nil
	}
	for _, k := range conf.Reference() {
		if k.Section != section {
			finish()
			section = k.Section
			fmt.Fprintf(&b, "\n### %s\n\n| key | values | default | meaning |\n| --- | --- | --- | --- |\n", section)
		}
		if k.Gone {
			gone = append(gone, "`"+k.Name+"`")
			continue
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", k.Name, k.Values, k.Default, k.What)
	}
	finish()
	b.WriteString("\n## Cluster options\n\nSet with `mainstay crm configure property NAME=VALUE`, `pcs property set` or `crm_attribute`. " +
		"If an option is set under both of its names, the name from Pacemaker 3.0.2 (`fencing-enabled`, not `stonith-enabled`) takes precedence, " +
		"and validation warns if the values differ.\n\n| option | default | meaning |\n| --- | --- | --- |\n")
	gone = writeOptions(&b, option.Cluster)
	finish()
	b.WriteString("\n## Meta-attributes\n\nA resource's own value takes precedence over that of its template, then its group, clone or bundle, then `rsc_defaults`." +
		"\n\n| attribute | default | meaning |\n| --- | --- | --- |\n")
	gone = writeOptions(&b, option.Resource)
	finish()
	return b.String()
}

// writeOptions writes a table row for each option that has an effect, and returns the others.
func writeOptions(b *strings.Builder, scope option.Scope) (ignored []string) {
	for _, o := range scope.Documented() {
		name, also := "`"+o.ShellName()+"`", ""
		for _, other := range o.Names() {
			if other != o.ShellName() {
				also += " (also `" + other + "`)"
			}
		}
		if o.Help == "" {
			ignored = append(ignored, name+also)
			continue
		}
		fmt.Fprintf(b, "| %s | %s | %s%s |\n", name, o.Default, o.Help, also)
	}
	return ignored
}
