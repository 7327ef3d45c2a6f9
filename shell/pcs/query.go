package pcs

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/intent"
)

// queryFalse is the exit code of a query whose answer is no.
const queryFalse = exitCode(2)

func queryCommands() []command {
	return []command{
		{path: "status wait", maxArgs: 1, usage: "[<timeout>]", run: (*shell).waitForIdle, apart: true},
		{path: "status query resource", maxArgs: 10, options: "quiet", run: (*shell).queryResource,
			usage: "<resource id> (exists | is-stonith | is-type <type> [unique] [promotable] | is-state <state> [on-node <node>] [members all|any|none] [instances all|any|none] | " +
				"is-in-group [<id>] | is-in-clone [<id>] | is-in-bundle [<id>] | get-type | get-nodes | get-members | get-index-in-group) [--quiet]"},
	}
}

// waitForIdle waits until the cluster has no actions left.
func (s *shell) waitForIdle(args []string) error {
	s.opt.set["wait"] = strings.Join(args, "")
	return s.waiting()
}

// instance is a resource, or one instance of it, in the XML output of crm_mon.
type instance struct {
	*cib.Elem
	id      string // without the instance number
	parent  *instance
	members []*instance // of a group; the instances of a clone; the replicas of a bundle
	nodes   []string    // of a primitive; for one in a bundle, the hosts of its container
	implied bool        // a container that stands for the replica of an empty bundle
}

func (r *instance) kind() string { return strings.Replace(r.Name(), "resource", "primitive", 1) }

func (r *instance) is(attribute string) bool { return r.Get(attribute) == "true" }

// readInstance converts an element of crm_mon's resource list.
func readInstance(e *cib.Elem, parent *instance) *instance {
	r := &instance{Elem: e, parent: parent}
	r.id, _, _ = strings.Cut(e.ID(), ":")
	for _, k := range e.Kids() {
		switch k.Name() {
		case "node":
			r.nodes = append(r.nodes, k.Get("name"))
		case "replica":
			if member := readReplica(k, r); member != nil {
				r.members = append(r.members, member)
			}
		default:
			if member := readInstance(k, r); r.Name() != "clone" || !member.orphaned() {
				r.members = append(r.members, member)
			}
		}
	}
	return r
}

// readReplica returns the bundled resource of a replica, or else its container.
func readReplica(replica *cib.Elem, bundle *instance) *instance {
	var container, member *instance
	for e := range replica.Named("resource") {
		kind := e.Get("resource_agent")
		isAddress := strings.HasSuffix(kind, ":heartbeat:IPaddr2") && strings.HasPrefix(e.ID(), bundle.id+"-ip-")
		switch {
		case e.ID() == bundle.id+"-"+bundle.Get("type")+"-"+replica.ID():
			container = readInstance(e, bundle)
			container.implied = true
		case !isAddress && !strings.HasSuffix(kind, ":pacemaker:remote"):
			member = readInstance(e, bundle)
		}
	}
	if member == nil || container == nil {
		return container
	}
	member.nodes = container.nodes
	return member
}

func (r *instance) orphaned() bool {
	if r.Name() == "group" {
		return !slices.ContainsFunc(r.members, func(m *instance) bool { return !m.orphaned() })
	}
	return r.is("orphaned") || r.is("removed")
}

// findInstances returns the instances with an ID, which may include an instance number.
func findInstances(list []*instance, id string) []*instance {
	var out []*instance
	for _, r := range list {
		if (r.id == id || r.ID() == id) && !r.implied {
			out = append(out, r)
		}
		out = append(out, findInstances(r.members, id)...)
	}
	return out
}

// enclosing returns the collection of a kind that contains a resource, or nil.
func (r *instance) enclosing(kind string) *instance {
	for at := r.parent; at != nil; at = at.parent {
		if at.Name() == kind {
			return at
		}
	}
	return nil
}

// activeNodes returns a node once for each instance that is active on it.
func (r *instance) activeNodes() []string {
	nodes := slices.Clone(r.nodes)
	for _, m := range r.members {
		nodes = append(nodes, m.activeNodes()...)
	}
	if slices.Sort(nodes); r.Name() == "group" {
		return slices.Compact(nodes)
	}
	return nodes
}

// typeWords returns the kind of a resource, followed by "unique" and "promotable" if they apply.
func (r *instance) typeWords() []string {
	words := []string{r.kind()}
	if r.is("unique") {
		words = append(words, "unique")
	}
	if r.is("multi_state") {
		words = append(words, "promotable")
	}
	return words
}

// readInstances returns the current instances of a resource.
func (s *shell) readInstances(id string) ([]*instance, error) {
	text, err := overview{s}.mon("--output-as=xml", "--inactive")
	if err != nil {
		return nil, err
	}
	doc, err := cib.ParseString(text)
	if err != nil {
		return nil, fmt.Errorf("cannot read the cluster status: %w", err)
	}
	return findInstances(readInstance(doc.Child("resources"), nil).members, id), nil
}

