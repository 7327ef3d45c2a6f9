//go:build e2e && openstack

package e2e

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"mainstay/internal/lab/playground"
)

// dashboard is a Chromium that uses Horizon.
type dashboard struct {
	ctx           context.Context
	url, password string
}

// startTunnel returns a proxy that leads to port 443 of the cloud, and nowhere else.
func startTunnel(t *testing.T, cloud *playground.CloudClient) string {
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		if q.Method != http.MethodConnect || "https://"+q.Host != cloud.URL(443) {
			http.Error(w, "not the cloud's HTTPS port", http.StatusForbidden)
			return
		}
		server, err := cloud.Dial(q.Context(), 443)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		defer server.Close()
		client, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return
		}
		defer client.Close()
		go func() {
			_, _ = io.Copy(server, client) // the browser reports a broken connection
			server.Close()
		}()
		_, _ = io.Copy(client, io.MultiReader(strings.NewReader("HTTP/1.1 200 OK\r\n\r\n"), server))
	}))
	t.Cleanup(proxy.Close)
	return proxy.URL
}

// openDashboard starts the browser. Only the test's other clients verify the certificate.
func openDashboard(t *testing.T, cloud *playground.CloudClient) *dashboard {
	options := append(slices.Clone(chromedp.DefaultExecAllocatorOptions[:]), chromedp.NoSandbox, chromedp.DisableGPU, chromedp.IgnoreCertErrors,
		chromedp.ProxyServer(startTunnel(t, cloud)), chromedp.WSURLReadTimeout(2*time.Minute))
	ctx, stop := chromedp.NewExecAllocator(context.Background(), options...)
	t.Cleanup(stop)
	ctx, stop = chromedp.NewContext(ctx)
	t.Cleanup(stop)
	if err := chromedp.Do(ctx); err != nil {
		t.Fatalf("start Chromium: %v; install Debian's package chromium", err)
	}
	return &dashboard{ctx: ctx, url: cloud.URL(443), password: cloud.Password()}
}

func (d *dashboard) logIn(t *testing.T) {
	d.do(t, chromedp.Navigate(d.url), chromedp.SendKeys("#id_username", "admin"), chromedp.SendKeys("#id_password", d.password),
		chromedp.Click("#loginBtn"), chromedp.WaitReady("#sidebar"))
	if text := d.readText(); !strings.Contains(text, "Object Store") || strings.Contains(text, "not authorized") {
		t.Errorf("the first page after the login shows: %s", text)
	}
}

func (d *dashboard) do(t *testing.T, actions ...chromedp.Action[chromedp.Void]) {
	t.Helper()
	ctx, cancel := context.WithTimeout(d.ctx, 3*time.Minute)
	defer cancel()
	if err := chromedp.Do(ctx, actions...); err != nil {
		t.Fatalf("%v; the page shows: %s", err, d.readText())
	}
}

func (d *dashboard) readText() string {
	ctx, cancel := context.WithTimeout(d.ctx, 30*time.Second)
	defer cancel()
	text, err := chromedp.Run(ctx, chromedp.Evaluate[string](`location.href + " " + document.body.innerText`))
	if err != nil {
		return err.Error()
	}
	return text
}

// checkSession loads a page that needs the login and a call to Keystone, once for each node.
func (d *dashboard) checkSession(t *testing.T) {
	for range 3 {
		d.do(t, chromedp.Navigate(d.url+"/horizon/identity/"))
		if text := d.readText(); strings.Contains(text, "/auth/login") || !strings.Contains(text, "service") {
			t.Fatalf("the page does not list the project \"service\": %s", text)
		}
	}
}
