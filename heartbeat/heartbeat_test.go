package heartbeat

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"mainstay/conf"
	"mainstay/shell/crm"
)

// machine is one on which Debian's services are installed.
func machine(name string) Host {
	last := map[string]string{"alpha": "1", "beta": "2", "gamma": "3"}[name]
	return Host{
		Name:  name,
		Addrs: map[string][]string{"eth0": {"192.0.2." + last}, "eth1": {"198.51.100." + last}},
		Names: map[string]string{"alpha": "192.0.2.1", "beta": "192.0.2.2", "gamma": "192.0.2.3"},
		Unit: func(name string) string {
			if slices.Contains([]string{"apache2", "mariadb", "nova-compute", "postfix"}, name) {
				return "systemd:" + name
			}
			return ""
		},
	}
}

// split takes a story's files apart: each begins with "== NAME".
func split(text string) (f Files) {
	for part := range strings.SplitSeq("\n"+text, "\n== ") {
		name, rest, _ := strings.Cut(part, "\n")
		switch name {
		case "ha.cf":
			f.Main = rest
		case "haresources":
			f.Resources = rest
		case "authkeys":
			f.Keys = rest
		}
	}
	return f
}

// TestStories takes files over and prints what became of them.
func TestStories(t *testing.T) {
	datadriven.RunTest(t, "testdata/take.story", func(t *testing.T, d *datadriven.TestData) string {
		host := "alpha"
		d.MaybeScanArgs(t, "on", &host)
		s, err := Read(split(d.Input))
		if err != nil {
			return err.Error() + "\n"
		}
		return checked(t, s, machine(host))
	})
}

// checked prints a translation that the programs which read it take.
func checked(t *testing.T, s *Setup, h Host) string {
	t.Helper()
	config, resources := s.Config(h), s.Resources(h)
	if _, problems := conf.Parse([]byte(config), "cluster.conf"); slices.ContainsFunc(problems, func(p conf.Problem) bool { return p.Key != "totem.stall_tolerance" || p.Severity == conf.Error }) {
		t.Errorf("%v in\n%s", problems, config)
	}
	if _, problems := crm.Parse(resources); len(problems) > 0 {
		t.Errorf("%v in\n%s", problems, resources)
	}
	var b strings.Builder
	for _, n := range s.Notes {
		fmt.Fprintf(&b, "%s:%d %s\n  %s%s\n", n.File, n.Line, n.Text, map[bool]string{true: "TO DO: "}[n.Open], n.Now)
		if n.Now == "" {
			t.Errorf("nothing is said of %s:%d %s", n.File, n.Line, n.Text)
		}
	}
	return b.String() + "--\n" + config + "--\n" + resources
}

// TestPairs writes the files of pairs, and refuses those that cannot be.
func TestPairs(t *testing.T) {
	datadriven.RunTest(t, "testdata/pair.story", func(t *testing.T, d *datadriven.TestData) string {
		p := Pair{Master: Machine{Name: "alpha", Address: "192.0.2.1"}, Slave: Machine{Name: "beta", Address: "192.0.2.2"}, Device: "eth0", Failback: true}
		d.MaybeScanArgs(t, "slave", &p.Slave.Name)
		d.MaybeScanArgs(t, "service", &p.Service)
		d.MaybeScanArgs(t, "address", &p.Address)
		if d.HasArg("database") {
			p.Database = &Database{Name: "nova_bm", User: "replicator", Password: "secret"}
		}
		s, err := p.Setup()
		if err != nil {
			return err.Error() + "\n"
		}
		return checked(t, s, p.Host(machine("alpha").Unit))
	})
}

// FuzzRead has whatever can be read translated into files that can be read.
func FuzzRead(f *testing.F) {
	text, err := os.ReadFile(filepath.Join("testdata", "take.story"))
	if err != nil {
		f.Fatal(err)
	}
	for part := range strings.SplitSeq(string(text), "\n----\n") {
		files := split(part)
		f.Add(files.Main, files.Resources)
	}
	if text, err = os.ReadFile(filepath.Join("testdata", "every.cf")); err != nil {
		f.Fatal(err)
	}
	f.Add(string(text), "alpha drbddisk::r0\nn1 ping")
	f.Fuzz(func(t *testing.T, main, resources string) {
		s, err := Read(Files{Main: strings.ToValidUTF8(main, "?"), Resources: strings.ToValidUTF8(resources, "?")})
		var bad *Error
		if err != nil && !errors.As(err, &bad) {
			t.Fatalf("%v has no line", err)
		}
		if err == nil {
			checked(t, s, machine("alpha"))
		}
	})
}
