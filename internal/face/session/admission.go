package session

import (
	"context"
	"slices"

	"mainstay/cib"
	"mainstay/internal/pure/disruption"
	"mainstay/sched"
)

// WarnOfSteps reports what would keep a procedure from taking the steps of a command. It leaves out
// the state of the cluster, which is often the very reason for the command.
func (s *Session) WarnOfSteps(ctx context.Context, root *cib.Elem, steps ...disruption.Step) error {
	if s.Caution == nil {
		return nil
	}
	facts := disruption.Facts{CIB: root, Now: s.Now(), Replicas: s.Client().ListReplicas(ctx),
		Cluster: sched.Unpack(sched.Input{CIB: root, Now: s.Now()})}
	causes := []disruption.Cause{disruption.Excluded, disruption.StaleReplica, disruption.Majority}
	var warnings []string
	for _, step := range steps {
		for _, o := range disruption.Admit(step, facts) {
			text := o.Problem + "\n  remedy: " + o.Remedy
			if slices.Contains(causes, o.Cause) && !slices.Contains(warnings, text) {
				warnings = append(warnings, text)
			}
		}
	}
	return s.Warn(ctx, warnings...)
}

// Warn passes warnings about a change to Caution. Its error cancels the change.
func (s *Session) Warn(ctx context.Context, warnings ...string) error {
	if s.Caution == nil || len(warnings) == 0 {
		return nil
	}
	return s.Caution(ctx, warnings)
}
