package apiserver_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"mainstay/cib"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/api/apiserver/fake"
)

// A slow client must not keep the daemon's garbage collector suspended, so nothing is written meanwhile.
func TestLargeResponsesAreComputedBeforeTheyAreWritten(t *testing.T) {
	for _, path := range []string{"/v1/cib", "/v1/status", "/metrics"} {
		w, calls := httptest.NewRecorder(), 0
		server := apiserver.New(apiserver.Config{Cluster: fake.New(cib.Empty(), "node1"), Compute: func(work func()) {
			calls++
			if work(); w.Body.Len() > 0 {
				t.Errorf("%s is written during the computation", path)
			}
		}})
		server.HandlerFor("root").ServeHTTP(w, httptest.NewRequest("GET", path, nil))
		if w.Code != http.StatusOK || w.Body.Len() == 0 || calls == 0 {
			t.Errorf("%s: status %d, %d bytes, %d computations", path, w.Code, w.Body.Len(), calls)
		}
	}
}
