// Package novafront stands before Nova's API, which has no place for fault-tolerant
// instances. It answers the server action "failover", adds their state to what Nova shows,
// and passes everything else on. It has no account of the cloud: it asks with the caller's token.
package novafront

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httputil"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"mainstay/colo"
	"mainstay/internal/api/client"
	"mainstay/internal/ra/nova"
)

// Front is the handler.
type Front struct {
	nova, keystone *url.URL
	cluster        *client.Client
	log            *slog.Logger
	proxy          *httputil.ReverseProxy
}

// New makes the front of the Nova at an address, whose callers have tokens of a Keystone.
func New(nova, keystone *url.URL, cluster *client.Client, log *slog.Logger) *Front {
	f := &Front{nova: nova, keystone: keystone, cluster: cluster, log: log, proxy: httputil.NewSingleHostReverseProxy(nova)}
	f.proxy.ModifyResponse = f.annotate
	f.proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, err error) { f.refuse(w, f.silent("Nova", err)) }
	return f
}

// The paths of instances. Before them stand the version and, for older clients, the project.
var (
	actionPath  = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^(.*/servers/+[^/]+)/+action(\.[^/]*)?/*$`) })
	canonicalID = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[0-9a-f-]{36}$`) })
	shownPath   = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`/servers/[A-Za-z0-9-]+$`) }) // also servers/detail
)

const (
	// maxAction is more than Nova takes in one request.
	maxAction = 1 << 20
	// patience bounds what the front asks by itself.
	patience = 30 * time.Second
)

// ServeHTTP implements http.Handler.
func (f *Front) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if shownPath().MatchString(r.URL.Path) {
		r.Header.Del("Accept-Encoding") // annotate has to read the answer
	}
	at := actionPath().FindStringSubmatch(r.URL.Path)
	if r.Method != http.MethodPost || at == nil {
		f.proxy.ServeHTTP(w, r)
		return
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxAction))
	if err != nil {
		f.refuse(w, &fault{http.StatusBadRequest, "Cannot read the request: " + err.Error()})
		return
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	var action map[string]json.RawMessage
	_ = json.Unmarshal(body, &action) // Nova says what is wrong with it
	ctx, cancel := context.WithTimeout(r.Context(), patience)
	defer cancel()
	server, token := at[1], r.Header.Get("X-Auth-Token")
	var refusal *fault
	if _, asked := action["failover"]; asked {
		refusal = f.failover(ctx, token, server)
	} else if refusal = f.guard(ctx, token, server, action); refusal == nil {
		f.proxy.ServeHTTP(w, r)
	}
	if refusal != nil {
		f.refuse(w, refusal)
	}
}

// instance is what the front reads of one.
type instance struct {
	ID      string
	Project string `json:"tenant_id"`
	State   string `json:"OS-EXT-STS:vm_state"`
	Flavor  struct {
		Specs map[string]string `json:"extra_specs"` // nil if Nova's policy hides them
	}
}

// mayBePaired reports whether Nova's record is consistent with the stopped copy of a pair.
func (i instance) mayBePaired() bool {
	_, tolerant := i.Flavor.Specs[nova.Tolerance]
	return i.State != "active" && (tolerant || i.Flavor.Specs == nil)
}

// lookUp asks Nova for an instance, and so whether the caller may see it.
func (f *Front) lookUp(ctx context.Context, token, path string) (instance, *fault) {
	var shown struct{ Server instance }
	refusal := f.get(ctx, "Nova", f.nova.JoinPath((&url.URL{Path: path}).EscapedPath()), token, &shown)
	if refusal == nil && shown.Server.ID == "" {
		refusal = f.silent("Nova", fmt.Errorf("the response for %q contains no instance", path))
	}
	return shown.Server, refusal
}

// failover has the secondary of an instance go on in the primary's place.
func (f *Front) failover(ctx context.Context, token, path string) *fault {
	server, refusal := f.lookUp(ctx, token, path)
	if refusal != nil {
		return refusal
	}
	user, refusal := f.authorize(ctx, token, server)
	if refusal != nil {
		return refusal
	}
	root, err := f.cluster.Agreed(ctx, "", "")
	if err != nil {
		return f.silent("The cluster", err)
	}
	resource := nova.PairPrefix + server.ID
	v, err := colo.Read(root, resource)
	switch {
	case err != nil:
		return f.silent("The cluster", err)
	case v.Record.Primary == "":
		return &fault{http.StatusBadRequest, fmt.Sprintf("Instance %s is not fault-tolerant. Its flavor needs the property ft:enabled.", server.ID)}
	case !v.Heir():
		return &fault{http.StatusNotFound, fmt.Sprintf("Instance %s currently has no secondary. Try again when its ft_status is primary.", server.ID)}
	}
	if edits := colo.Failover(root, resource, v.Record); edits != nil {
		if _, err := f.cluster.Edit(ctx, edits, nil); err != nil {
			return f.silent("The cluster", err)
		}
	}
	f.log.Info("failover", "instance", server.ID, "user", user, "from", v.Record.Primary, "to", v.Record.Secondary)
	return nil
}

// authorize follows Nova's default rule for actions: an administrator, or a member of the
// instance's project. That Nova shows the instance is not enough, since readers see it too.
func (f *Front) authorize(ctx context.Context, token string, server instance) (user string, refusal *fault) {
	type named struct{ ID, Name string }
	var valid struct {
		Token struct {
			User, Project named
			Roles         []named
		}
	}
	if refusal := f.get(ctx, "Keystone", f.keystone.JoinPath("auth/tokens"), token, &valid); refusal != nil {
		return "", refusal
	}
	t := valid.Token
	has := func(role string) bool {
		return slices.ContainsFunc(t.Roles, func(r named) bool { return strings.EqualFold(r.Name, role) })
	}
	if t.Project.ID == "" || !has("admin") && !(has("member") && t.Project.ID == server.Project) {
		return "", &fault{http.StatusForbidden, "Failover requires the admin role, or the member role in the instance's project."}
	}
	return t.User.Name, nil
}

// guard refuses the actions that would make Nova run its stopped copy of a paired instance
// beside the pair, or take that copy for the instance. Without the cluster it relies on
// Nova's record, so that ordinary instances stay usable.
func (f *Front) guard(ctx context.Context, token, path string, action map[string]json.RawMessage) *fault {
	if action["lock"] != nil || action["unlock"] != nil || action["forceDelete"] != nil {
		return nil
	}
	root, err := f.cluster.CIB(ctx)
	unpaired := func(id string) bool {
		v, err := colo.Read(root, nova.PairPrefix+id)
		return err == nil && v.Record.Primary == ""
	}
	if id := path[strings.LastIndexByte(path, '/')+1:]; err == nil && canonicalID().MatchString(id) && unpaired(id) {
		return nil
	}
	// Only Nova knows which instance another spelling names: its database ignores case and trailing blanks.
	server, refusal := f.lookUp(ctx, token, path)
	switch {
	case refusal != nil:
		return refusal
	case err != nil && server.mayBePaired():
		return f.silent("The cluster", err)
	case err != nil || unpaired(server.ID):
		return nil
	}
	return &fault{http.StatusConflict, fmt.Sprintf("Instance %s is fault-tolerant and runs on two hosts. Only failover, lock and delete are supported.", server.ID)}
}

// get asks a service with the caller's token. Keystone reads it from the second header.
func (f *Front) get(ctx context.Context, who string, at *url.URL, token string, answer any) *fault {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, at.String(), nil)
	if err != nil {
		return f.silent(who, err)
	}
	r.Header = http.Header{"Accept": {"application/json"}, "X-Auth-Token": {token}, "X-Subject-Token": {token}}
	r.Header.Set("X-OpenStack-Nova-API-Version", "2.47") // the first to show a flavor's properties
	got, err := http.DefaultTransport.RoundTrip(r)       // a redirection would take the token elsewhere
	if err != nil {
		return f.silent(who, err)
	}
	defer got.Body.Close()
	switch got.StatusCode {
	case http.StatusOK:
		err = json.NewDecoder(got.Body).Decode(answer)
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound:
		return &fault{got.StatusCode, fmt.Sprintf("%s returned %s for %s.", who, got.Status, at.Path)}
	default:
		err = fmt.Errorf("%s returned %s", at, got.Status)
	}
	if err != nil {
		return f.silent(who, err)
	}
	return nil
}

// fault is a refusal.
type fault struct {
	Code    int    `json:"code"`
	Message string `json:"message"`
}

// silent logs why somebody could not be asked, which is not the caller's business.
func (f *Front) silent(who string, err error) *fault {
	f.log.Warn(who+" is unavailable", "error", err)
	return &fault{http.StatusServiceUnavailable, who + " is currently unavailable. Try again later."}
}

// refuse answers in Nova's form.
func (f *Front) refuse(w http.ResponseWriter, why *fault) {
	name := map[int]string{http.StatusBadRequest: "badRequest", http.StatusUnauthorized: "unauthorized", http.StatusForbidden: "forbidden",
		http.StatusNotFound: "itemNotFound", http.StatusConflict: "conflictingRequest", http.StatusServiceUnavailable: "serviceUnavailable"}[why.Code]
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(why.Code)
	_ = json.NewEncoder(w).Encode(map[string]*fault{name: why}) // the caller may be gone
}
