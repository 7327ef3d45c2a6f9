package doctor_test

import (
	"strings"
	"testing"

	"mainstay/member"
	"mainstay/ops"
)

// needStandbys makes only the primary on n3 synchronous.
func needStandbys(need ops.Synchronous) func(*cluster) {
	return func(c *cluster) {
		c.reportReplicas(map[string]ops.Replica{"n3": {State: ops.ReplicaCurrent, Synchronous: &need}})
	}
}

func (c *cluster) addProblem(node member.NodeID, kind ops.ResourceProblemKind) {
	c.describe(node, func(f *ops.NodeFacts) {
		f.Resources = []ops.ResourceProblem{{Kind: kind, Name: "web", Detail: "it differs", Resources: []string{"web"}}}
	})
}

func TestDeliberateChoicesAreNotes(t *testing.T) {
	const onlyN3 = " web rule -inf: #uname ne n3\n"
	delay := func(node string, state ops.ReplicaState) func(*cluster) {
		return func(c *cluster) { c.reportReplicas(map[string]ops.Replica{node: {State: state, Delayed: true}}) }
	}
	for _, x := range []struct {
		config string
		change func(*cluster)
		want   string
	}{
		{web + "location pin" + onlyN3, nil, "note no-failover:web"},
		{web + "location a web -inf: n1\nlocation b web -inf: n2", nil, "note no-failover:web"},
		{web + "location drbd-fence-by-handler-r0" + onlyN3, nil, "critical no-failover:web"},
		{web + "location cli-ban-web" + onlyN3, nil, "critical no-failover:web"},
		{web + "location l web rule -inf: #uname ne n3 and not_defined pingd", nil, "critical no-failover:web"},
		{web + "location pin" + onlyN3 + "primitive a ocf:x:y op monitor interval=9\ncolocation c inf: a web", nil,
			"critical no-failover:a note no-failover:web"},
		{web, func(c *cluster) { c.addProblem(2, ops.Tuning) }, "note drift:n2:web"},
		{redis, delay("n2", ops.ReplicaBehind), "note replica-behind:dbs:n2"},
		{redis, delay("n1", ops.ReplicaBehind), "warning replica-behind:dbs:n1"},
		{redis, delay("n2", ops.ReplicaBroken), "warning replica-broken:dbs:n2"},
	} {
		c := newCluster(t, power+x.config)
		if x.change != nil {
			x.change(c)
		}
		var got []string
		report := c.diagnose()
		for _, f := range append(report.Findings, report.Notes...) {
			got = append(got, string(f.Severity), f.ID)
		}
		if strings.Join(got, " ") != x.want || (report.Severity == ops.SeverityOK) != strings.HasPrefix(x.want, "note") {
			t.Errorf("%s\ngot %s with %q, want %q", x.config, report.Severity, got, x.want)
		}
	}
}
