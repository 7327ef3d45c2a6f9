package workload

import (
	"cmp"
	"strconv"
	"strings"
)

// A replica of a busy primary is never exactly level with it. It is behind if it lags by more
// than maxLagSeconds. PostgreSQL's time lag also grows while the primary is idle, so there more
// than maxLagBytes must be outstanding too.
const (
	maxLagSeconds = 10
	maxLagBytes   = 1 << 20
)

// State has the values of ops.ReplicaState.
type State string

// The states of a replica.
const (
	Current State = "current"
	Behind  State = "behind"
	Broken  State = "broken"
	Unknown State = "unknown"
)

const notAReplica = "it is not configured to follow a primary"

// Server is how the agent reaches the local server. Empty fields have the client's defaults.
type Server struct {
	Client        string `json:",omitempty"` // program
	Account       string `json:",omitempty"` // of the operating system
	Socket        string `json:",omitempty"` // for PostgreSQL, a directory or host
	Port          string `json:",omitempty"`
	Database      string `json:",omitempty"`
	User          string `json:",omitempty"`
	Password      string `json:",omitempty"`
	PasswordParam string `json:",omitempty"` // under which the password may be stored as a secret
	RequireTLS    bool   `json:",omitempty"`
	// Files are the candidates for a file with credentials. The first that exists counts.
	Files []string `json:",omitempty"`
}

// Instance is what the CIB shows of an active instance.
type Instance struct {
	Primitive, Node      string
	Params               Params
	Attributes           map[string]string // of its node
	PrimaryAttributes    map[string]string // of the node of a promoted instance, if there is one
	Properties           map[string]string // of the cluster
	Promotable, Promoted bool
	Active, Primaries    int // how many instances of the primitive are active, and promoted
}

// Check says how to find out whether an instance replicates.
type Check struct {
	Kind    Kind // empty if there is no server to query
	Server  Server
	Serving int // instances that should form one cluster, if they are equals

	State       State // set if the agent has recorded a fault
	Detail      string
	FromPrimary bool // the primary's monitor makes that record
	ManagesSync bool // the agent suspends synchronous replication while no standby is connected
}

// Check describes the check of an instance, with the agent's defaults. It reports whether there is one.
func (a Agent) Check(x Instance) (Check, bool) {
	if a.check == nil {
		return Check{}, false
	}
	return a.check(x)
}

// Peers is what a server's reply is compared with.
type Peers struct {
	Serving int      // see Check
	Nodes   []string // all of the cluster
}

// Status is a server's own account of its replication.
type Status struct {
	State   State // meaningless for a primary
	Detail  string
	Delayed bool // it is configured to apply changes late

	Indispensable string // what would lose its quorum without this server
	Blocked       string // why clients wait, although the server runs

	// As a primary, it completes a commit only when Needed standbys have confirmed it.
	Needed   int
	Eligible []string // the standbys that count; empty for all
	External int      // connected standbys that count, and are not on the cluster's nodes
}

// Interpret reads the reply to one of the workload's queries.
func (w Workload) Interpret(reply string, peers Peers) Status {
	if w.interpret == nil {
		return Status{State: Unknown}
	}
	return w.interpret(parseFields(reply), peers)
}

func newStatus(state State, detail string) Status { return Status{State: state, Detail: detail} }

type fields map[string]string

// parseFields keeps the first value of each name, and gives MySQL's new names their old spelling.
func parseFields(reply string) fields {
	f, respell := fields{}, strings.NewReplacer("Replica_", "Slave_", "_Source", "_Master",
		"sync_source", "sync_master", "_replica", "_slave")
	for line := range strings.Lines(reply) {
		if i := strings.IndexAny(line, ":\t"); i > 0 {
			name := respell.Replace(strings.TrimSpace(line[:i]))
			f[name] = cmp.Or(f[name], strings.TrimSpace(line[i+1:]))
		}
	}
	return f
}

// number returns -1 if the field is not a number.
func (f fields) number(name string) int64 {
	n, err := strconv.ParseInt(f[name], 10, 64)
	if err != nil {
		return -1
	}
	return n
}
