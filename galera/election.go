// Package galera decides which member of a Galera cluster bootstraps it after all have
// stopped, and tells from the CIB whom such a cluster waits for.
package galera

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A member tells the others the position of its data, the same behind Founding, or Serving.
const (
	Founding = "founding " // it is about to start a cluster with these data
	Serving  = "serving"   // it runs, and others may join it
)

// StateAttribute is the node attribute in which a member tells that.
func StateAttribute(resource string) string { return "galera-" + resource }

// ApprovalAttribute is the node attribute by which an operator lets a member found without
// the missing ones. Its value is the position that the operator saw.
func ApprovalAttribute(resource string) string { return StateAttribute(resource) + "-bootstrap" }

// PassedAttribute is the permanent attribute of a node that was missing when the cluster was
// founded. Its value is the position from which the cluster went on.
func PassedAttribute(resource string) string { return StateAttribute(resource) + "-passed" }

// NoData is the history of a server that was never part of a cluster.
const NoData = "00000000-0000-0000-0000-000000000000"

// Position is how far a server's data go: a history and the number of its last transaction.
type Position struct {
	History string
	Last    int64
}

// String is the position as Galera writes it.
func (p Position) String() string { return p.History + ":" + strconv.FormatInt(p.Last, 10) }

// Usable tells whether a cluster may begin with these data.
func (p Position) Usable() bool { return p.History != "" && p.History != NoData && p.Last >= 0 }

// Beyond tells whether the data have transactions that followed another position.
func (p Position) Beyond(o Position) bool {
	return o.Usable() && p.History == o.History && p.Last > o.Last
}

// ParsePosition reads what String wrote; of anything else it makes a position that is not usable.
func ParsePosition(text string) Position {
	history, number, _ := strings.Cut(text, ":")
	last, err := strconv.ParseInt(number, 10, 64)
	if err != nil {
		return Position{}
	}
	return Position{history, last}
}

// Member is a stopped server that has told how far its data go.
type Member struct {
	Node string
	Position
}

// Survey is what the members of a cluster say of themselves.
type Survey struct {
	Data     []Member // those with usable data, the newest first
	Missing  []string // those that report nothing; the wait for them is limited
	Unknown  []string // those whose data may be newer than Data; only an operator ends that wait
	Founders []string
	Servers  []string
}

// Ask sorts members by what each says in its StateAttribute.
func Ask(members []string, said map[string]string) Survey {
	var s Survey
	var incomplete []Member
	for _, m := range slices.Sorted(slices.Values(members)) {
		text, founds := strings.CutPrefix(said[m], Founding)
		if founds {
			s.Founders = append(s.Founders, m)
		}
		bound, isIncomplete := parseIncomplete(text)
		switch at := ParsePosition(text); {
		case text == "":
			s.Missing = append(s.Missing, m)
		case isIncomplete:
			incomplete = append(incomplete, Member{m, bound})
		case text == Serving:
			s.Servers = append(s.Servers, m)
		case at.Usable():
			s.Data = append(s.Data, Member{m, at})
		case at.History != NoData:
			s.Unknown = append(s.Unknown, m)
		}
	}
	slices.SortStableFunc(s.Data, func(a, b Member) int { return cmp.Compare(b.Last, a.Last) })
	for _, m := range incomplete {
		if len(s.Data) == 0 || m.History != s.Data[0].History || m.Last > s.Data[0].Last {
			s.Unknown = append(s.Unknown, m.Node)
		}
	}
	return s
}

// Unaccounted lists the members whose transactions a bootstrap may lose.
func (s Survey) Unaccounted() []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.Missing, s.Unknown))))
}

// Newest is the member whose data win. The error says what an operator has to do first.
func (s Survey) Newest() (Member, error) {
	if len(s.Data) == 0 {
		return Member{}, fmt.Errorf("no node has Galera cluster data; bootstrap the cluster manually once (galera_new_cluster), then stop it again%s", s.unheard())
	}
	best := s.Data[0]
	for _, m := range s.Data[1:] {
		if m.History != best.History {
			return Member{}, fmt.Errorf("%s and %s have data from different Galera clusters; empty the data directory on the node with the wrong data%s",
				min(best.Node, m.Node), max(best.Node, m.Node), s.unheard())
		}
	}
	return best, nil
}

func (s Survey) unheard() string {
	text := ""
	if len(s.Missing) > 0 {
		text = "; no report from: " + strings.Join(s.Missing, ", ")
	}
	if len(s.Unknown) > 0 {
		text += "; position unknown: " + strings.Join(s.Unknown, ", ")
	}
	return text
}

// Choice is what a stopped member does next.
type Choice string

// The choices.
const (
	Wait  Choice = "wait"
	Join  Choice = "join"  // start, and get the data of those who run
	Claim Choice = "claim" // tell the others that it is going to found
	Yield Choice = "yield" // take such a claim back
	Found Choice = "found" // start a cluster with its own data
	Fail  Choice = "ask"   // an operator has to decide
)

// Election is what one stopped member knows.
type Election struct {
	Survey
	Me       string
	Unfenced []string      // missing members whose servers may still run
	Approved bool          // an operator wants no more waiting
	Waited   time.Duration // since this member was told to start
	Window   time.Duration // how long the newest data may take to boot
}

// Decide chooses what a member does after all of them stopped: the one with the newest
// data founds the cluster, once all members were heard or the time for it is over. Its
// reason names those who were not heard. A member founds only if it said so before and
// nobody else did: two that decide at the same time see each other's claim.
func (e Election) Decide() (Choice, string) {
	mine := slices.Contains(e.Founders, e.Me)
	rivals := strings.Join(slices.DeleteFunc(slices.Clone(e.Founders), func(m string) bool { return m == e.Me }), ", ")
	switch {
	case len(e.Servers) > 0:
		return Join, e.Servers[0] + " is running"
	case rivals != "" && mine:
		return Yield, rivals + " is also bootstrapping"
	case rivals != "":
		return Wait, rivals + " is bootstrapping the cluster"
	case len(e.Unknown) > 0 && !e.Approved:
		return unless(mine, Wait), strings.Join(e.Unknown, ", ") + " may have newer data (position unknown)"
	case len(e.Unfenced) > 0 && !e.Approved:
		return unless(mine, Wait), strings.Join(e.Unfenced, ", ") + " is not fenced and may still accept writes"
	case len(e.Missing) > 0 && e.Waited < e.Window && !e.Approved:
		return Wait, fmt.Sprintf("%s may have newer data; waiting another %v", strings.Join(e.Missing, ", "), (e.Window - e.Waited).Round(time.Second))
	}
	best, err := e.Newest()
	if err != nil {
		return unless(mine, Fail), err.Error()
	}
	why := "has the newest data, " + best.Position.String() + e.unheard()
	switch {
	case best.Node != e.Me:
		return unless(mine, Wait), best.Node + " " + why
	case mine:
		return Found, why
	}
	return Claim, why
}

// unless is a choice of a member that has not claimed; one that has takes its claim back first.
func unless(claimed bool, c Choice) Choice {
	if claimed {
		return Yield
	}
	return c
}
