package setup

import (
	"context"
	"errors"
	"fmt"

	"mainstay/cib"
	"mainstay/conf"
	"mainstay/intent"
	"mainstay/internal/text/bounded"
	"mainstay/ops"
)

// Paths at which machines ask to be let in. A member of a release without remote nodes
// refuses the second: it must not make a member of such a machine.
const (
	joinPath   = "/v1/join"
	remotePath = "/v1/join-remote"
)

// JoinRemote asks the member that a token names to make this machine a remote node. Addr is
// where members reach it; "" leaves it to the member, and an empty port is the usual one. The
// answer has the key alone.
func JoinRemote(ctx context.Context, t Token, name, addr, port string) (*Joined, error) {
	q := joinRequest{Secret: t.Secret, Name: name, Port: port}
	if addr != "" {
		q.Addrs = []string{addr}
	}
	j, err := join(ctx, t, remotePath, q)
	var refused *ops.Problem
	if errors.As(err, &refused) && refused.Kind == ops.NotFound {
		return nil, &ops.Problem{Kind: ops.Unavailable, Msg: "the cluster node that issued this token runs a release that cannot add remote nodes", Remedy: "upgrade the cluster nodes first"}
	}
	return j, err
}

// admitRemote gives the machine the key, and the configuration a connection to it unless
// that has one.
func (e *Enrolment) admitRemote(ctx context.Context, q joinRequest, from string) (*joinReply, error) {
	text, keyFile, err := e.readFiles()
	if err != nil {
		return nil, fmt.Errorf("read this cluster node's configuration: %w", err)
	}
	key, err := bounded.ReadFile(keyFile)
	if err != nil {
		return nil, fmt.Errorf("remote nodes require the cluster's authentication key: %w", err)
	}
	c, _ := conf.Parse(text, e.ConfigFile)
	if _, member := c.ByName(q.Name); member {
		return nil, &ops.Problem{Kind: ops.Exists, Msg: fmt.Sprintf("a cluster node named %q already exists", q.Name),
			Remedy: "join with a different --name, or remove the existing node: mainstay node remove " + q.Name}
	}
	if len(q.Addrs) > 0 {
		from = q.Addrs[0]
	}
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	if err := e.connect(ctx, q.Name, from, q.Port); err != nil {
		return nil, err
	}
	if err := e.Desk.spend(q.Secret); err != nil {
		return nil, err
	}
	e.Log.Info("remote node join request accepted", "node", q.Name, "address", from)
	return &joinReply{Key: key}, nil
}

// connect has the cluster connect to a remote node, by the resource that an operator made for
// it or by a new one.
func (e *Enrolment) connect(ctx context.Context, name, addr, port string) error {
	root, err := e.Cluster.CIB(ctx)
	if err != nil {
		return err
	}
	have := intent.Resource(root, name)
	switch {
	case have == nil:
		edit := cib.Edit{Op: cib.OpCreate, Scope: "resources", Elem: connection(name, addr, port)}
		return e.Cluster.Tell(ctx, ops.Edit{Edits: []cib.Edit{edit}, Client: "mainstay"})
	case have.Elem.Get("provider") != "pacemaker" || have.Elem.Get("type") != "remote":
		return &ops.Problem{Kind: ops.Exists, Msg: fmt.Sprintf("resource %q already exists and is not a remote node", name), Remedy: "join with a different --name"}
	}
	return e.Cluster.Tell(ctx, ops.Cleanup{Resource: name}) // it may have been tried in vain
}

// connection is the resource of a remote node. The pause after a loss is longer than most
// machines take to boot.
func connection(name, addr, port string) *cib.Elem {
	pair := func(k, v string) *cib.Elem {
		return cib.New("nvpair", cib.Attr{Name: "id", Value: name + "-instance_attributes-" + k}, cib.Attr{Name: "name", Value: k}, cib.Attr{Name: "value", Value: v})
	}
	params := cib.New("instance_attributes", cib.Attr{Name: "id", Value: name + "-instance_attributes"}).
		Append(pair("server", addr)).Append(pair("reconnect_interval", "60s"))
	if port != "" {
		params = params.Append(pair("port", port))
	}
	return cib.New("primitive", cib.Attr{Name: "id", Value: name}, cib.Attr{Name: "class", Value: "ocf"},
		cib.Attr{Name: "provider", Value: "pacemaker"}, cib.Attr{Name: "type", Value: "remote"}).Append(params).Append(
		cib.New("operations").Append(cib.New("op", cib.Attr{Name: "id", Value: name + "-monitor-interval-30s"}, cib.Attr{Name: "name", Value: "monitor"},
			cib.Attr{Name: "interval", Value: "30s"}, cib.Attr{Name: "timeout", Value: "30s"})))
}
