//go:build browser

package browser

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// Permanent, transient and utilization attributes are listed, set, edited and deleted.
func testNodeAttributes(t *testing.T, browser *chromium) {
	s, b := visit(t, browser, scene{config: shop, nodes: 3}, "#/?on=node2")
	b.click("Details of node2")
	b.see("No attributes are set")
	for _, x := range []struct{ name, value, lifetime, row string }{
		{"rack", "7", "permanent", "rack 7 permanent"},
		{"cpu", "8", "utilization", "cpu 8 utilization"},
		{"warm", "yes", "transient", "warm yes until reboot"},
	} {
		b.fill("Name", x.name)
		b.fill("Value", x.value)
		b.fill("Lifetime", x.lifetime)
		b.carry("Set attribute", x.name+"="+x.value)
		b.see(x.row)
	}
	if asked := s.Asked(); !slices.Contains(asked, "attribute node2 warm=yes") {
		t.Errorf("the cluster received %q", asked)
	}
	b.screens("node")
	b.click("Edit rack")
	b.fill("Value", "9")
	b.carry("Set attribute", "mainstay node attribute node2 rack=9")
	b.see("rack 9 permanent")
	for _, x := range [][2]string{{"rack", "node2 rack --delete"}, {"cpu", "utilization node2 cpu="}, {"warm", "node2 warm --delete --transient"}} {
		b.carry("Delete "+x[0], x[1])
		b.until(`!document.querySelector('[aria-label="Delete ` + x[0] + `"]')`) // the rows below move up
	}
	b.see("No attributes are set")
}

// The promoted role moves to another instance.
func testSwitchover(t *testing.T, browser *chromium) {
	_, b := visit(t, browser, scene{config: shop + "location primary caches role=Promoted 10: node1\n", nodes: 3}, "#/?of=caches")
	b.see("node1 (promoted)")
	b.click("Switch promoted role to node3")
	b.see("mainstay resource move caches node3 --promoted", "is promoted", "will be promoted", "will be demoted")
	b.gone("will restart")
	b.screens("switchover")
	b.click("Apply")
	b.see("node3 (promoted)", "completed in")
	b.gone("node1 (promoted)")
}

// Resources that are down because of another one are listed under it.
func testCauses(t *testing.T, browser *chromium) {
	const entries = `[...document.querySelectorAll(".problems h3 a")].map(e => e.innerText).join()`
	s, b := visit(t, browser, broken, "")
	b.see("2 dependent resources are down: vip, web")
	b.until(entries + ` === "db"`)

	turn(s.Cluster, scene{config: many(5) + `primitive off ocf:heartbeat:Dummy meta target-role=Stopped
colocation c0 inf: s0 off
order o1 Mandatory: s0 s1
colocation c2 inf: ( s2 ) ( s1 )
order o3 Optional: off s3
location never s3 -inf: node1
`, nodes: 1}.cluster(t))
	b.see("3 dependent resources are down: s0, s1, s2")
	b.until(entries + ` === "s3,off"`)
	b.screens("causes")
}

// With 300 resources the graph can be zoomed and searched, and fills the screen when it is fitted.
func testLargeGraph(t *testing.T, browser *chromium) {
	var config strings.Builder
	for i := range 300 {
		if i%4 > 0 && i < 240 {
			fmt.Fprintf(&config, "order o%d Mandatory: s%d s%[1]d\ncolocation c%[1]d inf: s%[1]d s%[2]d\n", i, i-1)
		}
	}
	_, b := visit(t, browser, scene{config: many(300) + config.String(), nodes: 3, still: true}, "#/relations")
	const frame, boxes = `document.querySelector(".relations .scroller")`, `document.querySelectorAll(".box")`
	b.until(boxes + `.length === 300`)
	b.picture("graph-large")
	b.click("Zoom in")
	b.see("125 %")
	b.click("Fit")
	b.until(frame + `.scrollHeight <= ` + frame + `.clientHeight && ` + boxes + `[0].getBoundingClientRect().width > 30`)
	b.picture("graph-fit")
	b.shortcut("/")
	b.press("s137")
	b.see("Showing 3 of 300", "100 %")
	b.until(`[...` + boxes + `].map(e => e.querySelector(".name").textContent + (e.matches(".match") ? "!" : "")).join() === "s136,s137!,s138"`)
	b.screens("graph-search")
}
