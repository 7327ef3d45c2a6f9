package access

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"encoding/pem"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"mainstay/cib"
	"mainstay/ops"
)

// Grant is a credential as the members keep it. They can recognise its secret, but not tell it.
type Grant struct {
	ops.Credential
	Groups []string `json:"groups,omitempty"`
	Proof  []byte   `json:"proof"` // the secret, sealed; of an account, the hash of its password
	Key    []byte   `json:"key"`   // the ID, sealed: it shows whether the cluster still has that key
	// An account has no Key, since it outlasts the cluster's. Each new password changes these.
	Salt     string `json:"salt,omitempty"`
	Revision int64  `json:"revision,omitempty"`
}

// bound is the text that Proof seals. It includes the addresses, so a member of a release that
// cannot check them refuses the login.
func (c *Grant) bound(presented string) []byte { return []byte(strings.Join(c.From, " ") + presented) }

// grant is the credential of an ID, nil if there is none.
func (g *Gate) grant(id string) *Grant {
	if id == "" {
		return nil
	}
	return g.cfg.Registry.find(id).Grant
}

const (
	tokenPrefix = "mainstay-token1-"
	usualDays   = 365
	mostDays    = 3650
	longestName = 40
)

// A sealed text begins with its purpose, so that a certificate, which is no secret, never
// passes for a token.
const (
	asCertificate = "certificate "
	asToken       = "token "
	asID          = "id "
)

// Issue makes a credential for whoever asked on the node.
func (g *Gate) Issue(who cib.Account, q ops.IssueCredential) (ops.Issued, error) {
	c, err := g.describe(who, q)
	if err != nil {
		return ops.Issued{}, err
	}
	authority, err := g.cfg.Authority()
	if err != nil {
		return ops.Issued{}, err
	}
	out := ops.Issued{Credential: c, Secret: tokenPrefix + rand.Text()}
	if out.URL, err = g.cfg.Open(); err != nil {
		return ops.Issued{}, err
	}
	presented := asToken + out.Secret
	switch c.Kind {
	case ops.KindToken:
		out.URL += entrance + out.Secret
	case ops.KindShare:
		out.Secret = g.share(authority, out.Secret, c.Expires)
	case ops.KindCertificate:
		text, err := authority.IssueClient(c.User+" ("+c.Name+")", g.cfg.Now(), c.Expires)
		if err != nil {
			return ops.Issued{}, err
		}
		leaf, _ := pem.Decode(text)
		out.Secret, presented = string(text), asCertificate+string(leaf.Bytes)
	}
	grant, key := &Grant{Credential: c, Groups: g.telling(who)}, g.cfg.Keys()[0] // the authority is made of it
	if grant.Proof, err = seal(key, grant.bound(presented)); err != nil {
		return ops.Issued{}, err
	}
	if grant.Key, err = seal(key, []byte(asID+c.ID)); err != nil {
		return ops.Issued{}, err
	}
	return out, g.cfg.Registry.add(Record{ID: c.ID, Expires: c.Expires, Grant: grant})
}

// describe checks a request and fills its defaults in.
func (g *Gate) describe(who cib.Account, q ops.IssueCredential) (ops.Credential, error) {
	c := ops.Credential{ID: newID(), Name: q.Name, Kind: q.Kind, User: who.Name}
	var err error
	if c.From, err = networks(q.From); err != nil {
		return c, err
	}
	c.Mode, err = modeOf(q.Mode)
	switch {
	case err != nil:
		return c, err
	case q.Name == "" || len(q.Name) > longestName || strings.ContainsFunc(q.Name, unicode.IsControl):
		return c, ops.Problemf(ops.Invalid, "invalid name %q: expected one line of 1 to %d bytes describing the credential's purpose", q.Name, longestName)
	case q.Days < 0 || q.Days > mostDays:
		return c, ops.Problemf(ops.Invalid, "invalid number of days %d: expected 1 to %d", q.Days, mostDays)
	case q.Kind == ops.KindShare:
		c.Mode = ops.ModeSummary
	case q.Kind != ops.KindCertificate && q.Kind != ops.KindToken:
		return c, ops.Problemf(ops.Invalid, "invalid kind %q: expected certificate, token or share", q.Kind)
	}
	c.Expires = g.cfg.Now().UTC().Truncate(time.Second).AddDate(0, 0, cmp.Or(q.Days, usualDays))
	return c, g.admit(who)
}

// sealed tells whether a key that the cluster has now made this seal of a text.
func (g *Gate) sealed(text, mac []byte) bool {
	return slices.ContainsFunc(g.cfg.Keys(), func(key []byte) bool {
		right, err := seal(key, text)
		return err == nil && hmac.Equal(mac, right)
	})
}

// Credentials lists those that are valid, by user and name.
func (g *Gate) Credentials() []ops.Credential {
	out := []ops.Credential{}
	for _, r := range g.cfg.Registry.records() {
		if r.Grant.isAccount() || r.Grant != nil && g.sealed([]byte(asID+r.ID), r.Grant.Key) {
			out = append(out, r.Grant.Credential)
		}
	}
	slices.SortStableFunc(out, func(a, b ops.Credential) int { return cmp.Or(cmp.Compare(a.User, b.User), cmp.Compare(a.Name, b.Name)) })
	return out
}

// Revoke ends a credential, and the sessions that began with it, on all nodes.
func (g *Gate) Revoke(id string) error {
	r := g.cfg.Registry.find(id)
	if r.Grant == nil {
		return &ops.Problem{Kind: ops.NotFound, Msg: "unknown credential " + strconv.Quote(id), Remedy: "find credential IDs with \"mainstay console credentials\""}
	}
	return g.cfg.Registry.remove(r)
}

// present lets in the holder of a credential whose account is still good.
func (g *Gate) present(ctx context.Context, v Visitor, as, secret string) (Visitor, error) {
	for _, r := range g.cfg.Registry.records() {
		if c := r.Grant; c != nil && g.sealed(c.bound(as+secret), c.Proof) {
			v.Account, v.Mode, v.Credential = cib.Account{Name: c.User, Groups: c.Groups}, c.Mode, c.ID
			return g.verify(ctx, v, 0)
		}
	}
	return v, &ops.Problem{Kind: ops.Denied, Msg: "this " + as + "has expired, was revoked, or was not issued with the cluster's current authentication key",
		Remedy: "run \"mainstay console " + strings.TrimSpace(as) + "\" on a node to create a new one"}
}
