package incident

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"mainstay/ops"
)

// TestDelivery runs the scripts in testdata/delivery, and prints what the receiver gets.
func TestDelivery(t *testing.T) {
	datadriven.RunTest(t, "testdata/delivery", func(t *testing.T, d *datadriven.TestData) string {
		c := newTestCluster(map[string]int{"pair": 2, "trio": 3}[d.Cmd])
		c.play(t, d.Input)
		var out strings.Builder
		for _, m := range c.received {
			fmt.Fprintf(&out, "%s %s %s\n", m.Sent.Format(time.TimeOnly), m.Node, m.Subject)
		}
		return out.String()
	})
}

// play runs steps that are separated by commas. A line that begins with "60x" is repeated.
func (c *testCluster) play(t *testing.T, script string) {
	for line := range strings.Lines(script) {
		times := 1
		if count, rest, repeated := strings.Cut(line, "x "); repeated {
			fmt.Sscan(count, &times)
			line = rest
		}
		for range times {
			for step := range strings.SplitSeq(line, ",") {
				verb, object, _ := strings.Cut(strings.TrimSpace(step), " ")
				c.perform(t, verb, object)
			}
		}
	}
}

func (c *testCluster) perform(t *testing.T, verb, object string) {
	node := func() *testNode { return c.nodes[object[1]-'1'] }
	switch verb {
	case "fail":
		c.fail(object)
	case "failover":
		c.failBriefly(object)
	case "recover-on", "recover-slowly-on":
		p := Problem{Key: Key{kindResource, "web"}, Severity: ops.SeverityWarning, Summary: "web is on " + object,
			Delay: shortDelay, Event: true, At: c.now, Place: object}
		if verb == "recover-slowly-on" {
			c.wait(shortDelay)
		}
		c.problems["event web"] = p
	case "lose":
		c.problems[object] = Problem{Key: Key{kindNode, object}, Severity: ops.SeverityWarning,
			Summary: object + " was lost", Delay: shortDelay}
	case "repair", "remove":
		delete(c.problems, object)
		clear(c.unknown)
	case "unknown":
		delete(c.problems, object)
		c.unknown[Key{kindResource, object}] = true
	case "off":
		c.powerOff(node())
	case "start":
		c.restart(node())
	case "old":
		node().old = true
	case "isolate", "rejoin":
		node().side = 1 - node().side
		c.regroup()
	case "unroute":
		node().route = "down"
	case "receiver":
		for _, n := range c.nodes {
			n.route = object
		}
	case "new-receiver":
		c.addReceiver()
	default:
		d, err := time.ParseDuration(verb)
		if err != nil {
			t.Fatalf("unknown step %q", verb)
		}
		c.wait(d)
	}
}

func TestPruningKeepsOpenAndQueuedIncidents(t *testing.T) {
	c := newTestCluster(1)
	c.play(t, "fail open, fail sent, 1m, repair sent, 1m, receiver down, fail queued, 1m, repair queued, 1m")
	c.now = c.now.Add(2 * retention)
	c.wait(time.Minute)
	if kept := c.nodes[0].disk; len(kept) != 2 || kept[0].Subject != "open" || kept[1].Subject != "queued" {
		t.Errorf("kept %+v, want the open and the queued incident", kept)
	}
}
