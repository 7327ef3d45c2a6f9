package apiserver

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// samples writes metrics whose names begin with "mainstay_", or with something else.
type samples struct {
	strings.Builder
	under string
}

func (b *samples) name(name string) string { return cmp.Or(b.under, "mainstay_") + name }

// gauge writes one family of one sample.
func (b *samples) gauge(name, help string, v float64) {
	b.family(name, "gauge", help)
	b.sample(name, v)
}

// family begins a metric: a gauge, a counter or a summary.
func (b *samples) family(name, kind, help string) {
	fmt.Fprintf(b, "# HELP %[1]s %[2]s\n# TYPE %[1]s %[3]s\n", b.name(name), help, kind)
}

// sample writes one value; labels are names and values in turn.
func (b *samples) sample(name string, v float64, labels ...string) {
	b.WriteString(b.name(name))
	for i := 0; i+1 < len(labels); i += 2 {
		sep := ","
		if i == 0 {
			sep = "{"
		}
		b.WriteString(sep + labels[i] + `="` + escaped.Replace(labels[i+1]) + `"`)
	}
	if len(labels) > 1 {
		b.WriteByte('}')
	}
	b.WriteString(" " + strconv.FormatFloat(v, 'g', -1, 64) + "\n")
}

// escaped writes the value of a label.
var escaped = strings.NewReplacer(`\`, `\\`, "\n", `\n`, `"`, `\"`)
