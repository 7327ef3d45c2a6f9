package openstack

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"

	"mainstay/internal/api/failure"
)

// checkNetwork rejects an address or an interface that this machine does not have. The services
// could not listen, and a missing interface would stop the database.
func (s *site) checkNetwork() error {
	if s.below != "" {
		return nil
	}
	assigned, err := net.InterfaceAddrs()
	if err != nil {
		return fmt.Errorf("list the addresses of this node: %w", err)
	}
	var have []string
	for _, a := range assigned {
		if p, err := netip.ParsePrefix(a.String()); err == nil && p.Addr().Is4() && !p.Addr().IsLoopback() {
			have = append(have, p.Addr().String())
		}
	}
	if !slices.Contains(have, s.node.Address.String()) {
		return failure.Newf(failure.BadConfig, "the description gives %s the address %s, but this machine has [%s]", s.node.Name, s.node.Address, strings.Join(have, " ")).
			WithRemedy("correct the section \"nodes\", or configure the address first")
	}
	if _, err := net.InterfaceByName(s.cloud.Link); s.cloud.Link != "" && err != nil {
		return failure.Newf(failure.BadConfig, "%s has no network interface %s", s.node.Name, s.cloud.Link).
			WithRemedy("correct the key \"interface\"")
	}
	return nil
}

// checkTrust rejects a change after which the clients could no longer connect securely.
func (s *site) checkTrust(o Options) error {
	switch {
	case o.Force:
	case s.previous.TLS.Enabled() && !s.settings.TLS.Enabled():
		return failure.Newf(failure.Unsafe, "the cloud would no longer use TLS, so nothing was changed").
			WithRemedy("set the keys \"public\" and \"tls\" in the description, or use --force to turn TLS off")
	case s.previous.Certificate != "" && s.settings.Certificate == "":
		return failure.Newf(failure.Unsafe, "a generated certificate would replace yours, so nothing was changed").
			WithRemedy("set the key \"certificate\" in the description, or use --force if the clients trust the generated CA")
	}
	return nil
}

// warnOfImageDirectory reports a directory that Glance would create on the node's own disk.
func (dep *Deployer) warnOfImageDirectory(s *site) {
	if s.below != "" || !s.cloud.Has("glance") || !s.cloud.HasImageDirectory() {
		return
	}
	if _, err := os.Stat(s.cloud.Images); errors.Is(err, fs.ErrNotExist) {
		dep.Warn(fmt.Sprintf("the image directory %s does not exist", s.cloud.Images),
			"mount the shared file system there, or correct the key \"images\"")
	}
}
