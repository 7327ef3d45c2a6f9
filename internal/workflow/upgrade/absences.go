package upgrade

import (
	"context"
	"fmt"

	"mainstay/internal/api/client"
	"mainstay/internal/node/daemon"
	"mainstay/internal/pure/evidence"
	"mainstay/member"
)

// absenceHandover passes on what an older daemon knows about absent nodes. Its successor would
// otherwise fence them, if no other member is there to tell it.
type absenceHandover struct {
	absences evidence.Absences
	ring     member.RingID // in which they were read
}

// read and confirm return what to wait for, or "".
func (h *absenceHandover) read(ctx context.Context, api *client.Client, runDir string, view member.View) string {
	*h = absenceHandover{ring: view.Ring}
	if daemon.StoresAbsences(runDir) {
		return ""
	}
	root, err := api.CIB(ctx)
	if err != nil {
		return unanswered(err)
	}
	h.absences.States = evidence.ListAbsent(root, view.Members)
	h.absences.RemoteAttributes = evidence.ListRemoteAttributes(root)
	return ""
}

// confirm checks that no node has returned since read.
func (h *absenceHandover) confirm(ctx context.Context, api *client.Client) string {
	if h.absences.Equal(evidence.Absences{}) {
		return ""
	}
	switch state, err := api.Node(ctx); {
	case err != nil:
		return unanswered(err)
	case state.View.Ring != h.ring:
		return "the membership to stop changing"
	}
	return ""
}

func (h *absenceHandover) write(runDir string) (undo func(), err error) {
	if h.absences.Equal(evidence.Absences{}) {
		return func() {}, nil
	}
	if undo, err = daemon.HandOverAbsences(runDir, h.absences); err != nil {
		return nil, fmt.Errorf("cannot save the state of the offline nodes: %w", err)
	}
	return undo, nil
}
