package shipped

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/galera"
	"mainstay/intent"
	"mainstay/internal/api/client"
	"mainstay/ops"
)

// waitsNote is the attribute in which galera-limit tells since when each cluster waits, as
// "RESOURCE=TIME …". It goes with its node, so the wait begins anew on another.
const waitsNote = "galera-waits-since"

func defineGaleraLimit() definition {
	return definition{names: []string{"mainstay/galera-limit"},
		open: func(r *resource) driver { return duty{presence{r}, galeraLimit{r}, waitsNote} },
		description: description{title: "Bootstraps an ocf:heartbeat:galera cluster when the wait for a missing member times out",
			params: selectParams("master_timeout=300"), actions: timing{start: 20, stop: 20, monitor: 30, interval: 10}.listActions()}}
}

// galeraLimit looks after the clusters of ocf:heartbeat:galera, which would wait for a missing
// member for ever.
type galeraLimit struct{ *resource }

func (l galeraLimit) validate() error {
	_, err := l.window()
	return err
}

func (l galeraLimit) perform(ctx context.Context) error {
	window, err := l.window()
	if err != nil {
		return err
	}
	cluster := client.New(l.Env("MAINSTAY_SOCKET"), "galera-limit")
	defer cluster.Close()
	root, err := cluster.Agreed(ctx, "", "")
	if err != nil {
		return err
	}
	began, err := l.waits(ctx)
	if err != nil {
		return err
	}
	unclean, err := l.Cluster.Unclean(ctx)
	if err != nil {
		return err
	}
	var waits []string
	for _, s := range galera.Standstills(root) {
		if !s.Promotable {
			continue
		}
		since, known := began[s.Resource]
		if !known {
			since = time.Now()
		}
		mayServe := slices.ContainsFunc(s.Missing, func(n string) bool { return slices.Contains(unclean, n) })
		if time.Since(since) < window || mayServe || len(s.Unknown) > 0 {
			waits = append(waits, s.Resource+"="+since.UTC().Format(time.RFC3339))
		} else if err := Bootstrap(ctx, cluster, root, s); err != nil {
			return err
		}
	}
	return l.Cluster.Say(ctx, waitsNote, strings.Join(waits, " "))
}

// waits reads this node's waitsNote.
func (l galeraLimit) waits(ctx context.Context) (map[string]time.Time, error) {
	me, err := l.Cluster.Node(ctx)
	if err != nil {
		return nil, err
	}
	said, err := l.Cluster.Said(ctx, waitsNote)
	out := map[string]time.Time{}
	for wait := range strings.FieldsSeq(said[me]) {
		id, text, _ := strings.Cut(wait, "=")
		if since, err := time.Parse(time.RFC3339, text); err == nil {
			out[id] = since
		}
	}
	return out, err
}

// Bootstrap has the member with the newest data start a cluster without those that are missing.
func Bootstrap(ctx context.Context, cluster *client.Client, root *cib.Elem, s galera.Standstill) error {
	founder, err := s.Newest()
	if err != nil {
		return fmt.Errorf("%s: %w", s.Resource, err)
	}
	if s.Promotable { // our own agent has such a node copy the data anew
		clone := intent.Outermost(intent.Resource(root, s.Resource)).Elem.ID()
		var bans []cib.Edit
		for _, n := range s.Unaccounted() {
			bans = append(bans, intent.Put(root, intent.Ban(clone, n, intent.Placing{})))
		}
		if _, err := cluster.Edit(ctx, bans, nil); err != nil {
			return err
		}
	}
	for _, x := range s.Approval(founder) {
		if err := cluster.Tell(ctx, ops.SetAttribute{Node: founder.Node, Name: x.Name, Value: x.Value, Sync: true}); err != nil {
			return err
		}
	}
	return nil
}
