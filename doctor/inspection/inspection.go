// Package inspection describes the examination of a host for what resources need in order to
// start, and compares the results of two hosts. Package internal/ra/inspect carries it out.
//
// Request and Response are plain data without reference to the CIB, so that they can be sent to
// another process or machine.
package inspection

import (
	"slices"
	"time"

	"mainstay/agent"
	"mainstay/doctor/unitcheck"
	"mainstay/ops"
)

// Request says what to examine on one node.
type Request struct {
	Node       string
	Subjects   []Subject
	Claims     []unitcheck.Claim
	Storage    []Storage
	Addresses  []string // that the cluster assigns, and that a node may therefore lack
	Identities []string // names and addresses of nodes, in which configurations may differ

	CheckDir, ToolDir, SecretDir string
	Memory                       Memory // of the previous Response
}

// Role is what a resource is doing on a node.
type Role int

// The roles, in the order in which nodes qualify as the reference for the others.
const (
	Inactive Role = iota
	Active
	Promoted
)

// Subject is a primitive that may run on the node.
type Subject struct {
	ID            string
	Agent         agent.Name
	Params        map[string]string // as they apply on the node
	Role          Role
	Cloned        bool
	Promotable    bool
	Validate      string // the meta-attribute readiness-validate: "true", "false" or ""
	Prerequisites []Prerequisite
	Referenced    []Trait // the indirect traits that other nodes have reported
}

// Prerequisite is a resource that starts before a subject, and may provide what that needs.
type Prerequisite struct {
	Agent   agent.Name
	Active  bool   // on the node, and promoted if it is promotable
	Network string `json:",omitempty"` // of an address, in CIDR notation
}

// Storage is a mount point or symbolic link that a resource provides.
type Storage struct {
	Path    string
	Present bool // the resource is active on the node
}

// Response has a result for each subject.
type Response struct {
	Results map[string]Result
	Units   []ops.ResourceProblem // about the claims
	Memory  Memory

	// Listeners is apart from Units, because a patch takes an unknown kind of problem there
	// for one that prevents a start.
	Listeners []ops.ResourceProblem `json:",omitempty"`
	Gateway   []ops.ResourceProblem `json:",omitempty"` // likewise
}

// UnexpectedListener is the kind of Response.Listeners. Such a problem names no resources.
const UnexpectedListener ops.ResourceProblemKind = "unexpected-listener"

// GatewayUnmapped is the kind of Response.Gateway. Such a problem names no resources.
const GatewayUnmapped ops.ResourceProblemKind = "gateway-unmapped"

// ListHostProblems returns the problems that belong to no subject.
func (r Response) ListHostProblems() []ops.ResourceProblem {
	return slices.Concat(r.Units, r.Listeners, r.Gateway)
}

// Memory saves repeating costly work while its inputs are unchanged.
type Memory struct {
	Digests map[string]string  // of files, by inode and time of change
	Runs    map[string]Outcome // of programs, by a digest of their inputs
}

// Outcome is the result of a program that checks something. It passed if both texts are empty.
type Outcome struct {
	Expires time.Time
	Failure string `json:",omitempty"`
	Unknown string `json:",omitempty"`
}

// Result is what a node found out about one subject.
type Result struct {
	Role        Role      `json:",omitempty"`
	Incomplete  string    `json:",omitempty"` // why a check that applies has no result
	Partial     bool      `json:",omitempty"` // Traits lacks configuration files that could not be read
	Fingerprint string    `json:",omitempty"`
	Problems    []Problem `json:",omitempty"`
	Traits      []Trait   `json:",omitempty"`
}

// Problem is an ops.ResourceProblem of one resource.
type Problem struct {
	Kind         ops.ResourceProblemKind
	Name, Detail string
}

// Trait is a property of a host that should be the same wherever a resource runs. It never holds
// the contents of a file.
type Trait struct {
	Kind  TraitKind
	Name  string
	Value string `json:",omitempty"`
	// Neutral is the digest of a configuration without the names and addresses of nodes.
	Neutral string `json:",omitempty"`
	// Untuned is like Neutral without the settings that only tune performance, or Empty if there are no
	// others. It is absent if there are no such settings.
	Untuned string `json:",omitempty"`
	// Indirect marks what only the active node can discover, such as a file that a configuration
	// on shared storage names. The other nodes learn of it through Subject.Referenced.
	Indirect bool `json:",omitempty"`
}

// TraitKind says what a trait's name and value are.
type TraitKind string

// The kinds of traits.
const (
	Program   TraitKind = "program"   // path; digest
	Config    TraitKind = "config"    // path; digest of the settings
	File      TraitKind = "file"      // path of a file that a start needs; Missing or Readable
	Directory TraitKind = "directory" // path; Missing, Inaccessible, Readable or Writable
	Content   TraitKind = "content"   // path of a directory; Empty or ""
	User      TraitKind = "user"      // name; numeric ID
	Group     TraitKind = "group"     // name; numeric ID
	Port      TraitKind = "port"      // address and TCP port on which the resource listens
	Firewall  TraitKind = "firewall"  // TCP port; Inaccessible or ""

	Neighbor TraitKind = "neighbor" // the active node's own address in the service network; Inaccessible or ""
	MTU      TraitKind = "mtu"      // no name; that of the interface to the service network
	Routes   TraitKind = "routes"   // no name; destinations behind that network, and after "!" those that are discarded
)

// The values of traits that are not digests or numbers.
const (
	Missing      = "missing"
	Inaccessible = "inaccessible"
	Readable     = "readable"
	Writable     = "writable"
	Empty        = "empty"
)
