package playground

import (
	"context"
	"errors"
)

// errSetup marks a failure after which the playground stays up: its logs have the cause, and setup resumes.
var errSetup = errors.New("the setup of the cloud failed")

// keepAfter reports whether the playground stays up after an error of Bring, and tells the user if so.
func (r *Room) keepAfter(ctx context.Context, err error) bool {
	if !errors.Is(err, errSetup) || ctx.Err() != nil {
		return false
	}
	select {
	case <-r.over:
		return false
	default:
	}
	command := "mainstay playground --dir " + r.Dir()
	r.step("failed", "%v", err)
	r.step("kept", "to resume, run: %s exec node1 -- mainstay openstack setup %s", command, cloudDescription)
	r.step("kept", "to remove the playground, run: %s down", command)
	return true
}
