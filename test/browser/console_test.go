//go:build browser

package browser

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"mainstay/cib"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/ops"
)

// TestConsole opens one browser for all tests; each has tabs and a cluster of its own.
func TestConsole(t *testing.T) {
	browser := launch(t)
	for _, x := range []struct {
		name string
		test func(*testing.T, *chromium)
	}{
		// The longest come first.
		{"playground", testPlayground},
		{"playground pages", testEveryPage},
		{"playground accounts", testAccounts},
		{"states", testStates},
		{"looks", testLooks},
		{"tour", testTour},
		{"tour in Firefox", testFirefox},
		{"secrets", testSecrets},
		{"timeline", testTimeline},
		{"procedures", testProcedures},
		{"first screen", testFirstScreen},
		{"act", testAct},
		{"try again", testTryAgain},
		{"confirm", testConfirm},
		{"live", testLive},
		{"overtaken", testOvertaken},
		{"keys", testKeys},
		{"look", testLook},
		{"stranger", testStranger},
		{"large", testLarge},
		{"markup", testMarkup},
		{"silence", testSilence},
		{"configure", testConfigure},
		{"plans", testPlans},
		{"forms", testForms},
		{"recipe", testRecipe},
		{"rehearsal", testRehearsal},
		{"kinds", testKinds},
		{"facts", testFacts},
		{"move", testMove},
		{"phone", testPhone},
		{"relations", testRelations},
		{"past", testPast},
		{"roles", testRoles},
		{"wall", testWall},
		{"offline", testOffline},
		{"grey", testGrey},
		{"german", testGerman},
		{"report", testReport},
		{"clusters", testClusters},
		{"tickets", testTickets},
		{"mirrors", testMirrors},
		{"readiness", testReadiness},
		{"legibility", testLegibility},
		{"late check", testLateCheck},
		{"slow replies", testSlowReplies},
		{"failed action", testFailedAction},
		{"broken panel", testBrokenPanel},
		{"node attributes", testNodeAttributes},
		{"concurrent edits", testConcurrentEdits},
		{"draft hand-over", testDraftHandOver},
		{"invalid address", testInvalidAddress},
		{"causes", testCauses},
		{"switchover", testSwitchover},
		{"large graph", testLargeGraph},
	} {
		t.Run(x.name, func(t *testing.T) {
			t.Parallel() // most of a test's time is spent waiting
			x.test(t, browser)
		})
	}
}

// look is one screen of one scene, with what must be readable on it.
type look struct {
	name  string
	scene scene
	page  string
	click []string
	see   []string
}

const nowhere = " -F db_start_0@node1=1 -F db_start_0@node2=1 -F db_start_0@node3=1"

// broken is a database that starts on no node, with the agent's words.
var broken = scene{config: shop, nodes: 3, faults: []string{"-i db_monitor_10000@node2=7" + nowhere, nowhere, nowhere, nowhere},
	then: func(text string) string {
		return strings.ReplaceAll(text, `exit-reason=""`, `exit-reason="/srv/pg is not readable"`)
	}, still: true}

// looks are the screens that an operator may meet.
func looks() []look {
	healthy := scene{config: shop, nodes: 3}
	lived := scene{config: shop, nodes: 3, past: []ops.Transition{
		{Trigger: "node3 joined", Summary: []string{"Start probe:2 ( node3 )", "Start cache:2 ( node3 )"}, Actions: 4},
		{Trigger: "db_monitor_10000 on node1: not running", Summary: []string{"Recover db ( node1 -> node2 ) due to failure"}, Failed: []string{"db_start_0 on node1"}, Actions: 6},
		{Trigger: "configuration changed by root (mainstay)", Summary: []string{"Move vip ( node2 -> node1 )", "Move web ( node2 -> node1 )"}, Actions: 9},
	}}
	return []look{
		{name: "healthy", scene: healthy, see: []string{"All resources are running", "Quorum 3 of 3 votes", "If this node fails:", "unpromoted"}},
		{name: "down", scene: broken, see: []string{"are down", "start failed on node", "/srv/pg is not readable", "Clean up", "until you clean up its failures"}},
		{name: "facts", scene: scene{config: shop, nodes: 3, still: true, lost: "node2", change: func(n *ops.State) {
			lose("node2")(n)
			n.Fencing = []ops.Fencing{{ID: "1", Node: "node2", Action: "reboot", Origin: "node1", Client: "the cluster", Started: time.Now().Add(-12 * time.Second)},
				{ID: "0", Node: "node2", Action: "reboot", Device: "power", Agent: "node1", Started: time.Now().Add(-time.Minute), Ended: time.Now().Add(-40 * time.Second), Done: true, Output: "connection refused"}}
		}}, click: []string{"Fencing"}, see: []string{"connection refused", "in progress"}},
		{name: "no-quorum", scene: scene{config: shop, nodes: 3, still: true, change: lose("node2", "node3")}, click: []string{"vip"}, see: []string{"No quorum", "has no quorum", "node2 and node3"}},
		{name: "resource", scene: healthy, page: "#/resource/db", see: []string{"Placement", "Parameters", "pgdata", "Operations", "Timeout used", "stickiness", "it must be colocated with disk", "Definition and constraints"}},
		{name: "why", scene: broken, page: "#/?of=db", see: []string{"db", "Explain", "Clean up"}},
		{name: "history", scene: lived, page: "#/history/node1-2", see: []string{"Point in time", "State before transition node1-2", "db_start_0 on node1"}},
		{name: "configuration", scene: healthy, page: "#/configuration", see: []string{"No pending changes", "20"}},
		{name: "relations", scene: healthy, page: "#/relations", see: []string{"front", "store"}},
		{name: "log", scene: healthy, page: "#/log", see: []string{"log in", "127.0.0.1"}},
		{name: "wall", scene: healthy, page: "#/wall", see: []string{"All resources are running"}},
	}
}

