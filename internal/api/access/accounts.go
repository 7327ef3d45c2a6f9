package access

import (
	"context"
	"crypto/hmac"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"time"
	"unicode/utf8"

	"golang.org/x/crypto/argon2"

	"mainstay/cib"
	"mainstay/ops"
)

// Salted is a password with its salt.
type Salted struct {
	Password string `json:"password"`
	Salt     string `json:"salt"`
}

// The costs of argon2id, as OWASP advises them. Stored hashes depend on them.
const (
	hashPasses = 2
	hashKiB    = 19 << 10
	hashSize   = 32
)

// Hash is the argon2id hash. It takes more memory than an idle daemon has in all, so the daemon
// leaves it to a child process.
func (s Salted) Hash() []byte {
	return argon2.IDKey([]byte(s.Password), []byte(s.Salt), hashPasses, hashKiB, 1, hashSize)
}

// Lengths of a password, in characters.
const (
	shortestPassword = 8
	longestPassword  = 256
)

// accountName matches names that can be the id of an acl_target.
var accountName = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^[a-z_][a-z0-9_.-]{0,31}$`)
})

// AddAccount makes a cluster account, and opens the console.
func (g *Gate) AddAccount(ctx context.Context, q ops.AddAccount) (ops.Issued, error) {
	mode, err := modeOf(q.Mode)
	if err != nil {
		return ops.Issued{}, err
	}
	never := time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)
	out := ops.Issued{Credential: ops.Credential{ID: newID(), Name: q.Name, Kind: ops.KindAccount, User: q.Name, Mode: mode, Expires: never}}
	err = g.inTurn(ctx, func() error {
		r, err := g.withPassword(ctx, Grant{Credential: out.Credential}, q.Password)
		if err != nil {
			return err
		}
		// After the hash, which takes long enough for another node to add the name.
		if err := g.checkName(q.Name); err != nil {
			return err
		}
		if out.URL, err = g.cfg.Open(); err != nil {
			return err
		}
		return g.cfg.Registry.add(r)
	})
	return out, err
}

// checkName refuses a name that is taken: access lists know users by their names alone.
func (g *Gate) checkName(name string) error {
	switch {
	case !accountName().MatchString(name):
		return ops.Problemf(ops.Invalid, "invalid name %q: expected a lower-case letter followed by up to 31 characters from a-z 0-9 _ . -", name)
	case name == "root" || name == g.cfg.Owner || g.cfg.Account(name).Groups != nil:
		return &ops.Problem{Kind: ops.Exists, Msg: name + " is the name of a Unix user", Remedy: "choose another name"}
	case len(g.accounts(name)) > 0:
		return &ops.Problem{Kind: ops.Exists, Msg: "account " + name + " already exists", Remedy: "run \"mainstay console account password " + name + "\" to change its password"}
	}
	return nil
}

// SetPassword replaces the password of an account, which ends its sessions.
func (g *Gate) SetPassword(ctx context.Context, name, password string) error {
	return g.inTurn(ctx, func() error {
		list := g.accounts(name)
		if len(list) == 0 {
			return noAccount(name)
		}
		_, err := g.replacePassword(ctx, list, password)
		return err
	})
}

// replacePassword leaves one record of an account, with a new password.
func (g *Gate) replacePassword(ctx context.Context, list []Record, password string) (*Grant, error) {
	r, err := g.withPassword(ctx, *list[0].Grant, password)
	if err != nil {
		return nil, err
	}
	return r.Grant, g.cfg.Registry.put(append(removals(list[1:]), r)...)
}

// RemoveAccount ends an account and its sessions.
func (g *Gate) RemoveAccount(name string) error {
	list := g.accounts(name)
	if len(list) == 0 {
		return noAccount(name)
	}
	return g.cfg.Registry.remove(list...)
}

func noAccount(name string) error {
	return &ops.Problem{Kind: ops.NotFound, Msg: "unknown account " + strconv.Quote(name), Remedy: "list the accounts with \"mainstay console account list\""}
}

// accounts are the records of a name. Two partitions may each have added one: the first counts.
func (g *Gate) accounts(name string) []Record {
	return slices.DeleteFunc(g.cfg.Registry.records(), func(r Record) bool { return !r.Grant.isAccount() || r.Grant.User != name })
}

func (c *Grant) isAccount() bool { return c != nil && c.Kind == ops.KindAccount }

// withPassword is the next revision of an account.
func (g *Gate) withPassword(ctx context.Context, c Grant, password string) (Record, error) {
	if n := utf8.RuneCountInString(password); n < shortestPassword || n > longestPassword {
		return Record{}, ops.Problemf(ops.Invalid, "the new password for %s must be %d to %d characters long", c.User, shortestPassword, longestPassword)
	}
	// The clock orders changes in two partitions; the count, those on a node whose clock is behind.
	c.Salt, c.Revision = newID(), max(c.Revision+1, g.cfg.Now().UnixNano())
	var err error
	c.Proof, err = g.cfg.Hash(ctx, Salted{password, c.Salt})
	return Record{ID: c.ID, Expires: c.Expires, Grant: &c}, err
}

// enterAccount checks the password of an account, and changes it if the login asks for that.
func (g *Gate) enterAccount(ctx context.Context, v *Visitor, list []Record, q ops.LogIn) error {
	c := list[0].Grant
	hash, err := g.cfg.Hash(ctx, Salted{q.Password, c.Salt})
	if err != nil {
		return err
	}
	if !hmac.Equal(hash, c.Proof) {
		return errWrong()
	}
	if q.NewPassword != "" {
		if c, err = g.replacePassword(ctx, list, q.NewPassword); err != nil {
			return err
		}
	}
	v.Account, v.Mode, v.Credential, v.revision = cib.Account{Name: c.User}, c.Mode, c.ID, c.Revision
	return nil
}
