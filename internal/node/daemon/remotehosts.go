package daemon

import (
	"cmp"
	"context"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	settings "mainstay/cib/resolve"
	"mainstay/internal/node"
)

// remoteHosts returns the host names of the remote and guest nodes, by node name. It leaves out
// those that have an IP address.
func remoteHosts(root *cib.Elem) map[string]string {
	hosts := map[string]string{}
	for _, r := range settings.AsWritten(root).Resources() {
		name, host := option.RemoteNode.Get(r.Meta()), option.RemoteAddr.Get(r.Meta())
		if e := r.Elem(); (agent.Name{Class: e.Get("class"), Provider: e.Get("provider"), Type: e.Get("type")}) == agent.Connection() {
			params := r.Params(nil)
			name, host = r.ID, cmp.Or(params["server"], params["addr"])
		}
		if host = cmp.Or(host, name); name != "" && node.IsHostName(host) {
			hosts[name] = host
		}
	}
	return hosts
}

// learnRemoteHosts resolves the name of each remote node once, until ctx ends. Any member may
// have to take over a connection while DNS is down.
func (c *Cluster) learnRemoteHosts(ctx context.Context) {
	var seen *cib.Elem
	hosts, resolved := map[string]string{}, map[string]bool{}
	for pause := time.Second; ; pause = searchAgain {
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
		if root := c.CIB(); root.Child("configuration") != seen {
			seen, hosts = root.Child("configuration"), remoteHosts(root)
		}
		for _, host := range hosts {
			if !resolved[host] && ctx.Err() == nil {
				_, err := c.config.HostCache.LookupNetIP(ctx, "ip", host)
				resolved[host] = err == nil
			}
		}
	}
}
