//go:build browser

package browser

import (
	"testing"

	"mainstay/cib"
)

// intercept routes the page's requests for a path through a JavaScript function of (fetchIt).
func (b *tab) intercept(path, function string) {
	b.t.Helper()
	eval[int](b, `(real => { window.fetch = (url, init) => String(url).startsWith(`+quote(path)+`) ? (`+function+`)(() => real(url, init)) : real(url, init); return 0 })(fetch)`)
}

// A node that answers slowly is not reported as silent, and no button is locked.
func testSlowReplies(t *testing.T, browser *chromium) {
	_, b := visit(t, browser, scene{config: shop, nodes: 3}, "#/?of=db")
	b.where("Stop")
	eval[int](b, `window.replies = 0, window.locked = false, new MutationObserver(() => window.locked ||= !!document.querySelector(".banner.down, .locked"))
		.observe(document, { subtree: true, childList: true }), 0`)
	b.intercept("/v1/overview", `ask => new Promise(done => setTimeout(done, 1500)).then(ask).finally(() => window.replies++)`)
	b.until(`window.replies >= 3`)
	if eval[bool](b, `window.locked`) {
		t.Error("the page locked its buttons although every request was answered")
	}

	// The late reply to one change does not close the preview of the next.
	b.click("Unmanage")
	b.where("Apply")
	b.intercept("/v1/plans/", `ask => new Promise(done => window.release = done).then(ask)`)
	b.click("Apply")
	b.click("Stop")
	b.see("mainstay resource stop db")
	eval[int](b, `window.release(), 0`)
	b.until(`document.querySelector(".strip")?.innerText.includes("unmanage db")`)
	b.see("mainstay resource stop db")
}

// An action ends as failed if the resource fails, or never reaches the planned state.
func testFailedAction(t *testing.T, browser *chromium) {
	c := scene{config: "primitive db ocf:heartbeat:Dummy meta target-role=Stopped\n" + many(1), nodes: 1}.cluster(t)
	c.Settle = func(root *cib.Elem) *cib.Elem { return play(t, root, "-F", "db_start_0@node1=1") }
	b := browser.open(t, raise(t, c).link(t, "root", "", "#/?of=db"), desk)
	b.carry("Start", "db starts")
	b.see("mainstay resource start db failed after", "db: start failed on node1")
	b.gone("completed in")
	b.screens("failed-action")

	_, b = visit(t, browser, scene{config: many(1), nodes: 1, still: true}, "#/?of=s0")
	b.carry("Stop", "s0 stops")
	b.see("failed after", "s0 did not reach the expected state")
}

// A panel that throws is replaced by a notice, the rest of the console keeps working, and the
// error reaches the test, as does an unhandled rejection.
func testBrokenPanel(t *testing.T, browser *chromium) {
	_, b := visit(t, browser, scene{config: shop, nodes: 3}, "")
	b.see("3 of 3 votes")
	b.intercept("/v1/explain", `ask => ask().then(r => r.json()).then(x => Response.json({ ...x, notes: null }))`)
	b.visit("#/resource/db")
	b.see("This panel cannot be displayed", "Timeout used", "Definition and constraints")
	b.screens("broken-panel")
	b.click("Overview")
	b.see("3 of 3 votes")
	b.takeFaults("TypeError")

	eval[int](b, `fetch("/v1/overview").then(() => { throw new Error("unhandled on purpose") }), 0`)
	b.takeFaults("unhandled on purpose")
}
