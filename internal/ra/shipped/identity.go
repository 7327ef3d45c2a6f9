package shipped

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/host/hostfs"
)

const (
	tokensPath = "/v3/auth/tokens"
	// tokenMargin is how long before its expiry a token is replaced.
	tokenMargin = 2 * time.Minute
)

var errKeystone = errors.New("the cause is Keystone")

// identity logs in with a service's own account.
type identity struct {
	account  blueprint.ServiceAccount
	keystone endpoint
	cache    string // file with the token; a login costs Keystone a password hash
}

// token is a Keystone token as the agent caches it.
type token struct {
	ID, Project string
	Expires     time.Time
	Account     string // digest of the account, so that a changed one is tried at once
}

// openIdentity reads the service's configuration. HTTPS is always verified, even if the
// service itself has insecure=true.
func (d *daemon) openIdentity() (*identity, error) {
	file := d.param("config")
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	account, ok := blueprint.ReadServiceAccount(string(text))
	if !ok {
		return nil, fmt.Errorf("[keystone_authtoken] in %s lacks auth_url, username, password or project_name", file)
	}
	u, err := url.Parse(strings.TrimSuffix(strings.TrimRight(account.AuthURL, "/"), "/v3") + tokensPath + "?nocatalog")
	if err != nil || u.Host == "" {
		return nil, fmt.Errorf("invalid auth_url in %s", file)
	}
	roots, err := readAuthorities(cmp.Or(account.CAFile, d.param("ca_file")))
	if err != nil {
		return nil, err
	}
	return &identity{account, endpoint{url: *u, tls: &tls.Config{RootCAs: roots}}, d.stateFile(".token")}, nil
}

func (id *identity) digest() string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, id.account)))
}

func (id *identity) readToken() (token, bool) {
	var t token
	text, err := os.ReadFile(id.cache)
	return t, err == nil && json.Unmarshal(text, &t) == nil && t.Account == id.digest() && time.Until(t.Expires) > tokenMargin
}

func (id *identity) forgetToken() { _ = os.Remove(id.cache) }

func (id *identity) obtainToken(ctx context.Context) (token, error) {
	if t, ok := id.readToken(); ok {
		return t, nil
	}
	body, err := encodeLogin(id.account)
	if err != nil {
		return token{}, err
	}
	a, err := id.keystone.send(ctx, nil, body)
	if err == nil && a.StatusCode == http.StatusUnauthorized { // more attempts could lock the account
		return token{}, fmt.Errorf("the account %s in [keystone_authtoken] is rejected by Keystone%w", id.account.User, errPermanent)
	}
	if err := judgeReply("the login at "+id.keystone.url.Host, a, err, http.StatusCreated); err != nil {
		return token{}, fmt.Errorf("%w: %w", errKeystone, err)
	}
	var issued struct {
		Token struct {
			Expires time.Time `json:"expires_at"`
			Project struct{ ID string }
		}
	}
	t := token{ID: a.Header.Get("X-Subject-Token"), Account: id.digest()}
	if json.Unmarshal(a.body, &issued) != nil || t.ID == "" {
		return token{}, fmt.Errorf("%w: the login at %s returns no token", errKeystone, id.keystone.url.Host)
	}
	t.Project, t.Expires = issued.Token.Project.ID, issued.Token.Expires
	if text, err := json.Marshal(t); err == nil {
		_ = writePrivate(id.cache, text) // without the cache, the next monitor logs in again
	}
	return t, nil
}

func encodeLogin(a blueprint.ServiceAccount) ([]byte, error) {
	type object = map[string]any
	body, err := json.Marshal(object{"auth": object{
		"identity": object{"methods": []string{"password"}, "password": object{"user": object{"name": a.User, "password": a.Password, "domain": a.UserDomain}}},
		"scope":    object{"project": object{"name": a.Project, "domain": a.ProjectDomain}},
	}})
	if err != nil {
		return nil, fmt.Errorf("token request: %w", err)
	}
	return body, nil
}

// writePrivate replaces a file with one that only this user can read.
func writePrivate(file string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return hostfs.WriteFileMode(file, content, 0o600)
}
