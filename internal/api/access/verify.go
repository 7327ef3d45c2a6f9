package access

import (
	"context"
	"maps"
	"time"

	"mainstay/ops"
)

// recheckInterval is how long a successful check of a Unix user is reused for requests of
// open sessions. Logins do not reuse it.
const recheckInterval = 5 * time.Second

// verified is a successful check of a Unix user.
type verified struct {
	at     time.Time
	groups []string // nil: unknown, so those of the login count
}

// Verify refuses a session whose Unix user has been deleted, locked or removed from the group,
// and otherwise returns it with the user's current groups.
func (g *Gate) Verify(ctx context.Context, v Visitor) (Visitor, error) {
	return g.verify(ctx, v, recheckInterval)
}

func (g *Gate) verify(ctx context.Context, v Visitor, maxAge time.Duration) (Visitor, error) {
	// A cluster account must not get the groups of a Unix user of the same name. Root's
	// password is locked on many machines, which does not disable root.
	if v.Name == "root" || g.grant(v.Credential).isAccount() {
		return v, nil
	}
	now := g.cfg.Now()
	g.mu.Lock()
	maps.DeleteFunc(g.verified, func(name string, c verified) bool {
		return now.Sub(c.at) >= recheckInterval || name == v.Name && now.Sub(c.at) >= maxAge
	})
	check, cached := g.verified[v.Name]
	g.mu.Unlock()
	if !cached {
		groups, err := g.LocalGroups(ctx, v.Name)
		if err == nil && groups == nil && g.cfg.FindUser != nil {
			groups, err = g.cfg.FindUser(ctx, v.Name)
		}
		if err != nil {
			return v, err
		}
		check = verified{now, groups}
		g.mu.Lock()
		g.verified[v.Name] = check
		g.mu.Unlock()
	}
	if check.groups != nil {
		v.Groups = check.groups
	}
	return v, nil
}

// LocalGroups returns the groups of a user who may use the cluster according to this machine,
// and nil if the machine does not know the user.
func (g *Gate) LocalGroups(ctx context.Context, user string) ([]string, error) {
	if err := g.cfg.Password(ctx, user, nil); err != nil {
		return nil, err
	}
	account := g.cfg.Account(user)
	if account.Groups == nil {
		return nil, nil
	}
	if err := g.admit(account); err != nil {
		return nil, err
	}
	return account.Groups, nil
}

// UnknownUser is the refusal of a user whom no member accepts.
func UnknownUser(name string) error {
	return &ops.Problem{Kind: ops.Denied, Msg: "user " + name + " has no valid account on any online cluster node",
		Remedy: "create the user on all nodes, or use a cluster account: mainstay console account add NAME"}
}
