package plan

import (
	"context"
	"fmt"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/ops"
)

// Runner returns a function that runs a command line against a copy of a CIB at a given time,
// and returns the resulting CIB. "explain" tests its fixes with it. The command cannot reach the
// cluster, files or other programs. It runs as root, because a fix is valid even if the user who
// asks may not apply it. Node may be nil.
func (m Maker) Runner(ctx context.Context, node *ops.State, now time.Time) func(root *cib.Elem, line string) (*cib.Elem, error) {
	m.Sealed, m.User, m.Now = true, "", func() time.Time { return now }
	return func(root *cib.Elem, line string) (*cib.Elem, error) {
		words, err := splitLine(line)
		if err != nil {
			return nil, err
		}
		c := &replica{now: now, root: root}
		if node != nil {
			c.state = *node
		}
		if _, err := m.runTool(ctx, c, words, strings.Repeat("yes\n", 10)); err != nil {
			return nil, fmt.Errorf("%s: %w", line, err)
		}
		return c.CIB(), nil
	}
}

// splitLine is the inverse of Line. It rejects everything that a shell would interpret, so
// that the words are those that the program gets when an operator pastes the line.
func splitLine(line string) ([]string, error) {
	var words []string
	var word strings.Builder
	quoted, escaped, started := false, false, false
	for _, r := range line + " " {
		switch {
		case escaped:
			escaped = false
			word.WriteRune(r)
		case r == '\'':
			quoted, started = !quoted, true
		case quoted:
			word.WriteRune(r)
		case r == '\\':
			escaped, started = true, true
		case r == ' ' && started:
			words, started = append(words, word.String()), false
			word.Reset()
		case r == ' ':
		case strings.ContainsRune("\"`$&|;<>()*?[]{}#~!\t\n", r):
			return nil, face.Failf(face.Usage, "unquoted %q in command %q", r, line)
		default:
			started = true
			word.WriteRune(r)
		}
	}
	if started || len(words) == 0 {
		return nil, face.Failf(face.Usage, "incomplete command %q", line)
	}
	return words, nil
}
