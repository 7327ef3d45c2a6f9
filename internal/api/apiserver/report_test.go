package apiserver

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mainstay/internal/api/access"
	"mainstay/ops"
)

func TestOnlyRootCollectsReports(t *testing.T) {
	for _, c := range []struct {
		user       string
		key, value any
		want       int
	}{
		{"root", peerKey{}, "root", http.StatusOK},
		{Owner, peerKey{}, Owner, http.StatusForbidden},
		{"root", visitorKey{}, access.Visitor{Mode: ops.ModeAll}, http.StatusForbidden},
		{"root", remoteKey{}, remoteUser{node: "far"}, http.StatusForbidden},
	} {
		w, ctx := httptest.NewRecorder(), context.WithValue(t.Context(), c.key, c.value)
		New(Config{Cluster: newSecretCluster(t)}).HandlerFor(c.user).ServeHTTP(w, httptest.NewRequestWithContext(ctx, "POST", "/v1/nodes/n2/report", strings.NewReader("{}")))
		if w.Code != c.want {
			t.Errorf("%s with %T: status %d, want %d", c.user, c.key, w.Code, c.want)
		}
	}
}
