package promises

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/cli"
	"mainstay/internal/face"
)

// offers lists what this build offers, sorted, a line each. The help page omits "mainstay sim",
// so that is asked by name.
func offers(t *testing.T) []string {
	p := &program{dir: t.TempDir()}
	out := slices.Concat(p.commands("mainstay"), p.commands("mainstay sim"), p.exitCodes(), p.tools(t), p.shells(t), p.keys(t), options(), api(t))
	slices.Sort(out)
	return slices.Compact(out)
}

// program runs this build's commands in this process.
type program struct {
	dir string
	cib string // the document that stands for the cluster
}

// run returns what a command prints, wherever it prints it.
func (p *program) run(args ...string) string {
	var out bytes.Buffer
	env := &face.Env{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Now: time.Now, Socket: filepath.Join(p.dir, "no.sock"),
		Getenv: func(name string) string {
			if name == "CIB_file" {
				return p.cib
			}
			return ""
		}}
	cli.Run(context.Background(), env, args)
	return out.String()
}

var (
	subcommand = regexp.MustCompile(`^  ([a-z][a-z0-9-]*) `)
	flagLine   = regexp.MustCompile(`^ +(?:(-[^-\s,]), )?(--[a-z0-9][a-z0-9-]*)?`)
)

// commands lists a command, its flags and all below it, as its help page tells them.
func (p *program) commands(name string) []string {
	out := []string{"command " + name}
	section := ""
	_, page, _ := strings.Cut(p.run(append(strings.Fields(name), "--help")...), "\nUsage:\n")
	for line := range strings.Lines(page) {
		line = strings.TrimRight(line, "\n")
		if strings.HasSuffix(line, ":") && !strings.HasPrefix(line, " ") {
			section = line
			continue
		}
		switch section {
		case "", "Examples:", "Global Flags:", "Additional help topics:":
		case "Flags:":
			out = append(out, flags("flag "+name, line)...)
		default:
			if m := subcommand.FindStringSubmatch(line); m != nil && m[1] != "help" {
				out = append(out, p.commands(name+" "+m[1])...)
			}
		}
	}
	return out
}

// flags lists the names of the flag that a line of a help page is about.
func flags(owner, line string) []string {
	var out []string
	if m := flagLine.FindStringSubmatch(line); m != nil {
		for _, name := range m[1:] {
			if name != "" {
				out = append(out, owner+" "+name)
			}
		}
	}
	return out
}

var exitCode = regexp.MustCompile(`(?m)^ +(\d+)  ([A-Z_]+) `)

func (p *program) exitCodes() []string {
	var out []string
	for _, m := range exitCode.FindAllStringSubmatch(p.run("mainstay", "help", "exit-codes"), -1) {
		out = append(out, "exit code "+m[1]+" "+m[2])
	}
	return out
}

// tools lists Pacemaker's and Corosync's tools with their options.
func (p *program) tools(t *testing.T) []string {
	dir := filepath.Join(p.dir, "tools")
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	p.run("mainstay", "install-tools", dir, "--program", "/usr/sbin/mainstay")
	links, err := os.ReadDir(dir)
	if err != nil || len(links) == 0 {
		t.Fatalf("no tools: %v", err)
	}
	var out []string
	for _, l := range links {
		out = append(out, "tool "+l.Name())
		if strings.HasPrefix(l.Name(), "corosync-") {
			continue // theirs have no common form; package corotools compares them
		}
		for line := range strings.Lines(p.run(l.Name(), "--help")) {
			out = append(out, flags("option "+l.Name(), line)...)
		}
	}
	return out
}

var (
	pcsTopic = regexp.MustCompile(`^Usage: pcs ([a-z-]+)`)
	pcsLine  = regexp.MustCompile(`^ +\[?([a-z][a-z-]*(?: [a-z][a-z-]*)*)`)
	crmLine  = regexp.MustCompile(`^ *([a-z][a-z_-]+)`)
)

// shells lists the commands of the pcs and crm faces.
func (p *program) shells(t *testing.T) []string {
	var out []string
	for _, topic := range []string{"resource", "constraint", "stonith", "node", "cluster", "property", "acl", "alert", "tag", "quorum", "status", "config"} {
		name := ""
		for line := range strings.Lines(p.run("mainstay", "pcs", topic, "--help")) {
			if m := pcsTopic.FindStringSubmatch(line); m != nil {
				name = m[1]
			} else if m := pcsLine.FindStringSubmatch(line); m != nil && name == topic {
				out = append(out, "pcs "+name+" "+m[1])
			}
		}
	}
	p.cib = filepath.Join(p.dir, "cib.xml")
	if err := os.WriteFile(p.cib, []byte(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, level := range []string{"configure", "resource", "node", "cib", "ra", "site"} {
		for line := range strings.Lines(p.run("mainstay", "crm", level, "help")) {
			if m := crmLine.FindStringSubmatch(line); m != nil {
				out = append(out, "crm "+level+" "+m[1])
			}
		}
	}
	return out
}

// keys lists the keys of testdata/cluster.conf that the configuration file may have.
func (p *program) keys(t *testing.T) []string {
	text, err := os.ReadFile("testdata/cluster.conf")
	if err != nil {
		t.Fatal(err)
	}
	said := p.run("mainstay", "config", "check", "testdata/cluster.conf")
	if strings.Contains(said, "error: ") {
		t.Errorf("what was a configuration file is none:\n%s", said)
	}
	var out, path []string
	for line := range strings.Lines(string(text)) {
		switch line = strings.TrimSpace(line); {
		case strings.HasSuffix(line, "{"):
			path = append(path, strings.TrimSpace(strings.TrimSuffix(line, "{")))
		case line == "}":
			path = path[:len(path)-1]
		default:
			name, _, isKey := strings.Cut(line, ":")
			if key := strings.Join(append(path, name), "."); isKey && !strings.Contains(said, key+": unknown key is ignored") {
				out = append(out, "key "+key)
			}
		}
	}
	return out
}

// options lists the cluster options and meta-attributes.
func options() []string {
	var out []string
	for _, name := range cib.ClusterOptionNames() {
		out = append(out, "cluster option "+name)
	}
	for _, name := range cib.MetaOptionNames() {
		out = append(out, "meta-attribute "+name)
	}
	return out
}
