//go:build e2e

package e2e

import (
	"slices"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// TestRemovedServiceOutlivesItsDaemon kills a daemon before it has stopped a removed service. The
// next daemon stops it, with parameters that no configuration has any more.
func TestRemovedServiceOutlivesItsDaemon(t *testing.T) {
	t.Parallel()
	const text = `
primitive power stonith:fence_playground params pcmk_host_list="node1 node2 node3"
primitive gone ocf:pacemaker:Dummy params state=/srv/san/gone.state
property stop-orphan-resources=false
`
	g := &rig{Room: openIn(t, *dir+"-removed", playground.Options{Token: time.Second, Plain: true, Text: []byte(text)}), ctx: t.Context()}
	home := g.at(t, "gone")
	g.run(t, home, tools+"cibadmin", "--delete", "--xml-text", `<primitive id="gone"/>`)
	before := g.Processes(home, "mainstay")
	g.kill(t, home, "mainstay")
	g.eventually(t, time.Minute, "the daemon to be back", func() bool {
		s, err := g.StatusOf(g.ctx, home)
		return err == nil && !slices.Equal(g.Processes(home, "mainstay"), before) && allOnline(s) && calm(s) && place(s, "gone") == home
	})
	g.run(t, home, "test", "-e", "/srv/san/gone.state")
	g.run(t, home, tools+"crm_attribute", "--name", "stop-orphan-resources", "--update", "true")
	g.says(t, time.Minute, home, "stopped", "test -e /srv/san/gone.state || echo stopped")
}

// TestRemovedServiceIsLetGo takes running services out of the cluster's hands: each is deleted in
// maintenance, and its history forgotten by name.
func TestRemovedServiceIsLetGo(t *testing.T) {
	t.Parallel()
	const text = `
primitive power stonith:fence_playground params pcmk_host_list="node1 node2 node3"
primitive a ocf:pacemaker:Dummy params state=/srv/san/a.state
primitive b ocf:pacemaker:Dummy params state=/srv/san/b.state
`
	g := &rig{Room: openIn(t, *dir+"-let-go", playground.Options{Token: time.Second, Plain: true, Text: []byte(text)}), ctx: t.Context()}
	homes := map[string]string{"a": g.at(t, "a"), "b": g.at(t, "b")}
	g.sh(t, "node1", tools+"crm_attribute -n maintenance-mode -v true")
	for id, forget := range map[string]string{"a": tools + "crm_resource --refresh -r a", "b": "mainstay resource refresh b"} {
		g.run(t, "node1", tools+"cibadmin", "--delete", "--xml-text", `<primitive id="`+id+`"/>`)
		g.sh(t, "node1", "%s", forget)
		g.says(t, time.Minute, homes[id], "forgotten", `grep '"Rsc":"%s"' /run/mainstay/journal | tail -n 1 | grep -q History || echo forgotten`, id)
	}
	g.cluster(t, time.Minute, "both to be unknown", func(s *ops.Status) bool { return place(s, "a")+place(s, "b") == "" })
	g.sh(t, "node1", tools+"crm_attribute -n maintenance-mode -v false && "+tools+"crm_resource --wait")
	g.sh(t, "node1", "test -e /srv/san/a.state -a -e /srv/san/b.state")
}
