package console_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"mainstay/ops"
)

// The fix for a resource in maintenance is the command that ends maintenance.
func TestExplainedFixWorks(t *testing.T) {
	h := open(t, time.Minute)
	b := h.browser(t)
	b.enter(h, "root", "")
	apply := func(line string) {
		t.Helper()
		var p ops.Plan
		b.want(http.StatusOK, "POST", "/v1/plans", ops.MakePlan{Command: strings.Fields(line)}, &p)
		b.want(http.StatusOK, "POST", "/v1/plans/"+p.ID+"/apply", struct{}{}, nil)
	}
	db := func() ops.ResourceShown {
		var o ops.Overview
		b.want(http.StatusOK, "GET", "/v1/overview", nil, &o)
		return o.Resources[0]
	}
	apply("crm resource maintenance db on")
	if r := db(); r.Managed || !r.Maintenance {
		t.Fatalf("not in maintenance: %+v", r)
	}
	var x ops.Explanation
	b.want(http.StatusOK, "GET", "/v1/explain/db", nil, &x)
	if x.Why == nil || len(x.Why.List) != 1 || !strings.Contains(x.Answer, "by root on ") || !strings.HasSuffix(x.Answer, ": crm resource maintenance db on") {
		t.Fatalf("the cause or its author is missing: %s", x.Answer)
	}
	apply(x.Why.List[0].Command)
	if r := db(); !r.Managed || r.Maintenance {
		t.Errorf("after %q: %+v", x.Why.List[0].Command, r)
	}
}
