//go:build browser

package browser

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"mainstay/ops"
)

// fill sets the field of a form that has this label, as somebody does who types or chooses.
func (b *tab) fill(label, value string) {
	b.t.Helper()
	find := `([...document.querySelectorAll(".form label, .chooser, .language")].filter(l => l.getClientRects().length).findLast(l => l.innerText.trim().split("\n")[0].trim() === ` + quote(label) + `)
		?.querySelector("input, select") ?? document.querySelector('.form [aria-label=` + quote(label) + `]'))`
	b.until(find)
	eval[int](b, fmt.Sprintf(`(() => { const e = %s
		Object.getOwnPropertyDescriptor(Object.getPrototypeOf(e), "value").set.call(e, %s)
		e.dispatchEvent(new Event("input", { bubbles: true })); e.dispatchEvent(new Event("change", { bubbles: true })); return 0 })()`, find, quote(value)))
}

// text waits until the configuration's text has something.
func (b *tab) text(has string) {
	b.t.Helper()
	b.until(`document.querySelector("textarea")?.value.includes(` + quote(has) + `)`)
}

// Each object has a form; form and text follow each other, several changes go as one, and what a
// form does not know stays.
func testForms(t *testing.T, browser *chromium) {
	s := raise(t, scene{config: "# the shop's own\n" + shop, nodes: 3}.cluster(t))
	b := browser.open(t, s.link(t, "root", ops.ModeAll, "#/configuration/vip"), desk)
	b.see("IPaddr2", "interval")
	b.fill("ip", "10.0.0.81")
	b.text("params ip=10.0.0.81")
	b.picture("form")
	b.axe()

	// The same as XML, in which comments stay as well.
	b.fill("Format", "xml")
	b.text(`name="ip" value="10.0.0.81"`)
	b.fill("ip", "10.0.0.82")
	b.text(`name="ip" value="10.0.0.82"`)
	b.text("<!--# the shop's own-->")
	b.fill("Format", "crm")

	b.fill("Object", "store-first")
	b.fill("kind", "Optional")
	b.text("order store-first Optional: store front")
	b.replace("Optional: store front", "Serialize: store front")
	b.until(`[...document.querySelectorAll(".form select")].some(e => e.value === "Serialize")`)
	b.picture("form-order")

	b.fill("Object", "")
	b.click("Location constraint")
	b.fill("Name", "db-likes-node2")
	b.fill("rsc", "store")
	b.fill("node", "node2")
	b.fill("score", "70")
	b.click("Preview")
	b.see("vip restarts on node1", "+location db-likes-node2 store 70: node2", "+order store-first Serialize: store front")
	b.resize(phone)
	b.picture("form-phone")
	b.axe()
	b.sideways()
	b.resize(desk)
	b.click("Apply")
	b.see("No pending changes")

	// Sets of resources, and who may do what.
	b.fill("Object", "")
	b.click("Colocation constraint")
	b.fill("Name", "all")
	for _, x := range [][2]string{{"all-resource_set", "vip"}, {"all-resource_set-1", "db"}} {
		b.fill("Add to all", "resource_set")
		b.fill("Add to "+x[0], "resource_ref")
		b.fill("Resource", x[1])
	}
	b.text("colocation all")
	b.see("No problems found")
	b.picture("form-sets")
	b.axe()
	b.fill("Object", "")
	b.click("ACL role")
	b.fill("Name", "watcher")
	b.fill("Add to watcher", "acl_permission")
	b.fill("kind", "read")
	b.fill("xpath", "/cib")
	b.fill("Object", "")
	b.click("ACL user")
	b.fill("Name", "joe")
	b.fill("Add to joe", "role")
	b.fill("Role", "watcher")
	b.text("acl_target joe watcher")
	b.text("role watcher")
	b.click("Discard")

	b.fill("Object", "front")
	b.click("Remove")
	b.see("No problems found")
	b.until(`!document.querySelector("textarea").value.includes("store-first")`)
	b.click("Discard")
	b.text("group front vip web")

	// A half-done change stays while something else is done, and is there on return.
	b.fill("Object", "cib-bootstrap-options")
	b.fill("More options …", "stonith-timeout")
	b.fill("stonith-timeout", "90s")
	b.text("stonith-timeout=90s")
	b.picture("form-options")
	b.axe()
	b.click("Overview")
	b.click("node3")
	b.click("Standby")
	b.click("Apply")
	b.see("Bring online")
	b.click("Configuration")
	b.text("stonith-timeout=90s")
	b.see("The configuration has changed since you started editing")
}

