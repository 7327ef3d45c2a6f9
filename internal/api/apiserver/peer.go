package apiserver

import (
	"context"
	"net"
	"net/http"
	"os/user"
	"strconv"

	"golang.org/x/sys/unix"

	"mainstay/ops"
)

// Owner is the user that, next to root, is never subject to ACLs: Pacemaker's.
const Owner = "hacluster"

type peerKey struct{}

// identifyClients returns withPeer, unless every client is to count as the given user.
func identifyClients(user string) func(context.Context, net.Conn) context.Context {
	if user == "" {
		return withPeer
	}
	return func(ctx context.Context, _ net.Conn) context.Context { return context.WithValue(ctx, peerKey{}, user) }
}

// withPeer puts the name of the user at the other end of a Unix socket into the
// connection's context; it is "" for other sockets.
func withPeer(ctx context.Context, c net.Conn) context.Context {
	u, ok := c.(*net.UnixConn)
	if !ok {
		return ctx
	}
	raw, err := u.SyscallConn()
	if err != nil {
		return ctx
	}
	var cred *unix.Ucred
	var credErr error
	err = raw.Control(func(fd uintptr) {
		cred, credErr = unix.GetsockoptUcred(int(fd), unix.SOL_SOCKET, unix.SO_PEERCRED)
	})
	if err != nil || credErr != nil {
		return ctx
	}
	return context.WithValue(ctx, peerKey{}, userName(cred.Uid))
}

// userName returns the login name of a user id, or "uid:N".
func userName(uid uint32) string {
	id := strconv.FormatUint(uint64(uid), 10)
	if uid == 0 {
		return "root"
	}
	if u, err := user.LookupId(id); err == nil {
		return u.Username
	}
	return "uid:" + id
}

// ActAs is the header by which root and the owner ask in the name of another user, to
// see what that one may do.
const ActAs = "Mainstay-User"

// peerOf is the user at the other end of a request's connection, "" if unknown.
func peerOf(r *http.Request) string {
	name, _ := r.Context().Value(peerKey{}).(string)
	return name
}

// UserOf returns the name of the user who sent a request, or "" if unknown.
func UserOf(r *http.Request) string {
	name := peerOf(r)
	if as := r.Header.Get(ActAs); as != "" && (name == "root" || name == Owner) {
		return as
	}
	return name
}

// checkRecipient refuses a link or credential for a user whom the caller cannot act as. It would
// otherwise carry the caller's own rights, and be handed to somebody else.
func checkRecipient(r *http.Request, asked ops.Request) error {
	switch asked.(type) {
	case ops.InviteUser, ops.IssueCredential:
		if as := r.Header.Get(ActAs); as != "" && as != UserOf(r) {
			return &ops.Problem{Kind: ops.Denied, Msg: "user " + UserOf(r) + " cannot grant access as user " + as,
				Remedy: "run the command as root, or omit --user"}
		}
	}
	return nil
}