// Every screen says what it should at a desk and on a phone, in light and dark; axe finds
// nothing, nothing is wider than the screen, and the browser complains of nothing.
func testLooks(t *testing.T, browser *chromium) {
	for _, l := range looks() {
		t.Run(l.name, func(t *testing.T) {
			s := raise(t, l.scene.cluster(t))
			b := browser.open(t, s.link(t, "root", ops.ModeAll, l.page), desk)
			for _, x := range l.click {
				b.click(x)
			}
			for _, at := range []struct {
				name string
				size
			}{{"desk", desk}, {"dark", dark}, {"phone", phone}} {
				b.resize(at.size)
				b.see(l.see...)
				b.picture(l.name + "-" + at.name)
				b.axe()
				if at.phone {
					b.sideways()
				}
			}
		})
	}
}

// The first state stands after three requests and 60 kB; the icon of the tab is not a part of it.
func testFirstScreen(t *testing.T, browser *chromium) {
	s := raise(t, scene{config: shop, nodes: 3}.cluster(t))
	b := browser.open(t, s.link(t, "root", ops.ModeAll, ""), desk)
	b.see("All resources are running")
	b.do(chromedp.Reload())
	b.until(`performance.getEntriesByType("navigation")[0]?.type === "reload" && document.querySelector(".sentence")`)
	sum := eval[struct {
		Requests, Bytes float64
		Names           []string
	}](b, `(() => {
		const state = performance.getEntriesByType("resource").find(e => e.name.endsWith("/v1/overview"))
		const all = [...performance.getEntriesByType("navigation"), ...performance.getEntriesByType("resource")].filter(e => e.startTime < state.responseEnd && !e.name.endsWith("icon.svg"))
		return { requests: all.length, bytes: all.reduce((n, e) => n + e.encodedBodySize, 0), names: all.map(e => e.name) }
	})()`)
	t.Logf("%g requests, %.1f kB: %s", sum.Requests, sum.Bytes/1000, sum.Names)
	if sum.Requests > 3 || sum.Bytes > 60000 {
		t.Errorf("the first state took %g requests and %g bytes; want 3 and 60000", sum.Requests, sum.Bytes)
	}
}

// One click shows what an action would do, one more does it; the result stays in sight.
func testAct(t *testing.T, browser *chromium) {
	s := raise(t, scene{config: shop, nodes: 3}.cluster(t))
	b := browser.open(t, s.link(t, "root", ops.ModeAll, ""), desk)
	b.click("front")
	b.click("Stop")
	b.see("mainstay resource stop front", "stops", "Apply")
	b.picture("plan")
	b.axe()
	b.click("Apply")
	b.see("completed in")
	b.see("front is stopped (disabled); all other resources are running")
	b.click("Start")
	b.click("Apply")
	b.gone("stopped (disabled)")

	b.click("node2")
	b.click("Standby")
	b.see("mainstay node standby node2")
	b.click("Apply")
	b.click("Bring online")
	b.click("Apply")
	b.click("Standby")
	b.click("Cancel")
	b.click("Audit log")
	b.until(`document.querySelector(".log")?.innerText.includes("mainstay resource stop front")`)
	b.picture("log")
	b.axe()

	// A change of the whole cluster has its plan, too.
	b.click("More")
	b.click("Enable maintenance mode …")
	b.see("maintenance-mode=true", "Apply")
	b.picture("maintenance")
	b.axe()
	b.click("Apply")
	b.until(`!document.querySelector("dialog")`)
	b.click("Overview")
	b.see("resources are not started, stopped or recovered")
	b.click("Disable maintenance mode")
	b.click("Apply")
	b.gone("resources are not started, stopped or recovered")

	// A session is ended from elsewhere.
	other := browser.open(t, s.link(t, "root", ops.ModeAll, ""), desk)
	other.see("All resources are running")
	b.click("Audit log")
	b.click("End this session")
	other.see("Log in")
}

