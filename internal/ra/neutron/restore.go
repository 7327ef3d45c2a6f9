package neutron

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"

	"github.com/gophercloud/gophercloud/v2"
)

// FindUnserved returns those of the networks that have no DHCP namespace on this node.
func FindUnserved(networks []string) []string {
	return slices.DeleteFunc(slices.Clone(networks), func(id string) bool {
		_, err := os.Stat(filepath.Join(namespaceDir, "qdhcp-"+id))
		return err == nil
	})
}

// AnnounceNetwork has Neutron send a network to its DHCP agents again, with an update that changes
// no attribute. A network that has been deleted is no error.
func (c *Client) AnnounceNetwork(ctx context.Context, id string) error {
	_, err := c.api.Put(ctx, c.api.ServiceURL("networks", id), map[string]struct{}{"network": {}}, nil, &gophercloud.RequestOpts{OkCodes: []int{http.StatusOK}})
	if err != nil && !gophercloud.ResponseCodeIs(err, http.StatusNotFound) {
		return fmt.Errorf("announce network %s to its DHCP agent: %w", id, shortenError(err))
	}
	return nil
}
