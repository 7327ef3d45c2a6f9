package conformance

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Printed compares cases of another kind: NAME.xml with NAME.expected, which is what
// crm_simulate -S -s prints of it, and maybe NAME.dot, its dot file with sorted lines.
// It returns the number of cases in a directory and where each that differs does so.
func Printed(dir, scratch string) (cases int, differ []string, err error) {
	files, err := filepath.Glob(filepath.Join(dir, "*.expected"))
	if err != nil {
		return 0, nil, fmt.Errorf("list the cases: %w", err)
	}
	for _, file := range files {
		name := strings.TrimSuffix(file, ".expected")
		dot := filepath.Join(scratch, "dot")
		var got bytes.Buffer
		run([]string{"-x", name + ".xml", "-S", "-s", "-D", dot}, &got, io.Discard)
		texts := [][2]string{{content(file), got.String()}}
		if want := content(name + ".dot"); want != "" {
			texts = append(texts, [2]string{lines(want), lines(content(dot))})
		}
		for _, t := range texts {
			if squeezed(t[0]) != squeezed(t[1]) {
				differ = append(differ, filepath.Base(name)+":\n"+Diff(t[0], t[1]))
			}
		}
		if err := os.Remove(dot); err != nil {
			return 0, nil, fmt.Errorf("case %s has no plan: %w", name, err)
		}
	}
	slices.Sort(differ)
	return len(files), differ, nil
}

// lines are the lines of a text as a set.
func lines(text string) string { return strings.Join(unique(words(text)), "\n") }
