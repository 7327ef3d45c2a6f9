//go:build e2e

package e2e

import (
	"context"
	"path/filepath"
	"testing"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

const mixedConfig = `property stonith-enabled=false
primitive app ocf:test:owner
`

const runningProgram = `cksum </proc/$(pgrep -of "^/usr/sbin/mainstay run")/exe`

// TestUpgradeMixedServices uses the daemons' services in both directions between the previous
// release and this build.
func TestUpgradeMixedServices(t *testing.T) {
	_, old := buildCommit(t, previousBuild)
	g := &upgradeRig{rig: &rig{ctx: context.Background(),
		Room: openIn(t, *dir+"-mixed", playground.Options{Binary: old, Nodes: 2, Plain: true})}}
	runHere(t, ".", "cp", build(t), filepath.Join(g.Dir(), "san", "mainstay"))
	for _, node := range g.Nodes() {
		g.installOwnerAgent(t, node)
	}
	g.load(t, mixedConfig)
	g.sh(t, "node2", "mount --bind /srv/san/mainstay /usr/sbin/mainstay")
	for _, from := range g.Nodes() {
		to := g.others(from)[0]
		g.checkCatchUp(t, from, to)
		if a, b := g.sh(t, from, runningProgram), g.sh(t, to, runningProgram); a == b {
			t.Fatal("both nodes run the same program")
		}
		g.checkRequests(t, from, to)
	}
	for _, node := range g.Nodes() {
		g.sh(t, node, "! grep -r 'invalid message' /var/log/mainstay*")
	}
}

// checkCatchUp requires that a node learns what has happened while it was stopped.
func (g *upgradeRig) checkCatchUp(t *testing.T, from, to string) {
	if err := g.StopDaemon(to); err != nil {
		t.Fatal(err)
	}
	mark := "missed-by-" + to
	g.sh(t, from, `set -e; echo '# %[1]s' >>/etc/mainstay/cluster.conf; mainstay cluster reload
		cibsecret set app passwd %[1]s; mainstay console token %[1]s --look
		echo primitive %[1]s ocf:test:owner | mainstay configure load -; mainstay wait
		cibsecret set %[1]s passwd causes-a-restart; mainstay wait`, mark)
	g.says(t, upgradeLimit, from, "1", "mainstay history | grep -c 'cibsecret; measured downtime: %s'", mark)
	if err := g.StartDaemon(to); err != nil {
		t.Fatal(err)
	}
	g.cluster(t, upgradeLimit, to+" to rejoin", func(s *ops.Status) bool { return allOnline(s) && calm(s) })
	for _, command := range []string{"cat /etc/mainstay/cluster.conf", "cibsecret get app passwd",
		"mainstay console credentials", "mainstay history users", "mainstay history | grep cibsecret",
		"mainstay availability | grep 'changed by root'"} {
		t.Run(to+" "+command, func(t *testing.T) {
			g.says(t, upgradeLimit, to, mark, "%s | grep -o %s | sort -u", command, mark)
		})
	}
}

// checkRequests runs commands that succeed only if the other node responds.
func (g *upgradeRig) checkRequests(t *testing.T, from, to string) {
	for _, x := range []struct{ service, command string }{
		{"secrets", "cibsecret set app passwd for-$peer"},
		{"query", "crmadmin --status $peer"},
		{"user", `groupadd -f haclient; useradd -G haclient -p x not-on-$peer
			code=$(mainstay console token for-$peer --user not-on-$peer | grep -om1 '#.*' | sed 's/.*[#=]//')
			curl -sSk --noproxy '*' --fail-with-body --retry 9 --retry-connrefused -H 'Authorization: Bearer login' \
				-H 'Content-Type: application/json' -d "{\"code\":\"$code\"}" https://$peer:7630/v1/session`},
		{"report", `PATH=/run/mainstay/tools crm_report --from 2020-01-01 --as-directory /tmp/report
			test -s /tmp/report/$peer/cib.xml`},
		{"doctor and keys", "mainstay cluster rekey"},
		{"linkcheck", `mainstay node address $peer 10.107.2.99,172.18.94.99 2>&1 | grep "$peer does not have the address"`},
		{"task", "mainstay patch --yes --force --node $peer --command 'touch /srv/san/patched'; rm /srv/san/patched"},
	} {
		t.Run(from+" "+x.service, func(t *testing.T) { g.sh(t, from, "set -e; peer=%s; %s", to, x.command) })
	}
}
