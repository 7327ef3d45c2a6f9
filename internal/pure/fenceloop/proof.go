package fenceloop

import (
	"fmt"
	"strings"

	"mainstay/agent"
)

// ProvesStopped reports whether a failed monitor shows that no instance runs. An answer belongs here
// only if the agent's source gives it after the checks that otherwise end in "not running".
func ProvesStopped(agentType string, code agent.Code, reason string) bool {
	// PAF's _confirm_stopped says this when nothing listens and pg_ctl finds no server process.
	return agentType == "pgsqlms" && (code == agent.FailedPromoted || code == agent.GenericError) &&
		strings.HasSuffix(reason, "the instance has probably crashed")
}

// IsConfirmable reports whether the loop is due to a probe whose error says nothing about the resource.
func (r Record) IsConfirmable() bool { return r.State != "" && !r.NeedsProbe() && r.Code != agent.OK }

// Confirm returns the record after an operator has vouched that the resource is stopped, and that
// nothing outside the cluster starts it.
func (r Record) Confirm() Record {
	r.State = Assumed
	return r
}

func (r Record) confirmCommand() string {
	return fmt.Sprintf("mainstay resource confirm-stopped %s --node %s", r.Primitive(), r.Node)
}
