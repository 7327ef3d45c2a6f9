package cli

import (
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/internal/check/facetest"
	"mainstay/internal/face"
	"mainstay/shell/crm"
)

var sweepStep = flag.Int("sweep-step", 499, "TestDamagedCIB runs every Nth pair of command and damage; 1 runs all")

// fileCommands are the commands that read a CIB file, besides those in the recordings of the shells.
const fileCommands = `cibadmin -Q
cibadmin -Q -U ann --show-access
cibadmin -Q -A //primitive -e
cibadmin -C -o constraints -X '<rsc_location id="new" rsc="a" node="n1" score="5"/>'
cibadmin -M -X '<primitive id="a" description="x"/>'
cibadmin -D -X '<primitive id="b"/>'
cibadmin -R -x intact.xml
cibadmin -E -f
cibadmin --bump
cibadmin --upgrade -f
cibadmin --md5-sum-versioned -x cib.xml
crm_attribute -n x -v 1
crm_attribute -N n1 -n site -G
crm_attribute -N n1 -l reboot -n x -v 1
crm_attribute -t rsc_defaults -n x -v 1
crm_attribute -N n1 -P . -D
crm_standby -N n1 -v on
crm_failcount -G -r a -N n1
crm_diff -o intact.xml -n cib.xml
crm_diff -o cib.xml -n intact.xml --no-version
crm_mon -1 -rfotAnRL --show-description
crm_mon -1 -b
crm_mon --output-as=xml
crm_mon -1 --output-as=html
crm_resource -L
crm_resource -l
crm_resource -O
crm_resource -r g -q
crm_resource -r a -W
crm_resource -r a -A
crm_resource -r p-clone -a
crm_resource -r a -Y
crm_resource -Y --output-as=xml
crm_resource -r g -m -p target-role -v Stopped --recursive
crm_resource -r c -m -g target-role
crm_resource -r a -p x -v 1
crm_resource -r a -m -d priority
crm_resource -r a -M
crm_resource -r p-clone -M -N n2 --promoted
crm_resource -r g -B
crm_resource -r b -U --expired
crm_resource -r a -C
crm_resource -R
crm_resource -r a -N n1 --digests
crm_resource -r b -t primitive -D
crm_rule -c -r old-rule -r l2-rule
crm_simulate -x cib.xml -SsUA
crm_simulate -x cib.xml -S -f n1 -g T -i a_monitor_10000@n1=7 --output-as=xml
crm_simulate -L -R -u n3 -d n2 -G graph.xml -D graph.dot
crm_ticket -L
crm_ticket -t T -g --force
crm_ticket -t T -c
crm_verify -x cib.xml -V
crm_verify -L
crmadmin -N
mainstay crm -F configure erase
mainstay crm -F configure load xml replace cib.xml
mainstay crm -F configure load xml update intact.xml
mainstay crm cibstatus load cib.xml
mainstay pcs -f intact.xml cluster cib-push cib.xml
mainstay pcs -f intact.xml cluster cib-push cib.xml --config
mainstay pcs -f intact.xml cluster cib-push cib.xml scope=resources
mainstay pcs -f intact.xml cluster cib-push cib.xml diff-against=intact.xml
mainstay pcs -f cib.xml cluster cib-push intact.xml scope=constraints
mainstay pcs -f cib.xml cluster cib-push intact.xml diff-against=cib.xml
mainstay pcs -f cib.xml cluster edit scope=constraints
mainstay status
mainstay status -o json
mainstay explain a
mainstay explain p-clone n2
mainstay explain n1
mainstay survival
mainstay simulate
mainstay plan resource stop a
mainstay plan node standby n1
mainstay plan crm configure delete b
mainstay resource move a n2
mainstay resource ban g n1
mainstay resource stop p-clone
mainstay node standby n1
mainstay configure show
mainstay configure validate cib.xml
mainstay configure load cib.xml
mainstay configure load intact.xml
mainstay migrate check --crm-simulate /bin/false cib.xml
mainstay rehearse cib.xml --list
mainstay rehearse cib.xml --explain power:n1`

// fileCommand is a command line, and the document on which it makes sense.
type fileCommand struct {
	args  []string
	stdin string
	doc   *cib.Elem
	// sealed keeps a recorded command from starting programs and opening other files.
	sealed bool
}

// cibBench runs commands on damaged CIB files in a scratch directory.
type cibBench struct {
	commands []fileCommand
	ocfRoot  string
}

