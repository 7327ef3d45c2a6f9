package ovndb

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Phase is the condition of the local server.
type Phase int

// The phases.
const (
	Down         Phase = iota
	Unclustered        // runs a standalone file, or has closed the file of a cluster that it left
	Entering           // asks to be admitted
	Disconnected       // knows no leader
	Following
	Leading
	Leaving
	Failed // has stopped after a disk error
)

// Peer is a server of the configuration, as the local server sees it.
type Peer struct {
	Server
	Responsive bool // it keeps up with the leader's heartbeats; only a leader knows
}

// Status is the state of the local server.
type Status struct {
	Phase         Phase
	Cluster       string
	Self          Server
	At            Position // the current term, and the last index of the log
	Settled       bool     // the whole log is committed, and no server is being removed
	ElectionTimer time.Duration
	Peers         []Peer // includes Self; sorted by ID
}

// Connected reports whether the server is part of a majority.
func (s Status) Connected() bool { return s.Phase == Following || s.Phase == Leading }

// ParseStatus reads the response to ovsdb-server's cluster/status command.
func ParseStatus(text string) (Status, error) {
	head, servers, complete := strings.Cut(text, "\nServers:\n")
	values := map[string]string{}
	for line := range strings.Lines(head) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		values[key] = value
	}
	s := Status{Cluster: between(values["Cluster ID"], "(", ")")}
	s.Self.ID = ShortID(between(values["Server ID"], "(", ")"))
	var first, end, timer, uncommitted uint64
	var errs [6]error
	s.Phase, errs[0] = parsePhase(values)
	s.Self.Address, errs[1] = parseAddress(values["Address"])
	_, errs[2] = fmt.Sscanf(values["Term"], "%d", &s.At.Term)
	_, errs[3] = fmt.Sscanf(values["Log"], "[%d, %d]", &first, &end)
	_, errs[4] = fmt.Sscanf(values["Election timer"], "%d", &timer)
	_, errs[5] = fmt.Sscanf(values["Entries not yet committed"], "%d", &uncommitted)
	if err := errors.Join(errs[:]...); err != nil || !complete || s.Self.ID == "" {
		return Status{}, fmt.Errorf("unexpected cluster status %q", text)
	}
	s.At.Index, s.ElectionTimer = end-1, time.Duration(timer)*time.Millisecond
	s.Settled = uncommitted == 0 && !strings.Contains(head, "\nRemoving server ") && !strings.Contains(head, "(changing to ")
	for line := range strings.Lines(servers) {
		p, err := parsePeer(line, s.ElectionTimer)
		if err != nil {
			return Status{}, fmt.Errorf("unexpected server %q in the cluster status", line)
		}
		s.Peers = append(s.Peers, p)
	}
	slices.SortFunc(s.Peers, func(a, b Peer) int { return strings.Compare(a.ID, b.ID) })
	return s, nil
}

func parsePhase(values map[string]string) (Phase, error) {
	switch status, _, _ := strings.Cut(values["Status"], " "); {
	case status == "joining":
		return Entering, nil
	case status == "leaving":
		return Leaving, nil
	case status == "left":
		return Unclustered, nil
	case status == "failed":
		return Failed, nil
	case status == "disconnected", status == "cluster" && values["Leader"] == "unknown":
		return Disconnected, nil
	case status == "cluster" && values["Role"] == "leader":
		return Leading, nil
	case status == "cluster":
		return Following, nil
	}
	return Down, errors.New("unknown status")
}

// parsePeer reads "1f3a (1f3a at tcp:10.0.0.12:6643) next_index=9 match_index=8 last msg 310 ms ago".
func parsePeer(line string, timer time.Duration) (Peer, error) {
	id, at, _ := strings.Cut(between(line, "(", ")"), " at ")
	address, err := parseAddress(at)
	silent, unheard := strconv.ParseInt(between(line, "last msg ", " ms"), 10, 64)
	matched, _ := strconv.ParseUint(between(line, "match_index=", " "), 10, 64) // 0 until it has accepted this leader
	responsive := strings.Contains(line, "(self)") || unheard == nil && silent < timer.Milliseconds() && matched > 0
	return Peer{Server{id, address}, responsive}, err
}

// parseAddress returns the host of a Raft address such as "tcp:10.0.0.11:6643".
func parseAddress(text string) (netip.Addr, error) {
	_, hostPort, _ := strings.Cut(text, ":")
	address, err := netip.ParseAddrPort(hostPort)
	return address.Addr().Unmap(), err
}

// between returns the text from the first open to the next end, or "".
func between(text, open, end string) string {
	_, text, _ = strings.Cut(text, open)
	if text, _, ok := strings.Cut(text, end); ok {
		return text
	}
	return ""
}
