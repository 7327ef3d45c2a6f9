package view

import (
	"fmt"
	"slices"

	"mainstay/status"
)

// Text is the cluster's state in the layout of crm_mon -1.
func Text(f *Frame, opt Options) string {
	s := newScreen(f, opt)
	s.show()
	return s.out.String()
}

// show writes every section that is chosen.
func (s *screen) show() {
	s.clusterSummary()
	if s.opt.has(Nodes) && len(s.nodes()) > 0 {
		s.out.gap()
		s.nodeList()
	}
	if s.opt.has(Resources) {
		s.monResources()
	}
	if s.opt.has(Attributes) {
		s.attributes()
	}
	if s.opt.has(Operations) {
		s.operations()
	} else if s.opt.has(Failcounts) {
		s.failCounts(true)
	}
	if s.opt.has(Failures) {
		s.failures()
	}
	s.fencingFailures()
	if s.opt.has(Tickets) {
		s.tickets()
	}
	if s.opt.has(Bans) {
		s.bans()
	}
	s.fencingRest()
	s.notes()
	s.connections()
	s.findings()
}

// clusterSummary is the block on the cluster as a whole.
func (s *screen) clusterSummary() {
	c := s.c
	if s.opt.HideHeaders {
		return
	}
	if !(s.opt.has(Stack) || s.opt.has(DC) || s.opt.has(Times) || s.opt.has(Counts) || s.opt.has(ClusterOptions)) {
		if s.opt.has(MaintMode) && s.out.page == nil {
			s.maintenanceNotice()
		}
		return
	}
	if s.out.page != nil {
		s.htmlSummary()
		return
	}
	s.out.open("Cluster Summary")
	defer s.out.close()
	if s.opt.has(Stack) {
		s.out.item("Stack: " + orElse(c.Stack, "unknown") + daemonState(s.f.Daemon))
	}
	if s.opt.has(DC) {
		s.out.item("Current DC: " + s.dcLine())
	}
	if s.opt.has(Times) {
		s.out.item("Last updated: " + s.stamp(s.f.Now))
		s.out.item("Last change:  " + lastChange(c))
	}
	if s.opt.has(Counts) {
		s.out.item(plural(c.NodesConfigured, "node") + " configured")
		s.out.item(plural(c.Instances, "resource instance") + " configured" + inhibited(c))
	}
	if s.opt.has(ClusterOptions) {
		s.clusterOptions()
	}
	if s.opt.has(MaintMode) {
		s.maintenanceNotice()
	}
}

// daemonState is the remark on the manager's own state.
func daemonState(state string) string {
	if state == "" {
		return ""
	}
	return " (Pacemaker is " + state + ")"
}

// dcLine names the coordinator and says whether the partition has quorum.
func (s *screen) dcLine() string {
	c := s.c
	if c.DC == "" {
		return "NONE"
	}
	name := c.DC
	if s.opt.Detail && c.DCID != "" && c.DCID != c.DC {
		name += " (" + c.DCID + ")"
	}
	quorum := "with quorum"
	if !c.Quorate {
		quorum = "WITHOUT quorum"
	}
	return name + " (version " + orElse(c.DCVersion, "unknown") + ") - " + either(mixed(c), "MIXED-VERSION ", "") + "partition " + quorum
}

// mixed tells whether the members that are up have several feature sets.
func mixed(c *status.Cluster) bool {
	var first *status.Node
	for i := range c.Nodes {
		n := &c.Nodes[i]
		switch {
		case !n.Online || n.Kind != status.Member:
		case first == nil:
			first = n
		case n.FeatureSet != first.FeatureSet:
			return true
		}
	}
	return false
}

// lastChange tells when, by whom, with what and where the configuration was changed.
func lastChange(c *status.Cluster) string {
	text := c.LastChange
	if c.LastChangeUser != "" {
		text += " by " + c.LastChangeUser
	}
	if c.LastChangeTool != "" {
		text += " via " + c.LastChangeTool
	}
	if c.LastChangeNode != "" {
		text += " on " + c.LastChangeNode
	}
	return text
}

// inhibited is the remark on instances that are disabled or blocked.
func inhibited(c *status.Cluster) string {
	switch {
	case c.Disabled > 0 && c.Blocked > 0:
		return fmt.Sprintf(" (%d DISABLED, %d BLOCKED from further action due to failure)", c.Disabled, c.Blocked)
	case c.Disabled > 0:
		return fmt.Sprintf(" (%d DISABLED)", c.Disabled)
	case c.Blocked > 0:
		return fmt.Sprintf(" (%d BLOCKED from further action due to failure)", c.Blocked)
	}
	return ""
}

