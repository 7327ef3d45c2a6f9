package cli

import (
	"testing"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/internal/workflow/change"
)

func TestOpenStackAddressesMoveOnSuspicion(t *testing.T) {
	cloud, _ := blueprint.Parse([]byte(blueprint.Example+"public: 203.0.113.5/24 cloud.example.org\n"), "cloud.conf")
	root := change.Parse(cib.Empty(), []byte(cloud.Cluster(false)), false).After
	addresses, problems := resolve.AsWritten(root).StatelessAddresses()
	if len(addresses) != 2 || len(problems) > 0 || addresses[0].With[0].ID != "haproxy" {
		t.Errorf("addresses %+v, problems %v", addresses, problems)
	}
}
