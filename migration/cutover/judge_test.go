package cutover

import (
	"testing"

	"mainstay/status"
)

func TestHANAPrimaryMayBePromotedInPlace(t *testing.T) {
	const hana = "ocf:suse:SAPHanaController"
	for _, c := range []struct {
		agent   string
		changes []string
		want    int
	}{
		{hana, []string{"promote db on a"}, 0},
		{hana, []string{"promote db on a", "stop app on a"}, 1},
		{hana, []string{"promote db on b"}, 3},
		{hana, nil, 2},
		{"ocf:heartbeat:pgsqlms", []string{"promote db on a"}, 3},
	} {
		instance := func(node string, role status.Role) *status.Resource {
			return &status.Resource{Kind: status.Primitive, BaseID: "db", Agent: c.agent, Role: role,
				Places: []status.Place{{Node: node, Role: role}}}
		}
		pair := func(role status.Role) *status.Cluster {
			return &status.Cluster{Resources: []*status.Resource{instance("a", role), instance("b", status.Unpromoted)}}
		}
		if got := Objections(c.changes, pair(status.Promoted), pair(status.Unpromoted)); len(got) != c.want {
			t.Errorf("%s with %q: got %q, want %d objections", c.agent, c.changes, got, c.want)
		}
	}
}
