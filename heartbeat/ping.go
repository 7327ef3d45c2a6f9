package heartbeat

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// ipfail moves resources to the node that reaches more ping nodes, whatever auto_failback says,
// and leaves them in place if both reach equally many. So one ping node must outweigh the
// preference and the stickiness together, and no rule may ban a node.
const (
	preference = 100
	// stickiness, for each member of a group, keeps it from failing back.
	stickiness = 2 * preference
)

// PingGroup is a ping_group: it counts as one ping node, which is reachable if any host is.
type PingGroup struct {
	Name  string
	Hosts []string
}

// followsPings reports whether ipfail ran and had something to compare.
func (s *Setup) followsPings() bool { return s.Leaves && len(s.Pinged)+len(s.PingGroups) > 0 }

// pingScore is what one reachable ping node is worth.
func (s *Setup) pingScore() int {
	longest := 0
	for _, g := range s.Groups {
		longest = max(longest, len(g.Items))
	}
	return 5 * stickiness * (longest + 1)
}

// stickinessScore translates auto_failback.
func (s *Setup) stickinessScore() string {
	switch {
	case s.Failback:
		return "0"
	case s.followsPings():
		return fmt.Sprint(stickiness)
	}
	return "INFINITY"
}

func groupAttribute(i int) string { return fmt.Sprintf("pingd-group%d", i+1) }

// pingRules makes a resource prefer the node that reaches more ping nodes. The role is empty, or
// an attribute of the rules with a space after it.
func (w *writer) pingRules(id, role string) {
	if !w.s.followsPings() {
		return
	}
	fmt.Fprintf(w, "location %s %s", w.name(id+"-outside"), id)
	if len(w.s.Pinged) > 0 {
		fmt.Fprintf(w, " rule %spingd: defined pingd", role)
	}
	for i := range w.s.PingGroups {
		fmt.Fprintf(w, " rule %s%d: defined %s and %[3]s number:gt 0", role, w.s.pingScore(), groupAttribute(i))
	}
	w.WriteString("\n")
}

// pings writes the resources that measure connectivity.
func (w *writer) pings() {
	if len(w.s.Pinged) > 0 {
		w.ping("ping", "pingd", w.s.Pinged)
	}
	for i, g := range w.s.PingGroups {
		w.ping("ping-"+g.Name, groupAttribute(i), g.Hosts)
	}
}

// ping dampens changes for two monitor intervals at least. If all nodes lose a host, their
// attributes then change together, and nothing moves.
func (w *writer) ping(name, attribute string, hosts []string) {
	id := w.name(name)
	dampen := max(cmp.Or(w.s.DeadPing, w.s.Dead), time.Duration(10+6*len(hosts))*time.Second)
	fmt.Fprintf(w, "primitive %s ocf:pacemaker:ping \\\n  params host_list=%s name=%s multiplier=%d attempts=3 timeout=2 dampen=%ds \\\n",
		id, quoted(strings.Join(hosts, " ")), attribute, w.s.pingScore(), dampen/time.Second)
	fmt.Fprintf(w, "  op monitor interval=5s timeout=%ds op start interval=0 timeout=%[1]ds\nclone %s %s\n", 50+10*len(hosts), w.name("everywhere-"+id), id)
}
