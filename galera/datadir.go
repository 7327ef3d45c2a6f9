package galera

import (
	"fmt"
	"strings"
)

// A member that must not bootstrap reports one of these in its StateAttribute.
// Older agents treat both like a missing member.
const (
	// Undetermined means that the member may hold any transaction.
	Undetermined = "undetermined"
	// incompletePrefix precedes "UUID/SEQNO", the last transaction that an incomplete copy may hold.
	incompletePrefix = "incomplete "
)

// DataDir is the evidence in the data directory of a stopped server.
//
// A zero UUID in grastate.dat does not mean that there is no data. Galera writes it during
// every schema change, when the data is intact, and during a state snapshot transfer (SST),
// when it is not. InnoDB cannot distinguish the two either: rsync copies the donor's position
// before the tables. Only the marker files can.
type DataDir struct {
	HasState  bool     // grastate.dat exists
	Saved     Position // its content
	HasTables bool     // there are tables outside the system schemas

	SSTMarker  bool     // MariaDB's SST script was interrupted; it removes its marker after mere errors
	Joining    bool     // the agent started a join and never saw the server synced
	BeforeJoin Position // the position before that join

	Recovered Position // from --wsrep-recover; the zero value if that failed or did not run
}

// Consistent reports whether grastate.dat rules out an interrupted schema change or SST.
func (d DataDir) Consistent() bool { return d.Saved.History != "" && d.Saved.History != NoData }

func (d DataDir) interruptedSST() bool { return !d.Consistent() && d.SSTMarker && d.Joining }

// NeedsRecovery reports whether Position depends on Recovered.
func (d DataDir) NeedsRecovery() bool { return !d.Saved.Usable() && !d.interruptedSST() }

// Incomplete reports whether the data may be a partial copy, or an operator has requested
// an SST by removing grastate.dat. Such data never bootstraps, and an SST may replace it.
func (d DataDir) Incomplete() bool {
	return !d.HasState || !d.Consistent() && (d.SSTMarker || d.Joining)
}

// Position returns the last transaction that the member may hold, and whether that is known.
func (d DataDir) Position() (at Position, known bool) {
	switch {
	case d.Saved.Usable():
		return d.Saved, true
	case d.interruptedSST():
		return d.BeforeJoin, d.BeforeJoin.Usable() || d.BeforeJoin.History == NoData
	case d.Recovered.Usable() && (!d.Consistent() || d.Recovered.History == d.Saved.History):
		return d.Recovered, true
	case d.Recovered.History == NoData && !d.Consistent() && !d.HasTables:
		return Position{NoData, -1}, true
	}
	return Position{}, false
}

// Report returns the member's value for its StateAttribute.
func (d DataDir) Report() string {
	switch at, known := d.Position(); {
	case !known:
		return Undetermined
	case at.Usable() && d.Incomplete():
		return reportIncomplete(at)
	default:
		return at.String()
	}
}

// reportIncomplete avoids the colon, which would make older agents read a usable position.
func reportIncomplete(at Position) string {
	return fmt.Sprintf("%s%s/%d", incompletePrefix, at.History, at.Last)
}

func parseIncomplete(report string) (Position, bool) {
	text, ok := strings.CutPrefix(report, incompletePrefix)
	return ParsePosition(strings.Replace(text, "/", ":", 1)), ok
}

// ParseSavedState reads grastate.dat. A damaged or truncated file yields the zero value.
func ParseSavedState(text string) Position {
	values := map[string]string{}
	for line := range strings.Lines(text) {
		if key, value, _ := strings.Cut(line, ":"); strings.HasSuffix(value, "\n") {
			values[strings.TrimSpace(key)] = strings.TrimSpace(value)
		}
	}
	if len(values["uuid"]) != len(NoData) {
		return Position{}
	}
	return ParsePosition(values["uuid"] + ":" + values["seqno"])
}

// ParseRecoveryLog finds the position in the output of --wsrep-recover, or returns the zero value.
func ParseRecoveryLog(log string) Position {
	_, text, _ := strings.Cut(log, "WSREP: Recovered position:")
	end := strings.IndexAny(text, ",\n") // a MariaDB GTID may follow the comma
	return ParsePosition(strings.TrimSpace(text[:max(end, 0)]))
}

// BootstrapState returns a grastate.dat from which Galera continues a history. With a zero
// UUID it would ignore --wsrep-start-position and begin a new one.
func BootstrapState(at Position) string {
	return fmt.Sprintf("# GALERA saved state\nversion: 2.1\nuuid:    %s\nseqno:   %d\nsafe_to_bootstrap: 1\n", at.History, at.Last)
}
