package galera

import (
	"cmp"
	"strings"
)

// StateQuery asks a running server for what ParseState reads.
const StateQuery = "SHOW GLOBAL STATUS WHERE Variable_name IN ('wsrep_cluster_status', 'wsrep_local_state', 'wsrep_local_state_comment', 'wsrep_ready'); " +
	"SHOW GLOBAL VARIABLES LIKE 'read_only'"

// State is what a running server says of itself.
type State struct {
	Synced   bool // it is in step with a cluster that has quorum
	Donor    bool // so it was, before it began to give its data to another
	ReadOnly bool
	Words    string // its own
}

// ParseState reads the answer to StateQuery: on each line a name, a tab and a value.
func ParseState(answer string) State {
	v := map[string]string{}
	for line := range strings.Lines(answer) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "\t")
		v[name] = value
	}
	ready := v["wsrep_cluster_status"] == "Primary" && v["wsrep_ready"] == "ON"
	return State{Synced: ready && v["wsrep_local_state"] == "4", Donor: ready && v["wsrep_local_state"] == "2", ReadOnly: v["read_only"] == "ON",
		Words: cmp.Or(v["wsrep_local_state_comment"], "Galera is off") + ", " + cmp.Or(v["wsrep_cluster_status"], "Disconnected")}
}

// Primary reports whether the server belongs to the component that has quorum.
func (s State) Primary() bool { return strings.HasSuffix(s.Words, ", Primary") }

// Disconnected reports whether the server has left the cluster. It does not reconnect by itself.
func (s State) Disconnected() bool { return strings.HasSuffix(s.Words, ", Disconnected") }
