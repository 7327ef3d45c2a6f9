package replica

import (
	"fmt"
	"runtime"
	"testing"

	"mainstay/cib"
)

// recordResults applies one result for each of some resources.
func recordResults(tb testing.TB, root *cib.Elem, resources int) *cib.Elem {
	r := new(Replica)
	for i := range resources {
		id := fmt.Sprint("r", i)
		var err error
		root, err = r.applyRecord(root, Record{Node: "n1", Rsc: id, Op: `<lrm_rsc_op id="` + id + `_last_0" operation="start" rc-code="0"/>`})
		if err != nil {
			tb.Fatal(err)
		}
	}
	return root
}

func oneNode() *cib.Elem {
	state := cib.New("node_state", cib.Attr{Name: "id", Value: "1"}, cib.Attr{Name: "uname", Value: "n1"})
	return cib.Empty().Put(cib.New("status").Append(state))
}

func TestResultDoesNotCopyTheNodesHistory(t *testing.T) {
	bytesPerResult := func(resources int) uint64 {
		root := recordResults(t, oneNode(), resources)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		recordResults(t, root, resources)
		runtime.ReadMemStats(&after)
		return (after.TotalAlloc - before.TotalAlloc) / uint64(resources)
	}
	if few, many := bytesPerResult(200), bytesPerResult(2000); many > 2*few {
		t.Errorf("a result allocates %d bytes among 200 resources, and %d among 2,000", few, many)
	}
}

func BenchmarkResults(b *testing.B) {
	for _, resources := range []int{200, 2000, 20000} {
		b.Run(fmt.Sprint(resources), func(b *testing.B) {
			root := recordResults(b, oneNode(), resources)
			for b.Loop() {
				recordResults(b, root, resources)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*resources), "ns/result")
		})
	}
}
