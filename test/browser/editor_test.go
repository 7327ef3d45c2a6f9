//go:build browser

package browser

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"mainstay/ops"
	"mainstay/shell/crm"
)

// The editor applies only the user's own edits, and asks about a conflict.
func testConcurrentEdits(t *testing.T, browser *chromium) {
	s, b := visit(t, browser, scene{config: shop, nodes: 3}, "#/configuration")
	b.text("ip=10.0.0.80")
	b.replace("10.0.0.80", "10.0.0.81")
	change(t, s.Cluster, `<primitive id="web" description="theirs"/>`)
	b.see("The configuration has changed since you started editing")
	b.click("Overview")
	b.click("Configuration")
	b.see("The configuration has changed since you started editing")
	b.carry("Preview", "10.0.0.81")
	b.see("No pending changes")
	if got := crm.Format(s.CIB()); !strings.Contains(got, "theirs") || !strings.Contains(got, "10.0.0.81") {
		t.Errorf("a change is missing:\n%s", got)
	}

	b.text("theirs")
	b.replace("theirs", "mine")
	change(t, s.Cluster, `<primitive id="web" description="newer"/>`)
	b.see("conflict", "description=newer", "description=mine")
	b.screens("conflict")
	b.click("Keep my version")
	b.gone("conflict")
	b.carry("Preview", "description=mine")
	if got := crm.Format(s.CIB()); !strings.Contains(got, "description=mine") {
		t.Errorf("the chosen version is missing:\n%s", got)
	}
}

// Unapplied edits survive a reload and the switch to another node.
func testDraftHandOver(t *testing.T, browser *chromium) {
	c := scene{config: shop, nodes: 3}.cluster(t)
	next := raiseAt(t, c, "node2", nil)
	s := raiseAt(t, c, "node1", map[string]string{"node2": next.url})
	b := browser.open(t, s.link(t, "root", ops.ModeAll, "#/configuration"), desk)
	b.also(next.url)
	b.text("ip=10.0.0.80")
	b.replace("10.0.0.80", "10.0.0.81")
	b.until(`sessionStorage.getItem("draft")`)
	b.do(chromedp.Reload())
	b.text("ip=10.0.0.81")
	s.daemon.Close()
	change(t, c, `<primitive id="web" description="theirs"/>`)
	b.click("Switch to node2")
	b.see("node1 stopped responding")
	b.text("ip=10.0.0.81")
	b.carry("Preview", "10.0.0.81")
	if got := crm.Format(c.CIB()); !strings.Contains(got, "theirs") || !strings.Contains(got, "10.0.0.81") {
		t.Errorf("a change is missing:\n%s", got)
	}
}

// Neither a recipe nor a form accepts an invalid address.
func testInvalidAddress(t *testing.T, browser *chromium) {
	_, b := visit(t, browser, scene{config: shop, nodes: 3}, "#/configuration")
	b.click("Virtual IP address")
	b.fill("Name", "second")
	b.fill("Virtual IP address", "172.18.94.610")
	b.click("Preview")
	b.see(`invalid ip "172.18.94.610" in resource second`, "No pending changes")
	b.picture("invalid-address")
	b.fill("Object", "vip")
	b.fill("ip", "172.18.94.610")
	b.see(`invalid ip "172.18.94.610" in resource vip`)
	b.until(`document.querySelector(".tools .main").disabled`)
}