// The database runs nowhere; its operator has the failure forgotten in three clicks.
func testTryAgain(t *testing.T, browser *chromium) {
	c := broken.cluster(t)
	c.Settle = settle
	s := raise(t, c)
	for name, at := range map[string]size{"desk": desk, "phone": phone} { //order: each by itself
		b := browser.open(t, s.link(t, "root", ops.ModeAll, ""), at)
		b.see("are down")
		if at.phone {
			b.click("Read-only")
		}
		b.click("Clean up")
		b.see("cleanup db")
		b.picture("try-again-" + name)
	}
}

// A node that nobody could cut off is confirmed by hand: only after its name was typed. The
// same on a side without quorum, where nothing else can be done.
func testConfirm(t *testing.T, browser *chromium) {
	s := raise(t, scene{config: shop, nodes: 3, still: true, lost: "node2", change: func(n *ops.State) {
		lose("node2", "node3")(n)
		alarm("not confirmed off", "node2 cannot be confirmed off")(n)
	}}.cluster(t))
	b := browser.open(t, s.link(t, "root", ops.ModeAll, "#/?on=node2"), phone)
	b.click("Allow changes")
	b.see("has no quorum")
	b.click("Confirm it is off …")
	b.see("Confirm only if you have verified", "Type node2 to confirm")
	b.until(`document.querySelector(".typed input:focus") && document.querySelector(".plan .main").disabled`)
	b.picture("confirm")
	b.press("node2")
	b.click("Apply")
	b.until(`document.querySelector(".strip")?.innerText.includes("mainstay fence confirm node2")`)
	if asked := s.Asked(); !slices.Contains(asked, "confirm node2") {
		t.Errorf("the cluster was asked %q", asked)
	}
}

// A change made on a shell shows by itself.
func testLive(t *testing.T, browser *chromium) {
	s := raise(t, scene{config: shop, nodes: 3}.cluster(t))
	b := browser.open(t, s.link(t, "root", ops.ModeAll, ""), desk)
	b.see("All resources are running")
	edit, err := cib.Parse([]byte(`<primitive id="extra" class="ocf" provider="heartbeat" type="Dummy"/>`))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Do(t.Context(), "root", ops.Edit{Edits: []cib.Edit{{Op: cib.OpCreate, Scope: "resources", Elem: edit}}}); err != nil {
		t.Fatal(err)
	}
	b.see("extra")
}

// A plan that was overtaken is refused, and the new one shown.
func testOvertaken(t *testing.T, browser *chromium) {
	s := raise(t, scene{config: shop, nodes: 3}.cluster(t))
	b := browser.open(t, s.link(t, "root", ops.ModeAll, "#/?of=front"), desk)
	b.click("Stop")
	b.see("Apply")
	change(t, s.Cluster, `<primitive id="web" class="systemd" type="nginx"><meta_attributes id="web-meta"><nvpair id="web-meta-role" name="target-role" value="Stopped"/></meta_attributes></primitive>`)
	b.click("Apply")
	b.see("The cluster has changed since the preview")
}

func change(t *testing.T, c *fake.Cluster, xml string) {
	t.Helper()
	e, err := cib.Parse([]byte(xml))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.Do(t.Context(), "root", ops.Edit{Edits: []cib.Edit{{Op: cib.OpModify, Scope: "resources", Elem: e}}}); err != nil {
		t.Fatal(err)
	}
}

