package change

import (
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/intent"
)

// ValidateRemotes adds a note for each new resource that defines a remote or guest node, and
// an error if a cluster node has its name.
func (c *Change) ValidateRemotes(before *cib.Elem) {
	if c.After == nil {
		return
	}
	had, has := remotes(before), remotes(c.After)
	lines := c.objectLines()
	c.After.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		if !has[e.ID()] || had[e.ID()] {
			return true
		}
		p := cib.Problem{ID: e.ID(), Line: lines[e.ID()], Severity: cib.Warning, Msg: remoteNote(e)}
		if n := intent.Node(before, e.ID()); n != nil && n.Elem.Get("type") != "remote" {
			p.Severity, p.Msg = cib.Error, "primitive "+e.ID()+": a cluster node already has this name; a remote node takes the name of its resource, so choose another ID"
		}
		c.Problems = append(c.Problems, p)
		return true
	})
}

// remoteNote returns the note for a resource that defines a node.
func remoteNote(e *cib.Elem) string {
	switch {
	case e.Name() == "bundle":
		return "bundle " + e.ID() + ": its containers run \"mainstay remote\" instead of pacemaker_remoted; the image must contain the resource agent"
	case e.Get("type") == "remote" && e.Get("provider") == "pacemaker":
		return "primitive " + e.ID() + ": the remote node must run \"mainstay remote\" instead of pacemaker_remoted"
	}
	return "primitive " + e.ID() + ": the guest node must run \"mainstay remote\" instead of pacemaker_remoted"
}

// remotes finds the resources that make remote and guest nodes, by id.
func remotes(root *cib.Elem) map[string]bool {
	out := map[string]bool{}
	config := resolve.AsWritten(root)
	for _, r := range config.Resources() {
		if isRemote(config, r.Elem()) {
			out[r.ID] = true
		}
	}
	return out
}

// isRemote tells whether a resource makes a node: a connection, a guest, or a bundle
// with a resource inside.
func isRemote(config *resolve.Config, e *cib.Elem) bool {
	switch e.Name() {
	case "bundle":
		return e.Child("primitive") != nil
	case "primitive":
		return e.Get("provider") == "pacemaker" && e.Get("type") == "remote" || option.RemoteNode.Get(config.OwnMeta(e)) != ""
	}
	return false
}
