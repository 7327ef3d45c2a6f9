package model

// NodeSet is a set of nodes, a bit for each. The first 64 need no memory of their own.
type NodeSet struct {
	first uint64
	more  []uint64
}

// Add puts a node into the set.
func (s *NodeSet) Add(n *Node) {
	word := &s.first
	if i := n.Idx/64 - 1; i >= 0 {
		s.more = append(s.more, make([]uint64, max(0, i+1-len(s.more)))...)
		word = &s.more[i]
	}
	*word |= 1 << (n.Idx % 64)
}

// Has tells whether a node, which may be nil, is in the set.
func (s *NodeSet) Has(n *Node) bool {
	if n == nil || n.Idx/64 > len(s.more) {
		return false
	}
	word := s.first
	if n.Idx >= 64 {
		word = s.more[n.Idx/64-1]
	}
	return word&(1<<(n.Idx%64)) != 0
}

// Empty tells whether no node is in the set.
func (s *NodeSet) Empty() bool { return s.first == 0 && len(s.more) == 0 }
