package doctor_test

import (
	"regexp"
	"strings"
	"testing"

	"mainstay/doctor"
	"mainstay/fence"
	"mainstay/ops"
)

func TestPendingStarts(t *testing.T) {
	start := regexp.MustCompile(`<lrm_rsc_op [^>]*operation_key="api_start_0"[^>]*>`)
	monitor := regexp.MustCompile(`<lrm_rsc_op [^>]*operation_key="api_monitor_9000"[^>]*>`)
	pending := strings.NewReplacer(`rc-code="0"`, `rc-code="193"`, `op-status="0"`, `op-status="-1"`,
		`transition-magic="0:0;`, `transition-magic="-1:193;`)
	c := newCluster(t, power+"primitive api ocf:x:y op monitor interval=9\nclone apis api")
	text := string(c.state.CIB.AppendXML(nil, false))
	starts, monitors := start.FindAllString(text, -1), monitor.FindAllString(text, -1)
	for i, want := range []ops.Severity{ops.SeverityOK, ops.SeverityOK, ops.SeverityWarning} {
		c.rewrite(starts[i], pending.Replace(starts[i]))
		c.rewrite(monitors[i], "")
		c.check()
		c.state.Facts = doctor.Combine(&c.state, now, c.reports, func(n string) fence.Arming { return c.arming[n] })
		if got := doctor.Diagnose(&c.state, now); got.Severity != want {
			t.Errorf("%d of 3 instances are starting: got %s, want %s: %+v", i+1, got.Severity, want, got.Findings)
		}
	}
}
