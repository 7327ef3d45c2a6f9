package access

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"time"

	"mainstay/internal/text/token"
	"mainstay/ops"
)

const (
	sharePrefix  = "mainstay-share1-"
	longestShare = 8 << 10
	// ShareRemedy tells where a share comes from.
	ShareRemedy = "run \"mainstay console share NAME\" on a node of the other cluster, and add the share token that it prints"
)

// share writes as one word all that another cluster's console needs to ask this one.
func (g *Gate) share(a *Authority, secret string, expires time.Time) string {
	return token.Write(sharePrefix, ops.OtherCluster{Name: a.cluster, Addresses: slices.Sorted(maps.Values(g.cfg.Consoles())),
		Fingerprint: fingerprint(a.cert), Token: secret, Expires: expires})
}

// readShare reads what share wrote on another cluster.
func readShare(word string, now time.Time) (ops.OtherCluster, error) {
	var c ops.OtherCluster
	wrong := ""
	if len(word) > longestShare {
		wrong = "invalid share token: too long"
	} else if err := token.Read(sharePrefix, "share", word, &c); err != nil {
		wrong = err.Error()
	} else if c.Token == "" || c.Fingerprint == "" || len(c.Addresses) == 0 || slices.ContainsFunc(c.Addresses, notConsole) {
		wrong = "invalid share token: the credential, fingerprint or console addresses are missing"
	} else if !now.Before(c.Expires) {
		wrong = "the share token expired on " + c.Expires.Format(time.DateOnly)
	} else {
		return c, nil
	}
	return c, &ops.Problem{Kind: ops.Invalid, Msg: wrong, Remedy: ShareRemedy}
}

// notConsole refuses all but "https://host:port": the page makes links of these addresses.
func notConsole(address string) bool {
	u, err := url.Parse(address)
	return err != nil || u.Hostname() == "" || address != "https://"+u.Host
}

// AddCluster has all consoles show another cluster. A new share replaces that cluster's old one.
func (g *Gate) AddCluster(share string) error {
	c, err := readShare(share, g.cfg.Now())
	if err != nil {
		return err
	}
	for _, old := range g.Clusters() {
		if old.Fingerprint == c.Fingerprint || slices.Equal(old.Addresses, c.Addresses) {
			if err := g.RemoveCluster(old.ID); err != nil {
				return err
			}
		}
	}
	c.ID = newID()
	// The record outlasts the share, so that the page says why a cluster is silent.
	return g.cfg.Registry.add(Record{ID: c.ID, Expires: g.cfg.Now().AddDate(0, 0, mostDays+usualDays), Cluster: &c})
}

// Clusters lists the other clusters by name.
func (g *Gate) Clusters() []ops.OtherCluster {
	out := []ops.OtherCluster{}
	for _, r := range g.cfg.Registry.records() {
		if r.Cluster != nil {
			out = append(out, *r.Cluster)
		}
	}
	slices.SortStableFunc(out, func(a, b ops.OtherCluster) int { return cmp.Compare(a.Name, b.Name) })
	return out
}

// RemoveCluster has no console show a cluster any more.
func (g *Gate) RemoveCluster(id string) error {
	r := g.cfg.Registry.find(id)
	if r.Cluster == nil {
		return NoCluster(id)
	}
	return g.cfg.Registry.remove(r)
}

// NoCluster says that no other cluster has this ID.
func NoCluster(id string) error {
	return &ops.Problem{Kind: ops.NotFound, Msg: "unknown cluster " + strconv.Quote(id), Remedy: "find cluster IDs with GET /v1/clusters"}
}
