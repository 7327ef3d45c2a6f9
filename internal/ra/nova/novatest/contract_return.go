package novatest

import "net/http"

// interruptRebuild leaves the instance on its source with an open record, which the failure of a
// later attempt does not close.
func (c *contract) interruptRebuild() {
	c.backend.SetFault(c.T, StalledRebuilds, true)
	c.fence(c.source)
	c.evacuate(1, 0, 0, c.source)
	c.awaitInstance(c.id, "active rebuild_spawning", c.source, "pre-migrating")
	c.fence(c.destination)
	c.act(c.id, evacuateAction, http.StatusOK, "")
	c.awaitInstance(c.id, "error", c.source, "pre-migrating", "error")
}

// checkReturn starts the source's nova-compute, whose effect FindEndangered must have predicted.
func (c *contract) checkReturn(destroys bool) {
	c.Helper()
	names, err := c.client.FindEndangered(c.Context(), c.describe(c.source).Host)
	if err != nil || (len(names) > 0) != destroys {
		c.Fatalf("endangered: %q, %v; want any=%t", names, err, destroys)
	}
	c.backend.SetFault(c.T, KeptGuests, true)
	c.startCompute(c.source)
	if c.backend.HasGuest(c.T, c.source, c.id) == destroys {
		c.Fatalf("destroyed=%t, want %t", !destroys, destroys)
	}
}

func (c *contract) checkReturnAfterInterruption() {
	c.interruptRebuild()
	c.checkReturn(true)
	c.awaitInstance(c.id, "error", c.source, "completed", "error")
}

func (c *contract) checkReturnAfterDrop() {
	c.backend.SetFault(c.T, DroppedRequests, true)
	c.fence(c.source)
	c.evacuate(1, 0, 0, c.source)
	c.checkReturn(true)
}

func (c *contract) checkReturnAfterFailure() {
	var shown struct {
		Server struct{ Flavor map[string]any }
	}
	if c.get("2.61", "servers/"+c.id, &shown); shown.Server.Flavor["ephemeral"] != 0.0 {
		c.Errorf("flavor %v, want an ephemeral size of 0", shown.Server.Flavor)
	}
	c.fence(c.source)
	c.failRebuild(FailedStarts, "error", "failed")
	c.checkReturn(false)
}

func (c *contract) checkReturnAfterRemedy() {
	c.interruptRebuild()
	c.backend.CloseEvacuations(c.T, c.id)
	c.checkReturn(false)
	c.checkForceUp(0, true)
}