// A whole service comes of a few fields, on a cluster that has none; another one of its agent alone.
func testRecipe(t *testing.T, browser *chromium) {
	s := raise(t, scene{config: "property stonith-enabled=false\n", nodes: 3}.cluster(t))
	b := browser.open(t, s.link(t, "root", ops.ModeAll, ""), desk)
	b.click("Add a resource")
	b.see("PostgreSQL on a shared disk")
	b.picture("recipes")
	b.axe()
	b.click("Virtual IP address")
	b.fill("Name", "vip")
	b.fill("Virtual IP address", "10.0.0.80")
	b.picture("recipe")
	b.axe()
	b.click("Preview")
	b.see("vip starts on node1", "Apply")
	b.picture("recipe-plan")
	b.click("Apply")
	b.see("No pending changes")
	b.fill("Resource agent", "ocf:heartbeat:Dummy")
	b.click("Create")
	b.text("primitive Dummy Dummy")
	b.fill("Name", "test")
	b.text("primitive test Dummy")
	b.resize(phone)
	b.picture("recipe-phone")
	b.sideways()
	b.resize(desk)

	// The command line is completed as on a shell.
	b.do(chromedp.KeyEvent("k", chromedp.KeyModifiers(chromedp.ModifierCtrl)))
	b.until(`document.querySelector("dialog input:focus")`)
	b.press("mainstay resource st")
	b.see("start", "stop")
	b.picture("completion")
	b.axe()
	b.press("o")
	b.until(`[...document.querySelectorAll(".found.words button")].map(e => e.innerText).join() === "stop"`)
	b.press(kb.Tab)
	b.until(`document.querySelector("dialog input").value === "mainstay resource stop "`)
	b.until(`[...document.querySelectorAll(".found.words button")].map(e => e.innerText).join() === "vip"`)
	b.press(kb.Tab)
	b.press(kb.Enter)
	b.see("vip stops", "Apply")
}

// All single faults are played on the configuration, and on what somebody works on.
func testRehearsal(t *testing.T, browser *chromium) {
	s := raise(t, scene{config: shop, nodes: 3}.cluster(t))
	b := browser.open(t, s.link(t, "root", ops.ModeAll, "#/rehearsal"), desk)
	b.click("Rehearse the current configuration")
	b.see("failures simulated:", "node1 loses power")
	b.click("Timeline")
	b.see("0.000 s")
	b.picture("rehearsal")
	b.axe()
	b.click("Configuration")
	b.text("stonith-enabled=true")
	b.replace("stonith-enabled=true", "stonith-enabled=false")
	b.click("Rehearse")
	b.click("Rehearse my changes")
	b.see("failures simulated:", "Fix:")
	b.until(`!document.querySelector(".panel")`)
	b.resize(phone)
	b.picture("rehearsal-phone")
	b.axe()
	b.sideways()
}

// Bundles and fencing levels have forms, too; a parameter has its agent's help.
func testKinds(t *testing.T, browser *chromium) {
	_, b := visit(t, browser, scene{config: shop, nodes: 3}, "#/resource/vip")
	b.see("IPv4 or IPv6 address")
	b.click("Configuration")
	b.click("Fencing level")
	b.fill("target", "node2")
	b.fill("devices", "power")
	b.text("node2: power")
	b.fill("Object", "")
	b.click("Bundle")
	b.fill("Name", "box")
	b.fill("Add to box", "podman")
	b.fill("image", "localhost/shop")
	b.text("localhost/shop")
	b.screens("form-bundle")
	b.click("Preview")
	b.see("Apply")
}
