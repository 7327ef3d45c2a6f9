package shipped

import (
	"testing"

	"mainstay/galera"
)

func TestDonorIsNotTheWriter(t *testing.T) {
	const header = "# table: openstack-database, type: integer, size:1, used:1\n"
	const entry = header + "0x55d0: key=1 use=0 exp=0 shard=0 server_id=2 server_key="
	all := map[string]string{"n1": galera.Serving, "n2": galera.Serving, "n3": galera.Serving}
	for _, test := range []struct {
		table  string
		states map[string]string
		want   string
	}{
		{entry + "n2\n", all, "n3"},
		{entry + "n3\n", all, "n2"},
		{entry + "n2\n", map[string]string{"n2": galera.Serving, "n3": galera.Undetermined}, ""},
		{entry + "n1\n", all, ""}, // the entry is outdated
		{header, all, ""},
		{"", all, ""},
	} {
		if got := chooseDonor(test.table, "n1", []string{"n1", "n2", "n3"}, test.states); got != test.want {
			t.Errorf("%q, %v: donor %q, want %q", test.table, test.states, got, test.want)
		}
	}
}
