package inspectcmd

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/internal/face"
)

// urgent are the titles of what is to be seen first when not all can be seen, behind
// the summary and the nodes.
var urgent = []string{"Failed Resource Actions:", "Failed Fencing Actions:", "Pending Fencing Actions:", "Alarms:"}

// fit cuts a text to a screen: what is urgent comes first, no line is wider, and the last
// one says how many are left out. With 0 for a size nothing is cut that way.
func fit(text string, width, height int) []string {
	text = strings.TrimRight(text, "\n")
	lines := strings.Split(text, "\n")
	if height > 0 && len(lines) > height {
		lines = strings.Split(urgentFirst(text), "\n")
		left := len(lines) - height + 1
		lines = append(lines[:height-1:height-1], fmt.Sprintf("… %d more lines; run \"%s status\" to see them", left, face.Program))
	}
	if width > 0 {
		for i := range lines {
			lines[i] = cut(lines[i], width)
		}
	}
	return lines
}

// urgentFirst moves the urgent blocks up to the nodes.
func urgentFirst(text string) string {
	blocks := strings.Split(text, "\n\n")
	at := slices.IndexFunc(blocks, func(b string) bool { return strings.HasPrefix(b, "Node List:") }) + 1
	rank := func(b string) int {
		if title, _, _ := strings.Cut(b, "\n"); slices.Contains(urgent, title) {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(blocks[at:], func(a, b string) int { return rank(a) - rank(b) })
	return strings.Join(blocks, "\n\n")
}

// tabStop is where terminals put what follows a tab.
const tabStop = 8

// cut shortens a line to a width, with its tabs as blanks.
func cut(line string, width int) string {
	var out []rune
	for _, r := range line {
		if r != '\t' {
			out = append(out, r)
			continue
		}
		for next := len(out) - len(out)%tabStop + tabStop; len(out) < next; {
			out = append(out, ' ')
		}
	}
	if len(out) > width {
		out = append(out[:width-1], '…')
	}
	return string(out)
}
