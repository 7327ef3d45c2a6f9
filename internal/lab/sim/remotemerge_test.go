package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// A member that could not be fenced returns with its record of a connection that another member has
// taken over. Depending on the length of its absence, that connection is up, lost or stopped.
func TestRemoteNodeOutlivesReturnOfItsMember(t *testing.T) {
	for _, absence := range []time.Duration{3, 6, 10, 15, 22, 40, 90} {
		t.Run(fmt.Sprint(absence*time.Second), func(t *testing.T) {
			f := newFarm(t)
			staysFor := func(d time.Duration) {
				t.Helper()
				for end := f.Now + d; f.Now < end; f.wait(100 * time.Millisecond) {
					f.wantAt("far1")
				}
			}
			faults := []Fault{{Kind: DeviceFails, Times: -1}, {Kind: LinkCut, Node: "n1", Link: AllLinks}}
			for _, fault := range faults {
				f.Inject(fault)
			}
			f.CutLinks(f.Machine("n1"), f.Machine("far1"), []int{0, 1}, true)
			staysFor(absence * time.Second)
			f.CutLinks(f.Machine("n1"), f.Machine("far1"), []int{0, 1}, false)
			for _, fault := range slices.Backward(faults) {
				f.Repair(fault)
			}
			staysFor(time.Minute)
			for _, node := range []string{"n2", "n3"} { // the outdated record must not matter later either
				f.Inject(Fault{Kind: PowerLoss, Node: node})
				staysFor(time.Minute)
			}
		})
	}
}