// The keys lead everywhere.
func testKeys(t *testing.T, browser *chromium) {
	s := raise(t, scene{config: shop, nodes: 3}.cluster(t))
	b := browser.open(t, s.link(t, "root", ops.ModeAll, ""), desk)
	b.see("All resources are running")
	b.shortcut("/")
	b.press("cach")
	b.gone("front")
	b.see("caches")
	b.press(kb.Escape)
	b.see("front")
	eval[int](b, `document.querySelector('[data-cell="1 0"]').focus(), 0`)
	b.press(kb.ArrowRight)
	b.press(kb.ArrowDown)
	b.press(kb.Enter)
	b.until(`document.querySelector(".panel")`)
	b.press(".")
	b.press(kb.Enter)
	b.see("Apply")
	b.click("Cancel")
	b.press("?")
	b.see("Move through the matrix")
	b.press(kb.Escape)
	b.gone("Move through the matrix")
	b.do(chromedp.KeyEvent("k", chromedp.KeyModifiers(chromedp.ModifierCtrl)))
	b.until(`document.querySelector("dialog input:focus")`)
	b.press("mainstay node standby node3\r")
	b.see("Apply")
	b.picture("command-line")
	b.axe()
	eval[int](b, `document.activeElement.blur(), 0`)
	b.press(kb.Escape)
	b.until(`!document.querySelector("dialog") && document.querySelector(".panel")`)
	for _, x := range [][2]string{{"History", "Download a report"}, {"Configuration", "No pending changes"}, {"Relations", "Arrows show start order"},
		{"Rehearsal", "every single failure"}, {"Clusters", "Add another cluster"}, {"Audit log", "log in"}} {
		b.reach(x[0])
		b.see(x[1])
	}
}

// A user who may only look sees everything, and each locked button has its reason.
func testLook(t *testing.T, browser *chromium) {
	s := raise(t, scene{config: shop, nodes: 3}.cluster(t))
	b := browser.open(t, s.link(t, "root", ops.ModeLook, "#/?of=db"), desk)
	b.see("this session is read-only")
	b.until(`[...document.querySelectorAll(".actions button")].every(e => e.disabled)`)
	b.picture("look-only")
}

// A stranger gets the login and nothing else.
func testStranger(t *testing.T, browser *chromium) {
	s := raise(t, scene{config: shop, nodes: 3}.cluster(t))
	b := browser.open(t, s.url, desk)
	b.see("Log in", "mainstay console open")
	b.picture("login")
	b.axe()
	b.click("User")
	b.press("joe\twrong\r")
	b.see("user or password is wrong")
}

// Sixteen nodes and a thousand services: problems stand first, the search finds one, and only
// what is in sight is drawn.
func testLarge(t *testing.T, browser *chromium) {
	var text strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&text, "primitive service-%03d ocf:heartbeat:Dummy\n", i)
	}
	s := raise(t, scene{config: text.String() + "property stonith-enabled=false\n", nodes: 16, faults: []string{"-i service-777_monitor_10000@node3=7"}, still: true}.cluster(t))
	b := browser.open(t, s.link(t, "root", ops.ModeAll, ""), desk)
	b.see("service-001")
	b.until(`document.querySelector(".problems")?.innerText.includes("service-777")`)
	b.picture("large")
	if drawn := eval[int](b, `document.querySelectorAll(".matrix td").length`); drawn > 2000 {
		t.Errorf("%d cells are drawn", drawn)
	}
	eval[int](b, `scrollTo(0, 1e6), 0`)
	b.see("service-998")
	b.until(`document.querySelector(".matrix thead").getBoundingClientRect().top > 0`) // the nodes' names stay in sight
	b.shortcut("/")
	b.press("service-500")
	b.gone("service-998")
	b.until(`document.querySelector(".matrix tbody").innerText.includes("service-500")`)
}

// Names full of markup stay text.
func testMarkup(t *testing.T, browser *chromium) {
	s := scene{config: shop, nodes: 3, still: true, then: func(text string) string {
		text = strings.ReplaceAll(text, `"db"`, `"&lt;img src=x onerror=alert(1)&gt;"`)
		return strings.ReplaceAll(text, `uname="node2"`, `uname="&lt;script&gt;alert(2)&lt;/script&gt;"`)
	}}
	s.past = []ops.Transition{{Trigger: "<script>alert(2)</script> joined"}}
	b := browser.open(t, raise(t, s.cluster(t)).link(t, "<img src=x>", ops.ModeAll, ""), desk)
	b.see("<img src=x onerror=alert(1)>", "<script>alert(2)</script>")
	b.picture("markup")
	b.click("<img src=x onerror=alert(1)>")
	b.until(`document.querySelector(".panel")`)
	for _, page := range []string{"resource/" + url.PathEscape("<img src=x onerror=alert(1)>"), "history/node1-1", "relations", "configuration", "clusters", "log", "wall"} {
		b.visit("#/rehearsal")
		b.see("every single failure")
		b.visit("#/" + page)
		b.until(`/<img src|<script>/.test(document.querySelector("main").textContent + document.querySelector("textarea")?.value)`)
		if eval[int](b, `document.querySelectorAll("body img, body script").length`) > 0 {
			t.Errorf("a name became markup on %s", page)
		}
	}
}

