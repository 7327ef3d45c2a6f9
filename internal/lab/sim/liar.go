package sim

import (
	"strings"

	"mainstay/cib"
)

// Real devices say "off" for machines that are not dead.
const (
	// hypervisorAgent reports a paused machine as off, as agents do for a suspended guest.
	hypervisorAgent = "fence_hypervisor"
	// foreignDevice, a device ID, controls none of its hosts. Like a hypervisor that does not have
	// the guest, it reports them as off and fails to switch them.
	foreignDevice = "foreign"
)

// misreports returns the exit code of a device that does not tell the truth about a machine.
func (b press) misreports(t *Machine) (code int, lies bool) {
	switch {
	case b.action == "status" && (b.device == foreignDevice || b.hypervisor && t != nil && t.frozen):
		return 2, true
	case b.device == foreignDevice && b.switches():
		return 1, true
	}
	return 0, false
}

// withHypervisors replaces the power devices by ones that report paused machines as off.
func withHypervisors(root *cib.Elem) *cib.Elem {
	return parse(strings.ReplaceAll(string(root.AppendXML(nil, false)), `type="fence_sim"`, `type="`+hypervisorAgent+`"`))
}

// withForeignDevice adds a device that is tried first, and controls none of the nodes.
func withForeignDevice(root *cib.Elem, nodes ...string) *cib.Elem {
	foreign := device(foreignDevice, strings.Join(nodes, " "), "priority", "10")
	return parse(strings.Replace(string(root.AppendXML(nil, false)), "<resources>", "<resources>"+foreign, 1))
}
