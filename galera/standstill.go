package galera

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
)

// Standstill is a Galera cluster in which no server runs, and whose members wait for others.
type Standstill struct {
	Survey
	Resource string
	// Promotable says that it is run by ocf:heartbeat:galera, which waits without a limit.
	Promotable bool
}

// Standstills lists those of a CIB.
func Standstills(root *cib.Elem) []Standstill {
	var out []Standstill
	root.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		if s, ok := Of(root, e); ok {
			out = append(out, s)
		}
		return true
	})
	return out
}

// Of is the standstill of a <primitive>, if it has one.
func Of(root, primitive *cib.Elem) (Standstill, bool) {
	if primitive.Name() != "primitive" {
		return Standstill{}, false
	}
	s := Standstill{Resource: primitive.ID()}
	s.Promotable = primitive.Get("provider")+":"+primitive.Get("type") == "heartbeat:galera"
	if !s.Promotable && !usesOwnAgent(root, primitive) {
		return s, false
	}
	members, said := s.members(root, primitive), map[string]string{}
	for _, m := range members {
		if state := cib.NodeState(root, m); state.Get("in_ccm") != "false" { // what a lost node said last may no longer be so
			said[m] = s.said(state)
		}
	}
	s.Survey = Ask(members, said).Without(ReadRecords(root.Path("configuration", "nodes"), s.Resource))
	waits := len(s.Missing) > 0 || len(s.Unknown) > 0 && !s.Promotable
	for _, m := range s.Missing {
		// ocf:heartbeat:galera reports nothing during crash recovery, or after it failed.
		if s.Promotable && cib.NodeState(root, m).Get("in_ccm") == "true" {
			s.Unknown = append(s.Unknown, m)
		}
	}
	return s, len(s.Data) > 0 && waits && len(s.Founders)+len(s.Servers) == 0
}

// members names the nodes that the agent waits for.
func (s Standstill) members(root, primitive *cib.Elem) []string {
	params := map[string]string{}
	(&cib.Facts{}).MergeValues(params, primitive, "instance_attributes", "")
	if s.Promotable {
		return addressed(params["wsrep_cluster_address"], params["cluster_host_map"])
	}
	members := strings.Fields(params["members"])
	if len(members) > 0 {
		return members
	}
	for n := range root.Path("configuration", "nodes").Named("node") {
		if cib.IsMember(n) {
			members = append(members, n.Get("uname"))
		}
	}
	return members
}

// addressed names the nodes of gcomm://HOST,HOST?OPTIONS, by a map NODE:HOST;NODE:HOST if there is one.
func addressed(url, hostMap string) []string {
	list, _, _ := strings.Cut(strings.TrimPrefix(url, "gcomm://"), "?")
	hosts := strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
	for pair := range strings.SplitSeq(hostMap, ";") {
		node, host, _ := strings.Cut(strings.TrimSpace(pair), ":")
		if i := slices.Index(hosts, host); i >= 0 {
			hosts[i] = node
		}
	}
	return hosts
}

// said is a member's StateAttribute, or the same made of the attributes of ocf:heartbeat:galera,
// which tells no history.
func (s Standstill) said(state *cib.Elem) string {
	attribute := func(name string) string { v, _ := cib.Transient(state, "", name); return v }
	at := ParsePosition("unknown:" + attribute(s.Resource+"-last-committed"))
	switch {
	case !s.Promotable:
		return attribute(StateAttribute(s.Resource))
	case attribute("master-"+s.Resource) != "":
		return Serving
	case attribute(s.Resource+"-no-grastate") == "true" && at.History != "":
		return reportIncomplete(at)
	case at.Usable():
		return at.String()
	}
	return ""
}

// Why says what the cluster waits for.
func (s Standstill) Why() string {
	return fmt.Sprintf("no Galera server is running because %s may have newer data than %s", strings.Join(s.Unaccounted(), ", "), s.Data[0].Node)
}

// Cure says how an operator ends the wait.
func (s Standstill) Cure() string {
	fix := "bring " + strings.Join(s.Missing, ", ") + " back online"
	if len(s.Unknown) > 0 {
		fix = "let crash recovery finish on " + strings.Join(s.Unknown, ", ") + " (if it failed, repair the server and clean up the resource)"
	}
	return fmt.Sprintf("%s, or start without that data with: mainstay galera bootstrap %s", fix, s.Resource)
}

// Approval lists the attributes that have a member found the cluster now, in the order of setting them.
func (s Standstill) Approval(m Member) []cib.Attr {
	if s.Promotable {
		return []cib.Attr{{Name: s.Resource + "-bootstrap", Value: "true"}, {Name: "master-" + s.Resource, Value: "100"}}
	}
	return []cib.Attr{{Name: ApprovalAttribute(s.Resource), Value: m.Position.String()}}
}
