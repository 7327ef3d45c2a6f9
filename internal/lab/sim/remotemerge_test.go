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
	for _, absence := range []time.Duration{3 * time.Second, 10 * time.Second, 40 * time.Second} {
		for _, staysCut := range []bool{false, true} {
			t.Run(fmt.Sprint(absence, " ", staysCut), func(t *testing.T) { returnUnfenced(t, absence, staysCut) })
		}
	}
}

// returnUnfenced cuts n1 off. With staysCut, it afterwards reaches only the members.
func returnUnfenced(t *testing.T, absence time.Duration, staysCut bool) {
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
	if staysFor(absence); staysCut { // the connection prefers n1
		f.wish(Wish{Kind: Standby, By: "n2", Node: "n1"})
		staysFor(100 * time.Millisecond)
	} else {
		f.CutLinks(f.Machine("n1"), f.Machine("far1"), []int{0, 1}, false)
	}
	for _, fault := range slices.Backward(faults) {
		f.Repair(fault)
	}
	staysFor(time.Minute)
	for _, node := range []string{"n2", "n3"} { // the outdated record must not matter later either
		f.Inject(Fault{Kind: PowerLoss, Node: node})
		staysFor(time.Minute)
	}
}
