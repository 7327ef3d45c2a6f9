package secrets

import (
	"cmp"
	"context"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/engine"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/node/platform"
)

// catchUpTimeout is how long an operation waits for secrets that this node may have missed. All
// members wait, because none can tell who has the newest. The operation's timeout begins afterwards.
const catchUpTimeout = 3 * time.Second

// catchUp fetches newer secrets in each membership with new daemons. The DC's offer alone would come
// too late for the probes and starts that follow a join at once. It runs on the event loop.
func (k *Replicator) catchUp(s engine.State) {
	done := platform.NewSignal()
	k.caughtUp.Store(&done)
	k.bus.Go(func() {
		defer close(done)
		ctx, cancel := k.bus.WithTimeout(context.Background(), catchUpTimeout)
		defer cancel()
		used := listReferences(s.CIB)
		if len(used) == 0 || !s.Capabilities.Echo {
			return
		}
		// A member sends what it has newer before its receipt. After a timeout, that is stored when it comes.
		_ = k.bus.InOneMembership(ctx, func(ctx context.Context, s *engine.State) error {
			_, err := k.gatherReceipts(ctx, parcel{Secrets: used.filter(k.readAll()), Newer: true, Offer: true}, s.View.Members)
			return err
		})
		k.work.Wait(ctx)
	})
}

// Get implements secret.Reader for the agents of this node. It first waits for catchUp.
func (k *Replicator) Get(resource, parameter string) (secret.Secret, error) {
	if done := k.caughtUp.Load(); done != nil {
		platform.Sleep(context.Background(), k.bus, catchUpTimeout, *done)
	}
	return k.store.Get(resource, parameter)
}

// All implements secret.Reader.
func (k *Replicator) All() ([]secret.Secret, error) { return k.store.All() }

func (k *Replicator) readAll() []secret.Secret {
	all, err := k.store.All()
	if err != nil {
		k.bus.Log.Error("cannot read resource secrets", "event", "secrets", "error", err)
	}
	return all
}

// forward passes this node's secrets on to its remote nodes. It runs on the work queue.
func (k *Replicator) forward(received parcel) {
	s := secret.Snapshot{All: k.readAll(), MayRun: k.mayRun}
	used := listReferences(k.bus.State().CIB)
	s.InUse = used.filter(s.All)
	for _, x := range received.Secrets {
		if x.Force = !received.Newer; x.Gone || x.Force && used[x.Name()] {
			s.Forced = append(s.Forced, x)
		}
	}
	k.toRemotes(s)
}

func (k *Replicator) mayRun(resource, node string) bool {
	root := k.bus.State().CIB
	config := resolve.New(root, k.bus.Now())
	r := config.Resource(resource)
	entry := cmp.Or(root.Path("configuration", "nodes").ChildID("node", node),
		cib.New("node").With("id", node).With("uname", node).With("type", "remote"))
	return r != nil && r.Elem().Get("class") != "stonith" && r.AllowedOn(config.NodeAttributes(entry))
}

// references are the secrets that a CIB refers to.
type references map[secret.Name]bool

func listReferences(root *cib.Elem) references {
	found := references{}
	root.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		for set := range e.Named("instance_attributes") {
			for nv := range set.Named("nvpair") {
				if nv.Get("value") == secret.Mark {
					found[secret.Name{Resource: e.ID(), Parameter: nv.Get("name")}] = true
				}
			}
		}
		return true
	})
	return found
}

func (r references) filter(list []secret.Secret) []secret.Secret {
	return slices.DeleteFunc(slices.Clone(list), func(x secret.Secret) bool { return !r[x.Name()] })
}
