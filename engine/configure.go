package engine

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"mainstay/conf"
	"mainstay/member"
	"mainstay/quorum"
	"mainstay/ring"
)

// Files of the state directory that an engine writes.
const (
	CIBFile        = "cib.xml"
	RingFile       = "ring.seq"
	QuorumFile     = "quorum.json"
	TransitionFile = "transition.number"
)

// ringConfig is the ring's part of the configuration file.
func ringConfig(cfg Config) ring.Config {
	t := cfg.Conf.Totem
	c := ring.Config{
		Self: cfg.Self, Incarnation: cfg.Incarnation, Seq: cfg.RingSeq,
		Token: t.Token, Retransmit: t.TokenRetransmit, Hold: t.Hold, Join: t.Join,
		Consensus: t.Consensus, Merge: t.Merge, Window: t.WindowSize, MaxMessages: t.MaxMessages,
		MTU: cfg.MTU, Tolerance: cfg.Conf.StallTolerance(),
	}
	for _, n := range cfg.Conf.Nodes {
		c.Nodes = append(c.Nodes, n.ID)
	}
	return c
}

// quorumConfig is the quorum section.
func quorumConfig(cfg Config) quorum.Config {
	q := cfg.Conf.Quorum
	c := quorum.Config{
		Self: cfg.Self, ExpectedVotes: q.ExpectedVotes, TwoNode: q.TwoNode, WaitForAll: q.WaitForAll,
		AutoTieBreaker: q.AutoTieBreaker, LastManStanding: q.LastManStanding, Window: q.Window,
		AllowDownscale: q.AllowDownscale, ExpectedTracking: q.ExpectedTracking, Saved: cfg.Quorum,
	}
	for _, n := range cfg.Conf.Nodes {
		c.Nodes = append(c.Nodes, quorum.Node{ID: n.ID, Votes: n.Votes})
	}
	switch q.TieBreakerNode {
	case "", "lowest":
		c.TieBreaker = quorum.Lowest
	case "highest":
		c.TieBreaker = quorum.Highest
	default:
		c.TieBreaker = quorum.Listed
		c.TieBreakerNodes = nodeIDs(q.TieBreakerNode)
	}
	if d := q.Device; d != nil {
		c.Device, c.DeviceVotes, c.DeviceWait, c.DeviceGrace = true, d.Votes, cfg.Conf.DeviceWait(), cfg.Conf.DeviceGrace()
	}
	return c
}

func nodeIDs(list string) []member.NodeID {
	var out []member.NodeID
	for _, w := range strings.Fields(strings.ReplaceAll(list, ",", " ")) {
		if id, err := member.ParseNodeID(w); err == nil {
			out = append(out, id)
		}
	}
	return out
}

// savedQuorum is QuorumFile's content: what quorum keeps, and in which boot.
type savedQuorum struct {
	quorum.Saved
	Boot string `json:",omitempty"`
}

func encodeSaved(s quorum.Saved, boot string) []byte {
	b, err := json.Marshal(savedQuorum{s, boot})
	if err != nil {
		panic("engine: cannot encode the quorum state: " + err.Error())
	}
	return append(b, '\n')
}

// DecodeQuorum reads QuorumFile. That all nodes were seen holds within one boot of the
// machine only, also if no daemon of this boot has written the file yet. (Corosync's
// votequorum(5) waits for all whenever it starts.)
func DecodeQuorum(file []byte, boot string) (quorum.Saved, error) {
	var s savedQuorum
	if err := json.Unmarshal(file, &s); err != nil {
		return quorum.Saved{}, fmt.Errorf("%s: %w", QuorumFile, err)
	}
	if boot == "" || s.Boot != boot {
		s.SeenAll = false
	}
	return s.Saved, nil
}

// DecodeNumber reads RingFile or TransitionFile. A number without the end of its line
// is one that was cut short.
func DecodeNumber(file []byte) (uint64, error) {
	line, whole := strings.CutSuffix(string(file), "\n")
	if !whole {
		return 0, fmt.Errorf("invalid number %q: missing newline", line)
	}
	return strconv.ParseUint(strings.TrimSpace(line), 10, 64)
}

// names of the configured nodes, by id. That of a node that the file does not name, and
// that has not said its name yet, is "": others may know it.
func names(c *conf.Config) map[member.NodeID]string {
	m := map[member.NodeID]string{}
	for _, n := range c.Nodes {
		m[n.ID] = n.Name
		if n.Unnamed && n.Name == n.FirstAddr() {
			m[n.ID] = ""
		}
	}
	return m
}

// ParseConfig reads a configuration file and has all parts of a node judge it: one that
// fails here is refused when a daemon starts, so it must not be spread either.
func ParseConfig(text []byte, file string) (*conf.Config, []conf.Problem) {
	c, problems := conf.Parse(text, file)
	if conf.Failed(problems) || OnCorosync(c) {
		return c, problems
	}
	cfg := Config{Conf: c, Self: c.Nodes[0].ID, MTU: c.Totem.Payload()}
	if err := ringConfig(cfg).Validate(); err != nil {
		problems = append(problems, conf.Problem{File: file, Severity: conf.Error, Key: "totem", Msg: err.Error()})
	}
	for _, w := range quorumConfig(cfg).Warnings() {
		problems = append(problems, conf.Problem{File: file, Severity: conf.Warning, Msg: w})
	}
	return c, problems
}

// configure takes over another configuration.
func (e *Engine) configure(c *conf.Config) {
	e.cfg.Conf = c
	e.links.keep(newLinks(c, e.cfg.Self))
	e.replica.Rename(names(c))
	e.control.Expect(len(c.Nodes))
	e.published.outdated = true
	e.configureRing()
	e.quorumIn(quorum.Configure{Config: quorumConfig(e.cfg)})
	if e.selfFence.InUse() && e.replica.Synced() { // the wait depends on the token timeout
		e.configureFencing(e.replica.Root())
	}
}
