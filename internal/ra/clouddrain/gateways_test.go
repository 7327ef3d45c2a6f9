package clouddrain

import (
	"fmt"
	"testing"
)

func TestMoveKeepsPrioritiesPositive(t *testing.T) {
	for _, c := range []struct {
		priorities []int
		from, to   int
		want       string
	}{
		{[]int{3, 2, 1}, 1, 3, "[1 3 2]"},
		{[]int{3, 2, 1}, 3, 2, "[3 1 2]"},
		{[]int{32767, 32766, 32765}, 1, 3, "[32765 32767 32766]"},
		{[]int{1, 1, 0}, 1, 3, "[1 3 2]"},
		{[]int{2, 1}, 1, 5, "[1 2]"},
		{[]int{2, 1}, 2, 0, "[1 2]"},
		{[]int{50, 10}, 2, 2, "[50 10]"},
	} {
		var r ranking
		for i, priority := range c.priorities {
			r.candidates = append(r.candidates, candidate{ID: references{fmt.Sprint(i)}, Priority: priority})
		}
		for _, op := range r.move(c.from, c.to) {
			for i, x := range r.candidates {
				if op["op"] == "update" && fmt.Sprint(op["where"]) == fmt.Sprint(whereID(x.ID.first())) {
					c.priorities[i] = op["row"].(map[string]int)["priority"]
				}
			}
		}
		if got := fmt.Sprint(c.priorities); got != c.want {
			t.Errorf("rank %d to %d: got %s, want %s", c.from, c.to, got, c.want)
		}
	}
}
