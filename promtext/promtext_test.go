package promtext

import (
	"math"
	"testing"
)

func TestFormat(t *testing.T) {
	var w Writer
	w.WriteFamily("m", "counter", "A metric.")
	w.WriteSample("m", 0.25)
	w.WriteSample("m", 12345678, "a", "x", "b", "\\ \"q\"\n")
	w.WriteSample("m", math.Inf(1), "a", "")
	w.WriteSample("m", math.Inf(-1), "a", "")
	const want = `# HELP m A metric.
# TYPE m counter
m 0.25
m{a="x",b="\\ \"q\"\n"} 1.2345678e+07
m{a=""} +Inf
m{a=""} -Inf
`
	if got := w.String(); got != want {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
}

func TestUniqueKeepsFirstSample(t *testing.T) {
	w := Writer{Unique: true}
	w.WriteSample("m", 1, "a", "x")
	w.WriteSample("m", 2, "a", "y")
	w.WriteSample("m", 3, "a", "x")
	if got, want := w.String(), "m{a=\"x\"} 1\nm{a=\"y\"} 2\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
