package doctor_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestBanRemedyPromotesNoStaleReplica(t *testing.T) {
	c := newCluster(t, power+redis+"\nlocation cli-ban-dbs-on-n1 dbs -inf: n1\n"+
		"location cli-ban-dbs-on-n2 dbs role=Promoted -inf: n2")
	got := fmt.Sprint(c.diagnose().Findings)
	for _, want := range []string{
		`Run "mainstay resource clear dbs n1".`, `has caught up, run "mainstay resource clear dbs n2".`,
	} {
		if !strings.Contains(got, want) {
			t.Errorf("the findings lack %s:\n%s", want, got)
		}
	}
}
