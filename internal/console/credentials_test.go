package console_test

import (
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/ops"
)

// want sends a request and compares the status of its answer.
func (b *browser) want(status int, method, path string, body, out any) {
	b.t.Helper()
	if got := b.ask(method, path, body, out); got != status {
		b.t.Fatalf("%s %s: %d, want %d", method, path, got, status)
	}
}

func (h *house) issue(t *testing.T, kind ops.CredentialKind) string {
	t.Helper()
	made, err := h.gate.Issue(cib.Account{Name: "root"}, ops.IssueCredential{Name: "test", Kind: kind})
	if err != nil {
		t.Fatal(err)
	}
	return made.Secret
}

// A share shows the summary on another console, and opens no other route.
func TestShare(t *testing.T) {
	here, there := open(t, time.Hour), open(t, time.Hour)
	b := here.browser(t)
	b.enter(here, "root", ops.ModeAll)
	for range 2 { // the second replaces the first
		b.want(http.StatusOK, "POST", "/v1/clusters", ops.AddCluster{Share: there.issue(t, ops.KindShare)}, nil)
	}
	list := here.gate.Clusters()
	var s ops.Summary
	b.want(http.StatusOK, "GET", "/v1/clusters/"+list[0].ID+"/summary", nil, &s)
	if len(list) != 1 || s.Sentence != "all resources are running" || s.Address != there.url || s.Nodes[0].Loss == "" {
		t.Errorf("%d clusters; %+v", len(list), s)
	}
	holder := there.browser(t)
	holder.want(http.StatusOK, "POST", "/v1/session", ops.LogIn{Code: list[0].Token}, nil)
	for _, way := range append(ops.Routes(), ops.ConsoleRoutes()...) {
		if way.Path != "/v1/session" && way.Path != "/v1/summary" {
			holder.want(http.StatusForbidden, way.Method, way.Path, nil, nil)
		}
	}
}

// The session of a token makes nothing that would outlast the token.
func TestTokenMakesNoOther(t *testing.T) {
	h := open(t, time.Hour)
	b := h.browser(t)
	b.want(http.StatusOK, "POST", "/v1/session", ops.LogIn{Code: h.issue(t, ops.KindToken)}, nil)
	b.want(http.StatusForbidden, "POST", "/v1/credentials", ops.IssueCredential{Name: "more", Kind: ops.KindToken}, nil)
	b.want(http.StatusForbidden, "POST", "/v1/console/links", nil, nil)
	b.want(http.StatusForbidden, "POST", "/v1/accounts", ops.AddAccount{Name: "eve", Password: "long enough"}, nil)
	b.want(http.StatusForbidden, "POST", "/v1/accounts/eve/password", ops.SetPassword{Password: "long enough"}, nil)
}

// The addresses of a token hold for each request, also for one that the console answers from memory.
func TestSessionKeepsToAddresses(t *testing.T) {
	h := open(t, time.Hour)
	made, err := h.gate.Issue(cib.Account{Name: "root"}, ops.IssueCredential{Name: "wall", Kind: ops.KindToken, From: []string{"127.0.0.1"}})
	if err != nil {
		t.Fatal(err)
	}
	b, moved := h.browser(t), h.browser(t)
	moved.Jar = b.Jar
	moved.Transport.(*http.Transport).DialContext = (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}).DialContext
	b.want(http.StatusOK, "POST", "/v1/session", ops.LogIn{Code: made.Secret}, nil)
	b.want(http.StatusOK, "GET", "/v1/overview", nil, nil)
	moved.want(http.StatusUnauthorized, "GET", "/v1/overview", nil, nil)
	b.want(http.StatusOK, "GET", "/v1/overview", nil, nil)
}

// An opened report is its user's alone.
func TestReportIsPrivate(t *testing.T) {
	h := open(t, time.Hour)
	b, other := h.browser(t), h.browser(t)
	b.enter(h, "root", ops.ModeAll)
	other.enter(h, "joe", ops.ModeAll)
	var file ops.ReportFile
	var report ops.OpenedReport
	b.want(http.StatusOK, "GET", "/v1/report", nil, &file)
	b.want(http.StatusOK, "POST", "/v1/reports", ops.OpenReport{Archive: file.Archive}, &report)
	b.want(http.StatusOK, "GET", "/v1/explain/db?report="+report.ID, nil, nil)
	other.want(http.StatusNotFound, "GET", "/v1/explain/db?report="+report.ID, nil, nil)
}

// In a plan, a ticket command reads no file and runs no handler.
func TestTicketPlansAreSealed(t *testing.T) {
	h := open(t, time.Hour)
	b := h.browser(t)
	b.enter(h, "root", ops.ModeAll)
	for _, words := range [][]string{{}, {"check"}, {"grant", "db", "--config", "other"}, {"move", "db", "there", "--dry-run"}} {
		var p ops.Problem
		b.want(http.StatusBadRequest, "POST", "/v1/plans", ops.MakePlan{Command: append([]string{"mainstay", "ticket"}, words...)}, &p)
		if !strings.Contains(p.Msg, "can be planned") {
			t.Errorf("%q: %s", words, p.Msg)
		}
	}
}
