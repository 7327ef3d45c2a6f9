package apiserver

import (
	"net/http/httptest"
	"strings"
	"testing"
)

// An agent on a remote node must not fail because the daemon that holds its connection restarts.
func TestRemoteNodeRepeatsAgentsEdits(t *testing.T) {
	for _, c := range []struct {
		agent, body string
		repeated    bool
	}{{"1", "{}", true}, {"", "{}", false}, {"1", `"value++"`, false}} {
		r := httptest.NewRequest("POST", "/v1/cib", strings.NewReader(c.body))
		r.Header.Set(AgentHeader, c.agent)
		if keepBody(r); (r.GetBody != nil) != c.repeated {
			t.Errorf("%+v: got the opposite", c)
		}
	}
}
