package remote

import (
	"testing"

	"mainstay/cib"
	"mainstay/lrm"
)

func TestUnverified(t *testing.T) {
	active := func() *cib.Elem {
		start := cib.New("lrm_rsc_op").With("operation", "start").With("call-id", "1").With("rc-code", "0")
		return cib.New("lrm").Append(cib.New("lrm_resources").Append(cib.New("lrm_resource").With("id", "vm").Append(start)))
	}
	for _, c := range []struct {
		order     lrm.Input
		operation string
		want      int
	}{
		{lrm.Forget{}, "monitor", 0},
		{lrm.Coming{Rsc: "vm"}, "monitor", 1},
		{lrm.Coming{Rsc: "vm"}, "migrate_from", 0},
		{lrm.Coming{Rsc: "vm"}, "stop", 0},
	} {
		var u unverified
		if u.note(c.order, active); len(u) != 1 {
			t.Errorf("after %#v: %v", c.order, u)
		}
		if u.verify(lrm.Record{Rsc: "vm", Elem: cib.New("lrm_rsc_op").With("operation", c.operation)}); len(u) != c.want {
			t.Errorf("after %#v and %s: %v", c.order, c.operation, u)
		}
	}
}
