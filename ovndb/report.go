package ovndb

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// State classifies a node's database file.
type State string

// The states. Every state but Empty may hold data.
const (
	Empty      State = "empty"      // no file, or only what the package creates
	Founding   State = "founding"   // about to create the cluster; occurs only in reports
	Standalone State = "standalone" // not clustered, and with content
	Joining    State = "joining"    // has a server ID, but no record of its admission
	Joined     State = "member"
	Removed    State = "removed" // its server ID has been removed from the cluster
	Damaged    State = "damaged"
	Unknown    State = "unknown" // a report that this version cannot read
)

// Position is a place in the Raft log.
type Position struct{ Term, Index uint64 }

// Compare orders positions as Raft does.
func (p Position) Compare(q Position) int {
	return cmp.Or(cmp.Compare(p.Term, q.Term), cmp.Compare(p.Index, q.Index))
}

// Server is an entry of the Raft configuration.
type Server struct {
	ID      string // abbreviated by ShortID
	Address netip.Addr
}

// ShortID abbreviates a server ID as ovsdb-server's status does.
func ShortID(id string) string { return id[:min(len(id), 4)] }

// View is a configuration that a leader has seen committed. It remains a fact about its position
// when it is out of date, or when that leader has been deposed.
type View struct {
	At      Position
	Schema  string   // version of the database's schema
	Servers []Server // sorted by ID; empty if there is no view
}

func (v View) hasID(id string) bool {
	return slices.ContainsFunc(v.Servers, func(s Server) bool { return s.ID == id })
}

func (v View) hasAddress(address netip.Addr) bool {
	return slices.ContainsFunc(v.Servers, func(s Server) bool { return s.Address == address })
}

// Report is what a node publishes in a transient attribute while its resource is started.
type Report struct {
	State     State
	Cluster   string // cluster ID
	Server    string // the server ID under which the node votes, if any
	Installed string // version of the installed schema
	View      View   // set by the leader
}

// String returns the attribute's value.
func (r Report) String() string {
	words := []string{string(r.State)}
	add := func(key, value string) {
		if value != "" {
			words = append(words, key+"="+value)
		}
	}
	add("cluster", r.Cluster)
	add("server", r.Server)
	add("installed", r.Installed)
	if len(r.View.Servers) > 0 {
		var servers []string
		for _, s := range r.View.Servers {
			servers = append(servers, s.ID+"@"+s.Address.String())
		}
		add("leads", strings.Join(servers, ","))
		add("at", fmt.Sprintf("%d/%d", r.View.At.Term, r.View.At.Index))
		add("schema", r.View.Schema)
	}
	return strings.Join(words, " ")
}

// ParseReport reads an attribute's value. It skips the keys of later versions.
func ParseReport(text string) Report {
	state, rest, _ := strings.Cut(text, " ")
	values := map[string]string{}
	for word := range strings.FieldsSeq(rest) {
		key, value, _ := strings.Cut(word, "=")
		values[key] = value
	}
	r := Report{State: State(state), Cluster: values["cluster"], Server: values["server"], Installed: values["installed"]}
	ok := slices.Contains([]State{Empty, Founding, Standalone, Joining, Joined, Removed, Damaged}, r.State)
	if ok && values["leads"] != "" {
		r.View, ok = parseView(values)
	}
	if !ok {
		return Report{State: Unknown}
	}
	return r
}

func parseView(values map[string]string) (View, bool) {
	v := View{Schema: values["schema"]}
	if _, err := fmt.Sscanf(values["at"], "%d/%d", &v.At.Term, &v.At.Index); err != nil || values["cluster"] == "" {
		return View{}, false
	}
	for server := range strings.SplitSeq(values["leads"], ",") {
		id, host, _ := strings.Cut(server, "@")
		address, err := netip.ParseAddr(host)
		if err != nil {
			return View{}, false
		}
		v.Servers = append(v.Servers, Server{id, address})
	}
	return v, true
}

// isNewer reports whether schema version a is later than b. An unknown version is neither.
func isNewer(a, b string) bool {
	x, y := parseVersion(a), parseVersion(b)
	return x != nil && y != nil && slices.Compare(x, y) > 0
}

func parseVersion(version string) []int {
	var numbers []int
	for part := range strings.SplitSeq(version, ".") {
		n, err := strconv.Atoi(part)
		if err != nil {
			return nil
		}
		numbers = append(numbers, n)
	}
	return numbers
}
