package crmshell

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/shell/crm"
)

// TestCrmshNames checks that every level, command and alias of crmsh 5 exists, and that each
// prefix that is unique in crmsh selects the same command here.
func TestCrmshNames(t *testing.T) {
	text, err := os.ReadFile("testdata/commands.txt")
	if err != nil {
		t.Fatal(err)
	}
	names := map[string][]string{}
	for line := range strings.Lines(string(text)) {
		if path, name := splitPath(strings.TrimSpace(line)); !strings.ContainsAny(name[:1], "_-?") {
			names[path] = append(names[path], name)
		}
	}
	if len(names) < 20 {
		t.Fatalf("only %d levels are recorded", len(names))
	}
	for path, theirs := range names {
		for _, name := range theirs {
			if !slices.Contains(namesAt(path), name) {
				t.Errorf("%s %s is missing", path, name)
			}
			for n := 1; n < len(name); n++ {
				short := name[:n]
				if len(tidy(slices.Clone(theirs), short)) == 1 && !crm.Continues(short) && expandName(path, short) != name {
					t.Errorf("%s %s stands for %q, want %s", path, short, expandName(path, short), name)
				}
			}
		}
	}
}

func TestParseMoment(t *testing.T) {
	now := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)
	for text, want := range map[string]string{
		"-12H": "2026-03-10 00:00", "30M": "2026-03-10 11:30", "2d": "2026-03-08 12:00", "10:15": "2026-03-10 10:15", "2pm": "2026-03-10 14:00",
		"15h22m": "2026-03-10 15:22", "2025/9/5 12:30": "2025-09-05 12:30", "Jul 18 12:30": "2026-07-18 12:30", "2026-01-02": "2026-01-02 00:00",
		"2026-01-02T03:04:00Z": "2026-01-02 03:04", "soon": "",
	} {
		got, err := parseMoment(text, now)
		if (err != nil) != (want == "") || err == nil && got.Format("2006-01-02 15:04") != want {
			t.Errorf("%s: got %v, %v, want %s", text, got, err, want)
		}
	}
}