// clusterOptions are the options that change how everything else is read.
func (s *screen) clusterOptions() {
	c := s.c
	s.out.item("STONITH of failed nodes " + either(c.FencingEnabled, "enabled", "disabled"))
	s.out.item("Cluster is " + either(c.Symmetric, "symmetric", "asymmetric"))
	switch c.NoQuorumPolicy {
	case "freeze":
		s.out.item("No quorum policy: Freeze resources")
	case "demote":
		s.out.item("No quorum policy: Demote promotable resources and stop all other resources")
	case "ignore":
		s.out.item("No quorum policy: Ignore")
	case "fence", "suicide":
		s.out.item("No quorum policy: " + either(s.simulated(), "Fence", "Suicide"))
	default:
		s.out.item("No quorum policy: Stop ALL resources")
	}
	switch {
	case !s.simulated() && s.out.page == nil:
	case c.Maintenance:
		s.out.item("Resource management: DISABLED (the cluster will not attempt to start, stop or recover services)")
	case c.StopAll:
		s.out.item("Resource management: STOPPED (the cluster will keep all resources stopped)")
	}
}

// maintenanceNotice says that the cluster keeps its hands off, if it does.
func (s *screen) maintenanceNotice() { s.out.b.WriteString(MaintenanceNotice(s.c)) }

// MaintenanceNotice says that the cluster keeps its hands off all resources,
// "" if it does not.
func MaintenanceNotice(c *status.Cluster) string {
	switch {
	case c.Maintenance:
		return "\n              *** Resource management is DISABLED ***\n  The cluster will not attempt to start, stop or recover services\n"
	case c.StopAll:
		return "\n    *** Resource management is DISABLED ***\n  The cluster will keep all resources stopped\n"
	}
	return ""
}

// monResources is the block, or the blocks, of resources.
func (s *screen) monResources() {
	switch {
	case s.opt.GroupByNode && !s.opt.Inactive:
		return
	case s.opt.GroupByNode:
		s.resourceList("Inactive Resources")
	case s.opt.Inactive:
		s.resourceList("Full List of Resources")
	default:
		s.resourceList("Active Resources")
	}
}

// resourceList writes resources in configuration order below a title; no
// title if there are none.
func (s *screen) resourceList(title string) {
	var list []*status.Resource
	for _, r := range s.all(s.opt.Detail || s.opt.Brief && !s.opt.GroupByNode) {
		if s.listed(r) {
			list = append(list, r)
		}
	}
	s.out.gap()
	if len(list) == 0 {
		s.emptyList(title)
		return
	}
	s.out.open(title)
	defer s.out.close()
	if s.opt.Brief && !s.opt.GroupByNode {
		list = s.brief(list)
	}
	for _, r := range list {
		s.resource(r)
	}
}

// all are the resources, on request with the connections to guest nodes.
func (s *screen) all(connections bool) []*status.Resource {
	if !connections || s.sim {
		return s.c.Resources
	}
	return s.c.WithConnections()
}

// emptyList says that there is nothing of the kind.
func (s *screen) emptyList(title string) {
	s.out.open(title)
	defer s.out.close()
	switch {
	case title == "Active Resources" && !s.sim:
		s.out.item("No active resources")
	case title == "Inactive Resources" && !s.sim:
		s.out.item("No inactive resources")
	default:
		s.out.item("No resources")
	}
}

// listed tells whether a top-level resource belongs in the list.
func (s *screen) listed(r *status.Resource) bool {
	if !s.picked(r) {
		return false
	}
	if s.sim && r.Orphan && !s.active(r) {
		return false
	}
	switch {
	case s.opt.GroupByNode && s.opt.Inactive:
		return !r.Orphan && !s.fullyActive(r)
	case s.opt.Inactive: // counts include what is no longer configured
		return (!r.Orphan || s.opt.Brief && !s.asXML || s.active(r)) && s.visible(r)
	}
	return s.active(r) && s.activeHere(r)
}

// visible tells whether an instance is worth a line: it is active on a node
// that is shown, or active nowhere.
func (s *screen) visible(r *status.Resource) bool { return !s.active(r) || s.activeHere(r) }

// places are the nodes where a collection is active. With crm_mon it is nowhere if all that is left
// of it is unmanaged, on nodes that are off.
func (s *screen) places(r *status.Resource) []string {
	if s.simulated() {
		return allPlaces(r)
	}
	var out []string
	for _, p := range r.Places {
		out = append(out, p.Node)
	}
	return out
}

// activeHere tells whether the resource is active on a node that is shown.
func (s *screen) activeHere(r *status.Resource) bool {
	if r.Kind == status.Bundle {
		return slices.ContainsFunc(r.Children, s.activeHere)
	}
	if container := part(r, status.PartContainer); container != nil && s.active(container) {
		r = container // a replica is where its container is
	} else if container != nil {
		return slices.ContainsFunc(r.Children, s.activeHere)
	}
	return slices.ContainsFunc(s.places(r), s.shows)
}

// orElse is s, or a substitute if it is empty.
func orElse(s, substitute string) string {
	if s == "" {
		return substitute
	}
	return s
}

func either(b bool, yes, no string) string {
	if b {
		return yes
	}
	return no
}

// plural writes a count with its noun.
func plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return itoa(n) + " " + noun + "s"
}
