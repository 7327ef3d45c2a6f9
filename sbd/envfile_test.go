package sbd

import (
	"maps"
	"strings"
	"testing"
)

func TestParseEnvironment(t *testing.T) {
	for text, want := range map[string]string{
		" A = \"x\" ": "x", "\ufeffA=x": "x", "A=x\r\nB=y": "x", "; c\nA=1\nA=2": "2", "A='x\ny'": "x\ny",
		"A=x\\\ny": "xy", `A="a\b\$"`: `a\b$`, `A=-n "x"`: `-n "x"`, `A="x" 'y'`: "xy", "A=x#y": "x#y",
		"#B=\"a;\\\n  b\"\nA=x": "x", "export A=x": "x", `A="x" # it's`: "x", "A=x y # z": "x y",
	} {
		if vars, err := ParseEnvironment(text); err != nil || vars["A"] != want {
			t.Errorf("%q: A is %q (%v), want %q", text, vars["A"], err, want)
		}
	}
	for _, text := range []string{"\nA x", "\nA: x", "\nA=\"x\nB=y", "\nA B=x", "\n=x", "\n1A=x", "\nA\u00a0=x", "# c\\\nA=x"} {
		if _, err := ParseEnvironment(text); err == nil || !strings.HasPrefix(err.Error(), "line 2:") {
			t.Errorf("%q: got %v, want an error in line 2", text, err)
		}
	}
}

// A valid file never hides a setting that follows it, and its values survive being written out.
func FuzzParseEnvironment(f *testing.F) {
	f.Add("A = \"x\\\"\" 'y' z\\\n w # c\n#\\\nmore\nexport B=")
	f.Fuzz(func(t *testing.T, text string) {
		if _, err := ParseEnvironment(text); err != nil {
			return
		}
		vars, err := ParseEnvironment(text + "\n\n\nLAST=1")
		if err != nil || vars["LAST"] != "1" {
			t.Fatalf("%q, %v", vars, err)
		}
		var b strings.Builder
		for name, value := range vars {
			b.WriteString(name + `="` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(value) + "\"\n")
		}
		if again := ParseFile(b.String()); !maps.Equal(again, vars) {
			t.Errorf("%q became %q", vars, again)
		}
	})
}

func TestSwallowedAssignment(t *testing.T) {
	for _, text := range []string{"SBD_OPTS=\"-v\nSBD_DEVICE=\"/x\"\n", "X='\n\nexport SBD_DEVICE=/x\n# it's\n"} {
		if _, err := ParseEnvironment(text); err == nil || !strings.HasPrefix(err.Error(), "line 1:") || !strings.Contains(err.Error(), "SBD_DEVICE") {
			t.Errorf("%q: %v", text, err)
		}
	}
}
