package insight

import (
	"slices"
	"strings"
)

// Diff compares two texts line by line: lines that went begin with "-", lines
// that came with "+"; unchanged ones are left out.
func Diff(a, b string) []string { return diffBetween(nil, splitLines(a), splitLines(b), fewPairs) }

// DiffConfig is Diff for configurations in crm syntax. Indented lines belong to the object above
// them. If only those differ, the object's first line precedes them, marked with a space.
func DiffConfig(a, b string) []string {
	var out []string
	shown := ""
	for _, d := range diffBetween(nil, qualifyLines(a), qualifyLines(b), fewPairs) {
		object, line, _ := strings.Cut(d[1:], "\n")
		if object != shown && strings.HasPrefix(line, "\t") {
			out = append(out, " "+object+` \`)
		}
		out, shown = append(out, d[:1]+line), object
	}
	return out
}

// qualifyLines prefixes each line with the first line of its object and a newline, so that
// equal lines of different objects do not match.
func qualifyLines(text string) []string {
	lines, object := splitLines(text), ""
	for i, line := range lines {
		if !strings.HasPrefix(line, "\t") {
			object = strings.TrimSuffix(line, ` \`)
		}
		lines[i] = object + "\n" + line
	}
	return lines
}

// fewPairs is how many pairs of lines are compared one by one; more cost too much.
const fewPairs = 1 << 20

// diffBetween finds lines that each text has once, which must be the same ones, and
// compares what lies between them; where there are none, and few lines, all with all.
func diffBetween(out, x, y []string, few int) []string {
	for len(x) > 0 && len(y) > 0 && x[0] == y[0] {
		x, y = x[1:], y[1:]
	}
	for len(x) > 0 && len(y) > 0 && x[len(x)-1] == y[len(y)-1] {
		x, y = x[:len(x)-1], y[:len(y)-1]
	}
	if len(x)*len(y) <= few {
		return diffAll(out, x, y)
	}
	i, j := 0, 0
	for _, at := range anchors(x, y) {
		out = diffBetween(out, x[i:at[0]], y[j:at[1]], few)
		i, j = at[0]+1, at[1]+1
	}
	if i > 0 {
		return diffBetween(out, x[i:], y[j:], few)
	}
	for _, line := range x {
		out = append(out, "-"+line)
	}
	for _, line := range y {
		out = append(out, "+"+line)
	}
	return out
}

// anchors are the places of lines that both texts have exactly once, as many as come in
// the same order in both.
func anchors(x, y []string) [][2]int {
	type places struct{ inX, inY, nx, ny int }
	lines := make(map[string]*places, len(x))
	for i, line := range x {
		if lines[line] == nil {
			lines[line] = &places{}
		}
		lines[line].inX, lines[line].nx = i, lines[line].nx+1
	}
	for j, line := range y {
		if p := lines[line]; p != nil {
			p.inY, p.ny = j, p.ny+1
		}
	}
	// The longest rising sequence: ends[n] closes the best one of n+1 lines.
	type link struct {
		at   [2]int
		prev *link
	}
	var ends []*link
	for i, line := range x {
		p := lines[line]
		if p.nx != 1 || p.ny != 1 {
			continue
		}
		n, _ := slices.BinarySearchFunc(ends, p.inY, func(l *link, j int) int { return l.at[1] - j })
		next := &link{at: [2]int{i, p.inY}}
		if n > 0 {
			next.prev = ends[n-1]
		}
		if n == len(ends) {
			ends = append(ends, next)
		} else {
			ends[n] = next
		}
	}
	if len(ends) == 0 {
		return nil
	}
	var out [][2]int
	for l := ends[len(ends)-1]; l != nil; l = l.prev {
		out = append(out, l.at)
	}
	slices.Reverse(out)
	return out
}

// diffAll compares every line with every line.
func diffAll(out, x, y []string) []string {
	// common[i][j] is the length of the longest common subsequence of x[i:] and y[j:].
	common := make([][]int, len(x)+1)
	for i := range common {
		common[i] = make([]int, len(y)+1)
	}
	for i := len(x) - 1; i >= 0; i-- {
		for j := len(y) - 1; j >= 0; j-- {
			if x[i] == y[j] {
				common[i][j] = common[i+1][j+1] + 1
			} else {
				common[i][j] = max(common[i+1][j], common[i][j+1])
			}
		}
	}
	i, j := 0, 0
	for i < len(x) || j < len(y) {
		switch {
		case i < len(x) && j < len(y) && x[i] == y[j]:
			i, j = i+1, j+1
		case j == len(y) || i < len(x) && common[i+1][j] >= common[i][j+1]:
			out = append(out, "-"+x[i])
			i++
		default:
			out = append(out, "+"+y[j])
			j++
		}
	}
	return out
}

func splitLines(s string) []string {
	if s = strings.TrimSuffix(s, "\n"); s == "" {
		return nil
	}
	return strings.Split(s, "\n")
}