// unusualParts adds the constructs that the documents of the recordings lack.
const unusualParts = `<resources>
<template id="tpl" class="ocf" provider="walk" type="Plain"><operations id="ops"><op id="tpl-op" name="monitor" interval="5s"/></operations></template>
<primitive id="derived" template="tpl"><meta_attributes id-ref="a-meta_attributes"/><operations id-ref="ops"/>
<instance_attributes id="ruled"><rule id="when" score="1"><date_expression id="when-e" operation="date_spec"><date_spec id="when-s" hours="9-16"/></date_expression></rule></instance_attributes></primitive>
<primitive id="distant" class="ocf" provider="pacemaker" type="remote"/>
<clone id="many"><meta_attributes id="many-meta"><nvpair id="many-max" name="clone-max" value="2"/></meta_attributes><primitive id="each" template="tpl"/></clone>
<bundle id="box"><podman image="i" replicas="2"/><network control-port="3121"><port-mapping id="box-port" port="80"/></network>
<storage><storage-mapping id="box-dir" source-dir="/a" target-dir="/b"/></storage><primitive id="boxed" class="ocf" provider="walk" type="Plain"/></bundle>
</resources>`

func newCIBBench(tb testing.TB) *cibBench {
	read := func(name string) string {
		text, err := os.ReadFile(name)
		if err != nil {
			tb.Fatal(err)
		}
		return string(text)
	}
	parse := func(text string) *cib.Elem {
		root, err := cib.ParseString(text)
		if err != nil {
			tb.Fatal(err)
		}
		return root
	}
	enrich := func(root *cib.Elem) *cib.Elem {
		c := root.Child("configuration")
		return root.Put(c.Put(c.Child("resources").Append(parse(unusualParts).Kids()...)))
	}
	pcsDoc, crmDoc := enrich(parse(read("testdata/pcs/cib.xml"))), enrich(parse(read("../compat/crmshell/testdata/cib.xml")))
	ocfRoot, err := filepath.Abs("testdata/pcs/ocf")
	if err != nil {
		tb.Fatal(err)
	}
	b := &cibBench{ocfRoot: ocfRoot}
	for line := range strings.Lines(fileCommands) {
		b.commands = append(b.commands, fileCommand{args: splitShellWords(strings.TrimSpace(line)), doc: pcsDoc})
	}
	for line := range strings.Lines(read("testdata/pcs/forms.txt")) {
		form, _, _ := strings.Cut(strings.TrimSpace(line), " ## ")
		if form, _, _ = strings.Cut(form, " && "); form != "" && form[0] != '#' && form[0] != '!' {
			b.commands = append(b.commands, fileCommand{args: splitShellWords("mainstay pcs -f cib.xml " + form), doc: pcsDoc, sealed: true})
		}
	}
	for line := range strings.SplitSeq(read("../compat/crmshell/testdata/walk.txt"), "\n") {
		switch {
		case line == "" || line[0] == '#' || line[0] == '\t':
		case strings.Contains(line, " ;; "):
			b.commands = append(b.commands, fileCommand{args: []string{"mainstay", "crm"}, stdin: strings.ReplaceAll(line, " ;; ", "\n") + "\n", doc: crmDoc, sealed: true})
		default:
			b.commands = append(b.commands, fileCommand{args: crm.Words("mainstay crm " + strings.TrimPrefix(line, "= ")), doc: crmDoc, sealed: true})
		}
	}
	return b
}

