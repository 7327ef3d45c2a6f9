package apiserver

import (
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/ops"
)

// WithoutQuorum is the response header of a forced change that was made without quorum.
const WithoutQuorum = "Mainstay-Without-Quorum"

// overridesQuorum reports whether a request forces a change in a partition without quorum. Many
// commands have a --force for another purpose, so the user may not have intended that.
func (s *Server) overridesQuorum(request ops.Request) bool {
	switch q := request.(type) {
	case ops.RemoveNode:
		return q.Force && s.lacksQuorum()
	case ops.Reload:
		return q.Force && s.lacksQuorum()
	case ops.Edit:
		if !q.Force || q.DryRun || !s.lacksQuorum() {
			return false
		}
		root := s.cluster.CIB()
		after, configured, err := cib.Commit(root, q.Edits, cib.Stamp{KeepStatus: true})
		return err == nil && (configured || after.Path("status", "tickets") != root.Path("status", "tickets"))
	}
	return false
}

func (s *Server) lacksQuorum() bool {
	state := s.cluster.State()
	return state != nil && state.CIB != nil && (!state.Quorum.Quorate || state.Quorum.Pending) &&
		option.NoQuorumPolicy.Get(cib.OptionsAsWritten(state.CIB)) != "ignore"
}
