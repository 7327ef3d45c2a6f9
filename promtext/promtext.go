// Package promtext writes metrics in the Prometheus text exposition format.
package promtext

import (
	"fmt"
	"strconv"
	"strings"
)

// Writer collects metrics. The zero value is ready to use.
type Writer struct {
	// Unique drops a sample whose name and labels were written before. Prometheus rejects
	// duplicate series.
	Unique bool

	text strings.Builder
	seen map[string]bool
}

var labelEscaper = strings.NewReplacer(`\`, `\\`, "\n", `\n`, `"`, `\"`)

// WriteFamily writes the header of a metric. kind is "gauge", "counter" or "summary".
func (w *Writer) WriteFamily(name, kind, help string) {
	fmt.Fprintf(&w.text, "# HELP %[1]s %[2]s\n# TYPE %[1]s %[3]s\n", name, help, kind)
}

// WriteSample writes one value. labels alternates between label names and label values.
func (w *Writer) WriteSample(name string, value float64, labels ...string) {
	series := formatSeries(name, labels)
	if w.Unique {
		if w.seen[series] {
			return
		}
		if w.seen == nil {
			w.seen = map[string]bool{}
		}
		w.seen[series] = true
	}
	w.text.WriteString(series + " " + strconv.FormatFloat(value, 'g', -1, 64) + "\n")
}

// String returns everything written so far.
func (w *Writer) String() string { return w.text.String() }

func formatSeries(name string, labels []string) string {
	var pairs []string
	for i := 0; i+1 < len(labels); i += 2 {
		pairs = append(pairs, labels[i]+`="`+labelEscaper.Replace(labels[i+1])+`"`)
	}
	if len(pairs) == 0 {
		return name
	}
	return name + "{" + strings.Join(pairs, ",") + "}"
}