// When the node falls silent, the colours go and the page says since when. It goes on at
// another node, at the same place, and nobody has to log in there.
func testSilence(t *testing.T, browser *chromium) {
	c := scene{config: shop, nodes: 3}.cluster(t)
	next := raiseAt(t, c, "node2", map[string]string{})
	s := raiseAt(t, c, "node1", map[string]string{"node2": next.url})
	b := browser.open(t, s.link(t, "root", ops.ModeAll, "#/?of=db"), desk)
	b.also(next.url)
	b.see("All resources are running")
	typing := browser.open(t, s.link(t, "root", ops.ModeAll, "#/resource/db"), desk)
	typing.also(next.url)
	typing.click("pgdata")
	s.daemon.Close()
	// The field keeps the focus, so that nothing gets lost that somebody types.
	typing.see("is not responding")
	typing.press("x")
	typing.until(`document.activeElement.value?.endsWith("x") || document.body.innerText.includes("You are now connected")`)
	b.see("is not responding", "Stay here")
	b.picture("silent")
	b.later(20 * time.Second) // nobody has to click
	b.see("node1 stopped responding", "Details of db")
}

// The configuration is edited as text: a mistake is marked at its line, and what the text would
// do is shown before it is in force.
func testConfigure(t *testing.T, browser *chromium) {
	s := raise(t, scene{config: shop, nodes: 3}.cluster(t))
	b := browser.open(t, s.link(t, "root", ops.ModeAll, "#/configuration"), desk)
	b.until(`document.querySelector("textarea")?.value.includes("primitive db")`)
	b.replace("group front vip web", "group front vip web nobody")
	b.see("line 25", "nobody")
	b.picture("mistake")
	b.axe()
	b.replace("group front vip web nobody", "group front web vi")
	b.do(chromedp.KeyEvent(" ", chromedp.KeyModifiers(chromedp.ModifierCtrl)))
	b.text("group front web vip\n")
	b.see("No problems found")
	b.click("Preview")
	b.see("Apply")
	b.picture("configure")
	b.click("Apply")
	b.see("No pending changes")
	b.until(`document.querySelector("textarea").value.includes("group front web vip")`)
}

// replace edits the text of the configuration.
func (b *tab) replace(before, after string) {
	b.t.Helper()
	eval[int](b, `(() => { const a = document.querySelector("textarea"); a.focus(); const at = a.value.indexOf(`+quote(before)+`); a.setSelectionRange(at, at + `+fmt.Sprint(len(before))+`); return at })()`)
	tell(b, input.InsertText, input.InsertTextParams{Text: after})
}

// Two resources are tied by choosing them; a parameter is changed in its field; a service is
// dragged to another node; a past configuration is put back. Each shows its plan.
func testPlans(t *testing.T, browser *chromium) {
	past := scene{config: strings.ReplaceAll(shop, "ip=10.0.0.80", "ip=10.0.0.99"), nodes: 3}.build(t)
	c := scene{config: shop, nodes: 3}.cluster(t)
	c.Keep(ops.Transition{Number: 7, Started: time.Now().Add(-time.Hour), Ended: time.Now().Add(-time.Hour), Trigger: "configuration changed", Input: past})
	s := raise(t, c)
	b := browser.open(t, s.link(t, "root", ops.ModeAll, "#/relations"), desk)
	b.click("probes")
	b.click("store")
	b.click("probes runs with store")
	b.see("colocation probes-with-store", "Apply")
	b.picture("relate")
	b.click("Cancel")

	b.click("Overview")
	b.click("db")
	b.click("Details of db")
	b.click("pgdata")
	b.press("x")
	b.click("Preview")
	b.see("pcs resource update db", "Apply")

	b.click("Overview")
	b.see("All resources are running")
	b.gone("will restart") // the plan stays behind with its page
	b.drag("front on node1: started", "front on node3: not running")
	b.see("mainstay resource move front node3", "will start")
	b.picture("drag")

	b.click("History")
	b.unfold("node1-7")
	b.click("node1-7")
	b.see("10.0.0.99")
	b.click("Restore this configuration …")
	b.see("Apply")
	b.picture("put-back")
}
