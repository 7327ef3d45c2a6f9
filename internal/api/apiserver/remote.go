package apiserver

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httputil"
	"net/url"
	"time"

	"mainstay/cib"
	"mainstay/ops"
)

// A remote node answers on the same socket as a member does, by passing on what it is asked
// to the member that holds its connection. It says who asks, by the socket's credentials;
// the member judges that user as its own.

// asker is the header with the account of who asks on a remote node.
const asker = "Mainstay-Asker"

// replayed is how long the body of a request may be that is kept to be said again.
const replayed = 64 << 10

// PassOn is the API of a remote node; way leads to the member.
func PassOn(way http.RoundTripper, log *slog.Logger) *http.Server {
	quiet := slog.NewLogLogger(log.Handler(), slog.LevelDebug)
	return &http.Server{ConnContext: withPeer, ReadHeaderTimeout: 10 * time.Second, ErrorLog: quiet, Handler: &httputil.ReverseProxy{
		Transport: way, ErrorLog: quiet,
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme, r.Out.URL.Host = "https", "member"
			who := AccountOf(peerOf(r.In))
			r.Out.Header.Set(asker, url.Values{"name": {who.Name}, "group": who.Groups}.Encode())
			keepBody(r.Out)
		},
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, err error) {
			p := AsProblem(err)
			if p.Kind == ops.Internal { // the link broke
				p = &ops.Problem{Kind: ops.Unavailable, Msg: "lost the connection to the cluster node before it responded: " + err.Error(),
					Remedy: "check whether the request took effect before you retry it"}
			}
			writeJSON(w, StatusOf(p.Kind), p)
		},
	}}
}

// keepBody lets a request be said again to another member if it does no harm when both carry
// it out: agents set attributes while connections move.
func keepBody(r *http.Request) {
	if r.Method == http.MethodGet {
		r.GetBody = func() (io.ReadCloser, error) { return http.NoBody, nil }
		return
	}
	isAgentEdit := r.URL.Path == "/v1/cib" && r.Header.Get(AgentHeader) != "" // as on a member that restarts
	if r.URL.Path != "/v1/attributes" && !isAgentEdit || r.ContentLength < 0 || r.ContentLength > replayed {
		return
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return // the asker left
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	if !bytes.ContainsRune(body, '+') { // a value that counts, as "value++", would count twice
		r.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body)), nil }
	}
}

type remoteKey struct{}

// remoteUser is who asks on a remote node.
type remoteUser struct {
	cib.Account
	node string
}

// RemoteHandler is the API for the users of a remote node.
func (s *Server) RemoteHandler(node string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		who, err := url.ParseQuery(r.Header.Get(asker))
		switch {
		case err != nil:
			s.fail(w, r, ops.Problemf(ops.Invalid, "cannot identify the user on remote node %s: %v", node, err))
			return
		case r.URL.Path == "/metrics":
			s.fail(w, r, ofMembers(node, "only cluster nodes serve metrics"))
			return
		}
		user := remoteUser{cib.Account{Name: who.Get("name"), Groups: who["group"]}, node}
		ctx := context.WithValue(context.WithValue(r.Context(), peerKey{}, user.Name), remoteKey{}, user)
		s.http.Handler.ServeHTTP(w, r.WithContext(ctx))
	})
}

// remoteOf tells whether a request was made on a remote node.
func remoteOf(r *http.Request) (remoteUser, bool) {
	u, ok := r.Context().Value(remoteKey{}).(remoteUser)
	return u, ok
}

// onRemote gives a request that speaks of "this node" the meaning that it has on the remote
// node on which it was made.
func onRemote(r *http.Request, asked ops.Request) (ops.Request, error) {
	from, remote := remoteOf(r)
	if !remote {
		return asked, nil
	}
	switch q := asked.(type) {
	case ops.SetAttribute:
		if q.Node == "" {
			q.Node = from.node
		}
		return q, nil
	case ops.ChangeVotes:
		if q.Votes != nil && q.Node == 0 {
			return nil, ofMembers(from.node, "remote nodes have no votes")
		}
	case ops.Leave:
		return nil, &ops.Problem{Kind: ops.Invalid, Msg: from.node + " is a remote node; only cluster nodes can leave the membership",
			Remedy: "run \"mainstay node standby " + from.node + "\" to move its resources to other nodes"}
	case ops.ReopenLog:
		return nil, ofMembers(from.node, "its daemon reopens a rotated log file by itself")
	case ops.Stop:
		return nil, ofMembers(from.node, "it cannot stop cluster nodes")
	case ops.Reload:
		return nil, ofMembers(from.node, "only cluster nodes have a configuration file to reload")
	}
	return asked, nil
}

// ofMembers refuses what a remote node cannot answer.
func ofMembers(node, why string) error {
	return &ops.Problem{Kind: ops.Invalid, Msg: node + " is a remote node: " + why, Remedy: "run the command on a cluster node"}
}

// seenFrom is the state of the daemon as it is told to who asks: on a remote node, "this
// node" is the remote one.
func seenFrom(r *http.Request, now *ops.State) *ops.State {
	from, remote := remoteOf(r)
	if !remote || now == nil {
		return now
	}
	part := *now
	part.Self, part.SelfID = from.node, 0
	return &part
}
