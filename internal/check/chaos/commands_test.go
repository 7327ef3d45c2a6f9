package chaos

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// listCommands reads the command reference, which a test of package cli keeps equal to the program.
func listCommands(t *testing.T) (commands []string) {
	row := regexp.MustCompile("(?m)^\\| `([a-z_-]+(?: [a-z][a-z-]*)*)[ `]")
	for _, match := range row.FindAllStringSubmatch(readFile(t, "../../../docs/commands.md"), -1) {
		commands = append(commands, match[1])
	}
	return commands
}

func TestEveryCommandIsGeneratedOrExcused(t *testing.T) {
	commands, covered := listCommands(t), map[string]bool{}
	var text strings.Builder
	for _, script := range drawMany(t) {
		text.WriteString(script.String())
	}
	for _, call := range strings.Split(text.String(), "mainstay ")[1:] {
		words := strings.FieldsFunc(call, func(r rune) bool { return strings.ContainsRune(" \n;'", r) })
		for n := min(3, len(words)); n > 0; n-- {
			if name := strings.Join(words[:n], " "); slices.Contains(commands, name) {
				covered[name] = true
				break
			}
		}
	}
	for line := range strings.Lines(readFile(t, "testdata/not-generated.txt")) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		_, names, _ := strings.Cut(strings.TrimSpace(line), ": ")
		for entry := range strings.SplitSeq(names, ", ") {
			name, family := strings.CutSuffix(entry, "*")
			if !slices.Contains(commands, name) {
				t.Errorf("not-generated.txt: %q is no command", name)
			}
			for _, c := range commands {
				covered[c] = covered[c] || c == name || family && strings.HasPrefix(c, name+" ")
			}
		}
	}
	for _, c := range commands {
		if !covered[c] {
			t.Errorf("no seed runs \"mainstay %s\": add it to tasks.txt, or a reason to testdata/not-generated.txt", c)
		}
	}
	for _, form := range []string{"patch cancel --kill", "restart --rolling", "load --replace", "plan --apply"} {
		if !strings.Contains(text.String(), form) {
			t.Errorf("no seed uses %q", form)
		}
	}
}
