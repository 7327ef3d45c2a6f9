//go:build browser && figures

package browser

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"mainstay/ops"
)

// TestFigures measures what docs/performance.md tells. The figures depend on the machine, so it
// prints them, and only the build tag figures has it.
func TestFigures(t *testing.T) {
	browser := launch(t)
	t.Run("scrolling", func(t *testing.T) {
		_, b := visit(t, browser, scene{config: many(1000), nodes: 16, still: true}, "")
		b.until(`document.querySelector(".loss.ok")`)
		frames := eval[[]float64](b, `(async () => {
			const out = []
			for (let before = await new Promise(requestAnimationFrame); out.length < 300; before += out.at(-1)) {
				scrollBy(0, 40)
				out.push(await new Promise(requestAnimationFrame) - before)
			}
			return out
		})()`)
		slices.Sort(frames)
		t.Logf("16 × 1,000, a frame: median %.0f ms, 95 %% within %.0f ms", frames[150], frames[285])
		b.picture("large-scrolled")
	})
	t.Run("node", func(t *testing.T) {
		g := playground(t)
		t.Log("unused:", g.load())
		t.Log("first state in ms, the first with the start of the process:", g.firstStates(browser))
		g.openPages(50)
		t.Log("50 pages:", g.load())
	})
}

// load tells memory and CPU of Mainstay's processes on node1, over 20 seconds.
func (g *ground) load() string {
	return g.on("node1", `for p in $(pgrep -f 'mainstay (run|console serve)'); do (
		ticks() { awk '{print $14 + $15}' /proc/$p/stat; }
		before=$(ticks); sleep 20
		echo "$(tr '\0' ' ' </proc/$p/cmdline): $(($(ticks) - before))0 ms of CPU in 20 s," $(grep -E '^[PR]ss:' /proc/$p/smaps_rollup)
		) & done; wait`)
}

// firstStates opens new links with an empty cache, and times a shell's change on the last page.
func (g *ground) firstStates(browser *chromium) (ms []int) {
	var b *tab
	for range 5 {
		b = browser.open(g.t, "about:blank", desk)
		b.also(g.console("1"))
		tell(b, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: `
			new MutationObserver(() => document.querySelector(".sentence") && (window.first ??= performance.now())).observe(document, { subtree: true, childList: true })`})
		b.do(chromedp.Navigate(strings.TrimSpace(g.run("console"))))
		b.see("All resources are running")
		ms = append(ms, eval[int](b, "Math.round(first)"))
	}
	began := time.Now()
	g.on("node2", "mainstay resource unmanage s0")
	b.see("unmanaged")
	g.t.Log("from typing a command until the page shows its effect:", time.Since(began))
	return ms
}

// openPages asks as that many pages do, each with a session and a stream of its own.
func (g *ground) openPages(n int) {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(g.on("node1", "mainstay console ca")))
	_, code, _ := strings.Cut(strings.TrimSpace(g.on("node1", "mainstay console token figures")), "code=")
	ctx := g.t.Context()
	var pages sync.WaitGroup
	g.t.Cleanup(pages.Wait)
	for range n {
		way := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, ForceAttemptHTTP2: true}
		session := ops.Session{Token: "login"}
		ask := func(method, path, body string) (text []byte) {
			r, _ := http.NewRequestWithContext(ctx, method, g.console("1")+path, strings.NewReader(body)) // the address is well-formed
			r.Header.Set("Authorization", "Bearer "+session.Token)
			answer, err := way.RoundTrip(r)
			if err == nil {
				text, err = io.ReadAll(answer.Body)
				answer.Body.Close()
			}
			if ctx.Err() == nil && (err != nil || answer.StatusCode != http.StatusOK) {
				g.t.Errorf("%s: %v %s", path, err, text)
			}
			return text
		}
		check(g.t, json.Unmarshal(ask("POST", "/v1/session", `{"code":"`+code+`"}`), &session))
		pages.Go(func() { ask("GET", "/v1/events", "") })
		pages.Go(func() {
			for tick := time.Tick(2 * time.Second); ctx.Err() == nil; <-tick {
				ask("GET", "/v1/overview", "")
			}
		})
	}
}
