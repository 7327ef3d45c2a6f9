package chaos

import (
	"slices"
	"strings"
	"testing"
)

func draw(t *testing.T, seed uint64, rounds int) Script {
	t.Helper()
	script, err := Draw(seed, rounds)
	if err != nil {
		t.Fatal(err)
	}
	return script
}

func drawMany(t *testing.T) (scripts []Script) {
	for seed := range uint64(400) {
		scripts = append(scripts, draw(t, seed, 8))
	}
	return scripts
}

func parse(t *testing.T, text string) Script {
	t.Helper()
	script, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return script
}

func TestScriptsCanBeReplayed(t *testing.T) {
	for seed, script := range drawMany(t)[:50] {
		text := script.String()
		if again := parse(t, text).String(); again != text {
			t.Fatalf("seed %d:\n%s\nis read as\n%s", seed, text, again)
		}
		if !strings.HasPrefix(text, draw(t, uint64(seed), 2).String()) {
			t.Fatalf("seed %d draws another script the second time", seed)
		}
	}
}

func TestSeedsReachEverything(t *testing.T) {
	var all strings.Builder
	for _, script := range drawMany(t) {
		all.WriteString(script.String())
	}
	wanted := []string{"slip=omit", "slip=repeat", "slip=interrupt", "slip=everywhere", AwaitService}
	for _, c := range listClusters() {
		for _, w := range listWorkloads() {
			if c.Members >= w.MinMembers {
				wanted = append(wanted, Setup{c, w}.String()+"\n")
			}
		}
	}
	for _, f := range listFaults() {
		wanted = append(wanted, "!"+f.Name)
	}
	catalog, err := parseTasks()
	if err != nil {
		t.Fatal(err)
	}
	for _, task := range catalog.Rounds {
		for _, step := range task.Steps {
			wanted = append(wanted, step.Command)
		}
	}
	for _, text := range wanted {
		if !strings.Contains(all.String(), text) {
			t.Errorf("no seed draws %q", text)
		}
	}
	if pairs := strings.Count(all.String(), "setup pair/"); pairs < 170 || pairs > 230 {
		t.Errorf("%d of 400 seeds draw a pair, want half", pairs)
	}
}

func TestParseNamesMistakes(t *testing.T) {
	for text, want := range map[string]string{
		"setup pair/oracle":             "line 1: unknown setup",
		"peer: true":                    "line 1: expected",
		"round x\nnode1: true":          "line 2: unknown role",
		"round x\npeer: !flood":         "unknown fault",
		"round x\npeer for=3: !freeze":  "positive duration",
		"round x\npeer harmless: true":  "unknown tag",
		"round x\nmainstay node online": "line 2: expected",
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestRolesFollowThePlacement(t *testing.T) {
	s := parse(t, "setup remote/paf\nround x node=host\npeer empty=$node: echo $active $standby $third $db $1 $(id) $$")
	b := s.Bind(s.Rounds[0], []string{"a", "b", "c", "d"}, newSample(0, "c:pg-ip d:app"), "b")
	step := b.Apply(s.Rounds[0].Steps[0])
	if step.String() != "peer empty=d: echo c a b pg $1 $(id) $$" || !slices.Equal(b.ListNodes(step), []string{"a"}) {
		t.Errorf("got %q on %v", step, b.ListNodes(step))
	}
}

func TestEditedScripts(t *testing.T) {
	for text, want := range map[string]string{
		"round a node=active,dc\n":         "line 1: node=active,dc: keep only one role",
		"round a node=actve\n":             `line 1: unknown role "actve"; use one of: active`,
		"round a availble\n":               `line 1: unknown tag "availble"`,
		"round a\nnode: true\nor: false\n": `line 3: "or" is valid only in tasks.txt`,
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
	const plain = "setup pair/shared\n\nround a\nnode: !power-cut\n"
	if s, err := Parse("\ufeff" + strings.ReplaceAll(plain, "\n", " \r\n")); err != nil || s.String() != plain {
		t.Errorf("as saved on Windows: %q, %v", s, err)
	}
}

func TestServiceIsOwedWhileOneDiskWorks(t *testing.T) {
	for setup, want := range map[string]bool{"pair/pgsql": false, "trio/pgsql": true, "pair/redis": true} {
		s := parse(t, "setup "+setup+"\nround x\nnode: !power-cut\npeer: !full-disk")
		if got := (generator{setup: s.Setup}).owesService(s.Rounds[0]); got != want {
			t.Errorf("%s: %v", setup, got)
		}
	}
}
