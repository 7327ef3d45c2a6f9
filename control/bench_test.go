package control

import (
	"flag"
	"os"
	"testing"
	"time"

	"mainstay/cib"
)

var benchCIB = flag.String("cib", "", "information base for the benchmark (default: a small one)")

// BenchmarkFirstOrders measures a coordinator from a new view until its first orders are out:
// the plan, and all that the loop does around it.
func BenchmarkFirstOrders(b *testing.B) {
	s := newStage(b, "", "")
	if *benchCIB != "" {
		text, err := os.ReadFile(*benchCIB)
		if err == nil {
			s.root, err = cib.Parse(text)
		}
		if err != nil {
			b.Fatal(err)
		}
	}
	for _, name := range []string{"planned", "foreseen"} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				s.c, s.out = New(s.c.cfg, func() time.Duration { return 0 }), nil
				if name == "foreseen" {
					s.step(Foresee(s.root, s.at().Wall))
				}
				b.StartTimer()
				s.sync(false, 1, 2)
			}
		})
	}
}
