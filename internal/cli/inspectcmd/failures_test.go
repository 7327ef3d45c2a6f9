package inspectcmd

import (
	"slices"
	"testing"

	"mainstay/ops"
)

func TestSubjectsExcludeOrdinaryWords(t *testing.T) {
	x := ops.Explanation{Resource: "site", Parts: []ops.Explanation{{Resource: "web:1"}},
		Answer: "site is not running: start of db:0 failed on n1; because of a failed start, it is banned",
		Why:    &ops.Obstacles{List: []ops.Obstacle{{Cure: "run: mainstay resource cleanup fs --node n1"}}}}
	if got := listSubjects(x); !slices.Equal(got, []string{"site", "db", "fs", "web"}) {
		t.Errorf("got %q", got)
	}
}