// queryResource answers one question about a resource.
func (s *shell) queryResource(args []string) error {
	usage := usageError{"status query resource"}
	if len(args) < 2 {
		return usage
	}
	id, query, args := args[0], args[1], args[2:]
	limit, known := map[string]int{"exists": 0, "is-stonith": 0, "is-type": 3, "is-state": 8, "is-in-group": 1, "is-in-clone": 1, "is-in-bundle": 1,
		"get-type": 0, "get-nodes": 0, "get-members": 0, "get-index-in-group": 0}[query]
	if !known || len(args) > limit || limit > 1 && len(args) == 0 {
		return usage
	}
	found, err := s.readInstances(id)
	switch {
	case err != nil:
		return err
	case query == "exists":
		return s.answer(len(found) > 0)
	case len(found) == 0:
		return fmt.Errorf("Resource '%s' does not exist", id)
	case query == "is-stonith":
		return s.answer(strings.HasPrefix(found[0].Get("resource_agent"), "stonith:"))
	case query == "is-type":
		return s.queryType(found[0], args)
	case query == "is-state":
		return s.queryState(found, args)
	case strings.HasPrefix(query, "is-in-"):
		return s.queryEnclosing(found[0], strings.TrimPrefix(query, "is-in-"), args)
	}
	if err := s.opt.allow("f"); err != nil {
		return err
	}
	lines, err := describeInstances(found, query)
	if err == nil {
		s.print("%s\n", strings.Join(lines, "\n"))
	}
	return err
}

// answer prints the result of a yes-or-no query, followed by details.
func (s *shell) answer(yes bool, details ...string) error {
	word, err := "True", error(nil)
	if !yes {
		word, err = "False", queryFalse
	}
	if !s.opt.has("quiet") {
		s.print("%s\n", strings.Join(append([]string{word}, details...), "\n"))
	}
	return err
}

// describeInstances answers the queries whose names begin with "get-".
func describeInstances(found []*instance, query string) ([]string, error) {
	var lines []string
	switch r := found[0]; query {
	case "get-type":
		return []string{strings.Join(r.typeWords(), " ")}, nil
	case "get-nodes":
		for _, each := range found {
			lines = append(lines, each.activeNodes()...)
		}
		slices.Sort(lines)
	case "get-members":
		if r.kind() == "primitive" {
			return nil, wrongKind(r, "bundle", "clone", "group")
		}
		for _, m := range r.members {
			if !m.implied && !slices.Contains(lines, m.id) {
				lines = append(lines, m.id)
			}
		}
	default:
		if r.parent.Name() != "group" {
			return nil, fmt.Errorf("Resource '%s' is not in a group", r.id)
		}
		lines = []string{fmt.Sprint(slices.Index(r.parent.members, r))}
	}
	return lines, nil
}

func wrongKind(r *instance, kinds ...string) error {
	return fmt.Errorf("Resource '%s' has unexpected type '%s'. This command works only for resources of type %s", r.id, r.kind(), quote(kinds))
}

func (s *shell) queryType(r *instance, args []string) error {
	qualifiers := map[string][]string{"primitive": nil, "group": nil, "clone": {"unique", "promotable"}, "bundle": {"unique"}}
	kind := strings.ToLower(args[0])
	allowed, known := qualifiers[kind]
	if !known {
		return fmt.Errorf("'%s' is not a valid resource type value, use %s", args[0], quote(slices.Sorted(maps.Keys(qualifiers))))
	}
	matches := r.kind() == kind
	for _, word := range args[1:] {
		if !slices.Contains(allowed, word) {
			return fmt.Errorf("type '%s' cannot be %s", kind, word)
		}
		matches = matches && slices.Contains(r.typeWords(), word)
	}
	return s.answer(matches)
}

func (s *shell) queryEnclosing(r *instance, kind string, args []string) error {
	kinds := []string{"primitive"}
	if kind == "clone" {
		kinds = append(kinds, "group")
	}
	if !slices.Contains(kinds, r.kind()) {
		return wrongKind(r, kinds...)
	}
	outer := r.enclosing(kind)
	if outer == nil {
		return s.answer(false)
	}
	return s.answer(len(args) == 0 || args[0] == outer.id, outer.id)
}

// stateQuery is the arguments of is-state.
type stateQuery struct {
	state, lockedTo, node string
	members, instances    string // "all", "any", "none", or "" if not given
}

var (
	pendingRoles   = []string{"starting", "stopping", "migrating", "promoting", "demoting"}
	resourceStates = append([]string{"started", "stopped", "promoted", "unpromoted", "monitoring", "pending", "locked_to", "disabled", "enabled",
		"managed", "unmanaged", "maintenance", "failed", "active", "orphaned", "blocked", "failure_ignored"}, pendingRoles...)
)

