package apiserver

import (
	"cmp"

	"mainstay/promtext"
)

// samples writes metrics whose names begin with "mainstay_", or with something else.
type samples struct {
	promtext.Writer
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
	b.WriteFamily(b.name(name), kind, help)
}

// sample writes one value; labels are names and values in turn.
func (b *samples) sample(name string, v float64, labels ...string) {
	b.WriteSample(b.name(name), v, labels...)
}
