package handover

import (
	"context"
	"os"
)

const (
	// dlmDropIn has the name of the drop-in that the daemon writes below /run for a unit which is
	// a resource. That one needs the opposite order, and hides this one.
	dlmDropIn = localDir + "/dlm.service.d/50-mainstay.conf"
	dlmAgent  = "/usr/lib/ocf/resource.d/pacemaker/controld"
	// agentsFenceHelper comes first in the PATH of a dlm_controld that an agent of Mainstay has started.
	agentsFenceHelper = "/run/mainstay/tools/dlm_stonith"
)

// orderDLM makes dlm.service depend on the daemon that serves it, even if the unit is installed
// later. Debian enables it, so Requires would start a node that the operator has disabled.
func (h *Host) orderDLM(r *record, keepCorosync bool) error {
	if keepCorosync {
		return h.restoreFile(r, dlmDropIn)
	}
	return h.writeFile(r, dlmDropIn, header+"[Unit]\nRequisite=mainstay.service\nPartOf=mainstay.service\nAfter=mainstay.service\n", 0o644)
}

// divertDLMAgent keeps Pacemaker's agent. A trigger would link Mainstay's after the removal of the
// package, but a monitor that fails in between gets the node fenced.
func (h *Host) divertDLMAgent(ctx context.Context, r *record) error {
	if info, err := os.Lstat(h.Root + dlmAgent); err != nil || !info.Mode().IsRegular() || !h.exists("/usr/sbin/dlm_controld") {
		return nil
	}
	return h.divertConffiles(ctx, r, []string{dlmAgent})
}