func parseStateQuery(args []string) (stateQuery, error) {
	head, parts := split(args, "on-node", "members", "instances")
	var q stateQuery
	if len(head) == 2 && strings.EqualFold(head[0], "locked_to") {
		q.lockedTo, head = head[1], head[:1]
	}
	if len(head) != 1 {
		return q, usageError{"status query resource"}
	}
	if q.state = strings.ToLower(head[0]); !slices.Contains(resourceStates, q.state) {
		return q, fmt.Errorf("'%s' is not a valid state value, use %s", head[0], quote(resourceStates))
	}
	for _, p := range parts {
		field := map[string]*string{"on-node": &q.node, "members": &q.members, "instances": &q.instances}[p.key]
		if len(p.words) != 1 || *field != "" {
			return q, usageError{"status query resource"}
		}
		if *field = p.words[0]; p.key == "on-node" {
			continue
		}
		if *field = strings.ToLower(*field); !slices.Contains([]string{"all", "any", "none"}, *field) {
			return q, fmt.Errorf("'%s' is not a valid %s value, use 'all', 'any', 'none'", p.words[0], p.key)
		}
	}
	return q, nil
}

func (s *shell) queryState(found []*instance, args []string) error {
	q, err := parseStateQuery(args)
	if err != nil {
		return err
	}
	r := found[0]
	replicated := r.Name() == "clone" || r.Name() == "bundle"
	if q.members != "" && r.Name() != "group" && r.Child("group") == nil {
		return fmt.Errorf("'members' quantifier can be used only on group resources or group instances of cloned groups")
	}
	if q.instances != "" && !replicated && r.enclosing("clone") == nil && r.enclosing("bundle") == nil {
		return fmt.Errorf("'instances' quantifier can be used only on clone resources and their instances, or on bundle resources and their replicas")
	}
	if q.state == "maintenance" {
		s.markMaintenance(found)
	}
	if replicated {
		return s.answer(q.holds(r))
	}
	return s.answer(q.quantify(orElse(q.instances, "any"), found))
}

// markMaintenance adds the attribute "maintenance", which the XML of Pacemaker 2.1.5 lacks.
func (s *shell) markMaintenance(list []*instance) {
	config := resolve.AsWritten(s.root)
	var mark func([]*instance)
	mark = func(list []*instance) {
		for _, r := range list {
			mark(r.members)
			if _, reported := r.Lookup("maintenance"); reported || s.exact(r.id) == nil {
				continue
			}
			on := option.MaintenanceMode.Get(config.Options()) || option.Maintenance.Get(config.Resource(r.id).Meta())
			for _, name := range r.nodes {
				if node := intent.Node(s.root, name); node != nil {
					v, _ := value(pairsOf(node.Elem, "instance_attributes"), "maintenance")
					set, _ := cib.ParseBool(v) // an unset or invalid value is false
					on = on || set
				}
			}
			r.Elem = r.With("maintenance", strconv.FormatBool(on))
		}
	}
	mark(list)
}

// holds evaluates the query. A collection answers by itself if it has the state as an
// attribute and the query does not ask about its members.
func (q stateQuery) holds(r *instance) bool {
	attribute, want := q.state, true
	if opposite, ok := map[string]string{"enabled": "disabled", "unmanaged": "managed"}[q.state]; ok {
		attribute, want = opposite, false
	}
	if r.kind() == "primitive" {
		return q.primitiveHas(r, attribute) == want && (q.node == "" || slices.Contains(r.nodes, q.node))
	}
	quantifier, fallback := q.instances, "any"
	if r.Name() == "group" {
		quantifier, fallback = q.members, "all"
	}
	if _, own := r.Lookup(attribute); own && quantifier == "" && q.node == "" {
		return r.is(attribute) == want
	}
	return len(r.members) > 0 && q.quantify(orElse(quantifier, fallback), r.members)
}

func (q stateQuery) primitiveHas(r *instance, attribute string) bool {
	role := strings.ToLower(cib.ModernRole(r.Get("role")))
	monitoring := r.Get("pending") == "Monitoring"
	switch attribute {
	case "disabled":
		return strings.EqualFold(r.Get("target_role"), "Stopped")
	case "monitoring":
		return monitoring
	case "pending":
		return monitoring || slices.Contains(pendingRoles, role)
	case "locked_to":
		return r.Get("locked_to") != "" && (q.lockedTo == "" || q.lockedTo == r.Get("locked_to"))
	}
	return role == attribute || r.is(attribute)
}

func (q stateQuery) quantify(quantifier string, list []*instance) bool {
	if quantifier == "all" {
		return !slices.ContainsFunc(list, func(r *instance) bool { return !q.holds(r) })
	}
	return slices.ContainsFunc(list, q.holds) == (quantifier == "any")
}
