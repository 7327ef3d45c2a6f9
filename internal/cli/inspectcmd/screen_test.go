package inspectcmd

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

// The screen cuts off the end of a long page; urgent lines are not there.
func TestFit(t *testing.T) {
	text := "Cluster Summary:\n  * Current DC: n1\n\nNode List:\n  * OFFLINE: [ n2 ]\n\nFull List of Resources:\n"
	for i := range 30 {
		text += fmt.Sprintf("  * r%d\t(ocf:heartbeat:Dummy):\t Started n1\n", i)
	}
	text += "\nFailed Resource Actions:\n  * r1 monitor on n1 failed\n\nQuorum:\n  * 1 of 1\n"
	if got := fit(text, 0, 0); strings.Join(got, "\n")+"\n" != text {
		t.Errorf("without a size:\n%s", strings.Join(got, "\n"))
	}
	got := fit(text, 40, 24)
	if len(got) != 24 || got[0] != "Cluster Summary:" || got[4] != "  * OFFLINE: [ n2 ]" || got[6] != "Failed Resource Actions:" || !strings.HasPrefix(got[23], "… 20 more lines") {
		t.Errorf("24 lines:\n%s", strings.Join(got, "\n"))
	}
	if got[10] != "  * r0  (ocf:heartbeat:Dummy):   Starte…" {
		t.Errorf("a long line: %q", got[10])
	}
	for width := range 12 {
		for height := range 12 {
			lines := fit(text, width, height)
			wide := slices.ContainsFunc(lines, func(l string) bool { return utf8.RuneCountInString(l) > width })
			if height > 0 && len(lines) > height || width > 0 && wide {
				t.Errorf("%d×%d: %q", width, height, lines)
			}
		}
	}
	if got := fit("short\n", 80, 24); len(got) != 1 || got[0] != "short" {
		t.Errorf("a short text: %q", got)
	}
}
