package orders

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"mainstay/engine/internal/message"
	"mainstay/graph"
)

func orderOf(node, task, rsc string) message.Order {
	return message.Order{Node: node, Key: rsc + "_" + task, Action: graph.Action{Task: task, Rsc: &graph.Rsc{ID: rsc}}}
}

func keysOf(orders []message.Order) (keys []string) {
	for _, o := range orders {
		keys = append(keys, o.Key)
	}
	return keys
}

func TestPacerSendsAllMonitorsInRounds(t *testing.T) {
	var p pacer
	var given, sent []message.Order
	for i := range 3 * paceOrders {
		given = append(given, orderOf("n1", "monitor", fmt.Sprint("r", i)))
		sent = append(sent, p.admit(time.Second, given[i])...)
	}
	for round := 1; round <= 3; round++ {
		if sent = append(sent, p.tick(p.due-1)...); !slices.Equal(keysOf(sent), keysOf(given[:round*paceOrders])) {
			t.Fatalf("by round %d it sent %v", round, keysOf(sent))
		}
		sent = append(sent, p.tick(p.due)...)
	}
	if p.due != 0 || len(p.lanes) > 0 {
		t.Errorf("it does not come to rest: %+v", p)
	}
}

func TestWhatOvertakesHeldMonitors(t *testing.T) {
	for _, c := range []struct {
		next message.Order
		want []string
	}{
		{orderOf("n1", "monitor", "b"), nil},
		{orderOf("n2", "monitor", "b"), []string{"b_monitor"}},
		{orderOf("n1", "start", "b"), []string{"b_start"}},
		{orderOf("n1", "start", "a"), []string{"a_monitor", "a_start"}},
		{orderOf("n1", "stop", "b"), []string{"a_monitor", "b_stop"}},
		{message.Order{Node: "n1", Key: "leave", Action: graph.Action{Task: "do_shutdown"}}, []string{"a_monitor", "leave"}},
	} {
		var p pacer
		for range paceOrders + 1 {
			p.admit(time.Second, orderOf("n1", "monitor", "a"))
		}
		if got := keysOf(p.admit(time.Second, c.next)); !slices.Equal(got, c.want) {
			t.Errorf("%s for %s sends %v, want %v", c.next.Key, c.next.Node, got, c.want)
		}
	}
}
