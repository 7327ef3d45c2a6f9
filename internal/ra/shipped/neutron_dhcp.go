package shipped

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"strings"
	"time"

	"mainstay/internal/ra/neutron"
)

const (
	// Networks are checked in this period after the last rescheduling pass.
	watchBegin, watchEnd = 30 * time.Second, 15 * time.Minute
	// announceLimit keeps one monitor from flooding an agent that is still building its networks.
	announceLimit = 10
)

// hostedFile lists the DHCP agent's networks as of the last rescheduling pass, which is also its modification time.
func (n neutronAgent) hostedFile() string { return n.pendingFile() + ".networks" }

func (n neutronAgent) recordNetworks(ids []string) error {
	if n.kind != neutron.DHCP || len(ids) == 0 {
		return nil
	}
	return os.WriteFile(n.hostedFile(), []byte(strings.Join(ids, "\n")+"\n"), 0o644)
}

// restoreNetworks has the agent serve moved networks that it has dropped again. When a network was
// moved away from this node, its removal stayed queued in the broker. The restarted agent handles
// removals after additions, so that old message can undo the move.
func (n neutronAgent) restoreNetworks(ctx context.Context) error {
	info, err := os.Stat(n.hostedFile())
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case time.Since(info.ModTime()) < watchBegin:
		return nil
	case time.Since(info.ModTime()) > watchEnd:
		return os.Remove(n.hostedFile())
	}
	hosted, err := os.ReadFile(n.hostedFile())
	if err != nil {
		return err
	}
	unserved := neutron.FindUnserved(strings.Fields(string(hosted)))
	if len(unserved) == 0 {
		return nil
	}
	config, err := n.readConfig()
	if err != nil {
		return err
	}
	client, err := neutron.Open(ctx, config.Account)
	if err != nil {
		return err
	}
	// Networks that are deleted or disabled stay unserved, and must not use up every monitor's limit.
	rand.Shuffle(len(unserved), func(i, j int) { unserved[i], unserved[j] = unserved[j], unserved[i] })
	for _, id := range unserved[:min(len(unserved), announceLimit)] {
		if err := client.AnnounceNetwork(ctx, id); err != nil {
			return err
		}
		fmt.Fprintf(n.Err, "%s: network %s has no DHCP server on this node; announced it again\n", n.name, id)
	}
	return nil
}
