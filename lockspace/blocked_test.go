package lockspace_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"mainstay/lockspace"
	"mainstay/ops"
)

// recorded returns the output of dlm_tool 4.2.0 in a situation.
func recorded(t testing.TB, name string) string {
	text, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestFindBlocked(t *testing.T) {
	for _, c := range []struct{ situation, old, changed, phases, want string }{
		{"healthy", "", "", "55", "[]"},
		{"healthy", "", "", "ff", "[]"},
		{"healthy", "", "", "1", "[{data recovery [3]}]"},
		{"healthy", "", "", "", "[] unknown"},
		{"healthy", "data", "other", "55", "[] unknown"},
		{"fencing", "", "", "0", "[{data fencing [2]}]"},
		{"fencing", "wait fencing", "wait quorum", "0", "[{data quorum []}]"},
		{"fencing", "wait fencing", "wait ringid", "0", "[{data ringid []}]"},
		{"fencing", "wait fencing", "wait messages 0", "0", "[{data messages []}]"},
		{"fencing", "wait fencing", "wait fsdone", "0", "[{data other []}]"},
		{"fencing", "merge_wait=0", "merge_wait=1", "0", "[{data merge [2]}]"},
	} {
		read := func(suffix string) string {
			return strings.Replace(recorded(t, c.situation+suffix), c.old, c.changed, 1)
		}
		blocked, err := lockspace.FindBlocked([]lockspace.Kernel{{Name: "data", RecoverStatus: c.phases, RecoverNodeID: "3"}}, read(".ls"), read(".status"))
		got := fmt.Sprint(blocked)
		if err != nil {
			got += " unknown"
		}
		if got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestFilter(t *testing.T) {
	var filter lockspace.Filter
	blocked := ops.DLMFacts{Blocked: []ops.BlockedLockspace{{Name: "data"}}}
	for i, step := range []struct {
		facts ops.DLMFacts
		want  int
	}{{blocked, 0}, {blocked, 1}, {ops.DLMFacts{Unverified: "timeout"}, 0}, {blocked, 1}, {ops.DLMFacts{}, 0}, {blocked, 0}} {
		if filter.Apply(&step.facts, time.Unix(3*int64(i), 0)); len(step.facts.Blocked) != step.want {
			t.Errorf("step %d: %+v", i, step.facts)
		}
	}
}

func FuzzParsers(f *testing.F) {
	f.Add(recorded(f, "fencing.ls"), recorded(f, "fencing.status"), "55")
	f.Add("new status wait\nfence_all", "need_fencing=1\nenable_fencing=", "")
	f.Fuzz(func(t *testing.T, list, status, phases string) {
		blocked, err := lockspace.FindBlocked([]lockspace.Kernel{{Name: "data", RecoverStatus: phases, RecoverNodeID: phases}}, list, status)
		if len(blocked) == 0 && err == nil && !strings.Contains(list, "data") {
			t.Error("a lockspace that is not listed counts as healthy")
		}
		if helper := lockspace.FenceHelper(list); strings.ContainsAny(helper, " \n") {
			t.Errorf("the helper is %q", helper)
		}
		lockspace.IsFencingEnabled(status)
	})
}