// run runs a command on a damaged document in the working directory. It fails the test if the
// command panics or leaves something in the file that is not XML.
func (b *cibBench) run(t *testing.T, c fileCommand, damage string, doc *cib.Elem) (code face.Code, stderr string) {
	for name, e := range map[string]*cib.Elem{"cib.xml": doc, "intact.xml": c.doc} {
		if err := os.WriteFile(name, e.AppendXML(nil, true), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	defer func() {
		if p := recover(); p != nil {
			t.Errorf("%s: %q %q panics: %v\n%s", damage, c.args, c.stdin, p, debug.Stack())
		}
	}()
	var errs strings.Builder
	vars := map[string]string{"OCF_ROOT": b.ocfRoot, "CIB_file": "cib.xml", "CIB_shadow_dir": ".", "HOME": ".", "TMPDIR": ".", "EDITOR": "true"}
	env := &face.Env{Stdin: strings.NewReader(c.stdin), Stdout: io.Discard, Stderr: &errs, Now: facetest.Now, Socket: "none.sock", Sealed: c.sealed,
		Getenv: func(name string) string { return vars[name] }}
	code = Run(t.Context(), env, c.args)
	if _, err := cib.ParseString(readTestFile(t, ".", "cib.xml")); err != nil {
		t.Errorf("%s: %q %q corrupts the file: %v", damage, c.args, c.stdin, err)
	}
	if strings.Contains(errs.String(), "runtime error") { // a panic that the command caught
		t.Errorf("%s: %q %q: %s", damage, c.args, c.stdin, errs.String())
	}
	return code, errs.String()
}

// A damage replaces an element with any number of others.
type damage func(e, parent *cib.Elem) []*cib.Elem

func damages() map[string]damage {
	setAttributes := func(value func(e, parent *cib.Elem) string, applies func(cib.Attr) bool) damage {
		return func(e, parent *cib.Elem) []*cib.Elem {
			out := e
			for _, a := range e.Attrs() {
				if applies(a) {
					out = out.With(a.Name, value(e, parent))
				}
			}
			return []*cib.Elem{out}
		}
	}
	constant := func(s string) func(_, _ *cib.Elem) string { return func(_, _ *cib.Elem) string { return s } }
	notID := func(a cib.Attr) bool { return a.Name != "id" }
	isID := func(a cib.Attr) bool { return a.Name == "id" }
	isNumber := func(a cib.Attr) bool { return notID(a) && strings.IndexAny(a.Value, "0123456789") == 0 }
	return map[string]damage{
		"missing":    func(_, _ *cib.Elem) []*cib.Elem { return nil },
		"twice":      func(e, _ *cib.Elem) []*cib.Elem { return []*cib.Elem{e, e} },
		"empty":      func(e, _ *cib.Elem) []*cib.Elem { return []*cib.Elem{e.WithKids(nil)} },
		"unwrapped":  func(e, _ *cib.Elem) []*cib.Elem { return e.Kids() },
		"nested":     func(e, _ *cib.Elem) []*cib.Elem { return []*cib.Elem{e.Append(e)} },
		"without id": func(e, _ *cib.Elem) []*cib.Elem { return []*cib.Elem{e.Without("id")} },
		"only id":    func(e, _ *cib.Elem) []*cib.Elem { return []*cib.Elem{e.WithAttrs(nil).With("id", e.ID())} },
		"cyclic": func(e, _ *cib.Elem) []*cib.Elem {
			return []*cib.Elem{e.With("id-ref", e.ID()).With("template", e.ID())}
		},
		"parent's id":    setAttributes(func(_, parent *cib.Elem) string { return parent.ID() }, isID),
		"dangling id":    setAttributes(constant("nosuch"), isID),
		"dangling":       setAttributes(constant("nosuch"), notID),
		"self-referring": setAttributes(constant("a"), notID),
		"blank":          setAttributes(constant(""), notID),
		"negative":       setAttributes(constant("-1"), isNumber),
		"huge":           setAttributes(constant("2147483647"), isNumber),
		"overflowing":    setAttributes(constant("9223372036854775807"), isNumber),
	}
}

// apply damages the elements that a filter selects.
func (d damage) apply(root *cib.Elem, selects func(*cib.Elem) bool) *cib.Elem {
	var visit func(e *cib.Elem) *cib.Elem
	visit = func(e *cib.Elem) *cib.Elem {
		var kids []*cib.Elem
		for _, kid := range e.Kids() {
			if selects(kid) {
				kids = append(kids, d(visit(kid), e)...)
			} else {
				kids = append(kids, visit(kid))
			}
		}
		return e.WithKids(kids)
	}
	if all := visit(cib.New("file").Append(root)).Kids(); len(all) > 0 {
		return all[0]
	}
	return cib.New("nothing")
}

// TestDamagedCIB runs the recorded command lines on files in which all elements of one name have
// the same damage.
func TestDamagedCIB(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short")
	}
	b, all := newCIBBench(t), damages()
	t.Chdir(t.TempDir())
	names := map[string]bool{}
	b.commands[0].doc.Walk(func(e *cib.Elem) bool { names[e.Name()] = true; return true })
	pair := 0
	for _, kind := range slices.Sorted(maps.Keys(all)) {
		for _, name := range slices.Sorted(maps.Keys(names)) {
			t.Run(kind+" "+name, func(t *testing.T) {
				damaged := map[*cib.Elem]*cib.Elem{}
				for _, c := range b.commands {
					if damaged[c.doc] == nil {
						damaged[c.doc] = all[kind].apply(c.doc, func(e *cib.Elem) bool { return e.Name() == name })
					}
					if pair++; pair%*sweepStep == 0 && !damaged[c.doc].Equal(c.doc) {
						b.run(t, c, kind+" "+name, damaged[c.doc])
					}
				}
			})
		}
	}
}

// FuzzDamagedCIB combines damages to single elements. Each three bytes select a damage and an element.
func FuzzDamagedCIB(f *testing.F) {
	b, all := newCIBBench(f), damages()
	kinds := slices.Sorted(maps.Keys(all))
	for i := range kinds {
		f.Add(uint16(i*89), []byte{byte(i), 0, byte(i * 11), byte(i + 5), 0, byte(i*7 + 20)})
	}
	f.Fuzz(func(t *testing.T, command uint16, choices []byte) {
		t.Chdir(t.TempDir())
		c := b.commands[int(command)%len(b.commands)]
		doc, done := c.doc, ""
		for choice := range slices.Chunk(choices[:min(len(choices)/3, 8)*3], 3) {
			var elements []*cib.Elem
			doc.Walk(func(e *cib.Elem) bool { elements = append(elements, e); return true })
			kind, target := kinds[int(choice[0])%len(kinds)], elements[(int(choice[1])<<8|int(choice[2]))%len(elements)]
			doc = all[kind].apply(doc, func(e *cib.Elem) bool { return e == target })
			done += fmt.Sprintf("%s %s %s, ", kind, target.Name(), target.ID())
		}
		b.run(t, c, done, doc)
	})
}

// These pairs panicked, and the sample of TestDamagedCIB may miss them.
func TestMissingElements(t *testing.T) {
	b := newCIBBench(t)
	t.Chdir(t.TempDir())
	for line, name := range map[string]string{
		"mainstay pcs -f cib.xml resource disable both":       "primitive",
		"mainstay pcs -f intact.xml cluster cib-push cib.xml": "configuration",
		"crm_simulate -L -R -u n3":                            "nodes",
		"mainstay crm -F configure erase":                     "nodes",
	} {
		c := fileCommand{args: strings.Fields(line), doc: b.commands[0].doc}
		b.run(t, c, "missing "+name, damages()["missing"].apply(c.doc, func(e *cib.Elem) bool { return e.Name() == name }))
	}
}

// pcs and crmsh refuse a file that holds one section of a CIB with exit code 1, and leave it alone.
func TestScopedCIBFileIsRefused(t *testing.T) {
	b := newCIBBench(t)
	t.Chdir(t.TempDir())
	whole := b.commands[0].doc
	for _, part := range []*cib.Elem{whole.Child("configuration"), whole.Path("configuration", "resources"), whole.Child("status"), whole.WithKids(nil)} {
		for line, want := range map[string]face.Code{
			"mainstay pcs -f cib.xml resource config":                    face.Error,
			"mainstay pcs -f cib.xml property set maintenance-mode=true": face.Error,
			"mainstay crm configure show":                                face.Error,
			"mainstay crm configure property maintenance-mode=true":      face.Error,
			"mainstay resource stop a":                                   face.BadConfig,
			"crm_attribute -n x -v 1":                                    face.BadConfig,
			"cibadmin --bump":                                            face.BadConfig,
		} {
			code, stderr := b.run(t, fileCommand{args: strings.Fields(line), doc: whole}, part.Name(), part)
			if code != want || !strings.Contains(stderr, "cib.xml is not a complete CIB") {
				t.Errorf("<%s>: %s: exit code %d, want %d: %s", part.Name(), line, code, want, stderr)
			}
			if readTestFile(t, ".", "cib.xml") != part.String() {
				t.Errorf("<%s>: %s changed the file", part.Name(), line)
			}
		}
	}
}

// A document without a schema may lack its configuration, so every command must cope with that.
func TestBareCIB(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short")
	}
	b := newCIBBench(t)
	t.Chdir(t.TempDir())
	bare := cib.New("cib", cib.Attr{Name: "validate-with", Value: "none"})
	for _, c := range b.commands {
		b.run(t, c, "bare", bare)
	}
}
