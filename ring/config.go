package ring

import (
	"fmt"
	"slices"
	"time"

	"mainstay/member"
)

// Config says who may be a member and how patient the protocol is. Zero
// durations and sizes mean the default. The names in parentheses are the keys
// of corosync.conf(5).
type Config struct {
	Self  member.NodeID
	Nodes []member.NodeID // all configured nodes; Self is added if missing

	// Incarnation tells this start of the node from all earlier ones; it should
	// grow from start to start (wall clock in nanoseconds will do).
	Incarnation uint64
	// Seq is what the last KeepSeq of the previous start said; 0 if lost.
	Seq uint64

	Token      time.Duration // (token) silence for so long is evidence; without the token for half as long again, it is lost; default 1 s
	Retransmit time.Duration // (token_retransmit) longest wait before the token is sent again; default Token/5
	Hold       time.Duration // (hold) how long an idle token rests; default Token/3
	Linger     time.Duration // how long a lone sender keeps the token before others acknowledge; default 1 ms
	Join       time.Duration // (join) between two join messages; default 50 ms, up to 200 ms beyond 16 nodes
	Consensus  time.Duration // (consensus) wait for agreement without evidence; default 1.2 Token
	Merge      time.Duration // (merge) between two announcements to absent nodes; default 200 ms

	// Tolerance is added to every timeout that can cost a node its membership, so that a shorter
	// stall of a node or of the network excludes nobody. Evidence (Silence) still acts at once.
	Tolerance time.Duration

	MTU         int // largest packet in bytes, all of it; default 1400
	Window      int // (window_size) data packets in one rotation of the token; default 64
	MaxMessages int // (max_messages) data packets in one visit of the token; default Window
}

// Default values of Config.
const (
	DefaultToken  = time.Second
	DefaultLinger = time.Millisecond
	DefaultJoin   = 50 * time.Millisecond
	DefaultMerge  = 200 * time.Millisecond
	DefaultMTU    = 1400
	DefaultWindow = 64

	minToken = 20 * time.Millisecond
	minMTU   = 1000
	maxMTU   = 65000
)

// Validate reports what is wrong with a configuration, or nil. Defaults are
// those of the zero values.
func (c Config) Validate() error {
	c = c.withDefaults()
	switch {
	case c.Self == 0:
		return fmt.Errorf("ring: this node's ID must not be 0")
	case slices.Contains(c.Nodes, 0):
		return fmt.Errorf("ring: the node list contains node ID 0")
	case len(c.Nodes) > MaxMembers:
		return fmt.Errorf("ring: %d nodes, but the limit is %d", len(c.Nodes), MaxMembers)
	case c.Token < minToken:
		return fmt.Errorf("ring: token %v must be at least %v", c.Token, minToken)
	case c.MTU < minMTU || c.MTU > maxMTU:
		return fmt.Errorf("ring: mtu %d must be between %d and %d", c.MTU, minMTU, maxMTU)
	case c.Hold >= c.Token:
		return fmt.Errorf("ring: hold %v must be less than token %v", c.Hold, c.Token)
	case c.Retransmit >= c.Token:
		return fmt.Errorf("ring: token_retransmit %v must be less than token %v", c.Retransmit, c.Token)
	case c.Window < 1 || c.MaxMessages < 1:
		return fmt.Errorf("ring: window_size %d and max_messages %d must be at least 1", c.Window, c.MaxMessages)
	}
	return nil
}

// withDefaults fills in what is zero and sorts the nodes.
func (c Config) withDefaults() Config {
	c.Nodes = slices.Clone(c.Nodes)
	if !slices.Contains(c.Nodes, c.Self) {
		c.Nodes = append(c.Nodes, c.Self)
	}
	slices.Sort(c.Nodes)
	c.Nodes = slices.Compact(c.Nodes)
	orElse(&c.Token, DefaultToken)
	orElse(&c.Retransmit, c.Token/5)
	orElse(&c.Hold, c.Token/3)
	orElse(&c.Linger, DefaultLinger)
	// Every join goes to all and names all, so large rings send them less often.
	crowd := time.Duration(max(len(c.Nodes), 16))
	orElse(&c.Join, min(DefaultJoin*crowd*crowd/(16*16), c.Token/4))
	orElse(&c.Consensus, c.Token*6/5)
	orElse(&c.Merge, DefaultMerge)
	orElse(&c.MTU, DefaultMTU)
	orElse(&c.Window, DefaultWindow)
	orElse(&c.MaxMessages, c.Window)
	return c
}

// orElse sets v to def if it is zero or less.
func orElse[T ~int | ~int64](v *T, def T) {
	if *v <= 0 {
		*v = def
	}
}
