package inspect

import (
	"context"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"mainstay/doctor/inspection"
	"mainstay/ops"
)

// checkGateway examines a host that is an OVN gateway chassis. A switch that does not answer has no result.
func checkGateway() []ops.ResourceProblem {
	if _, err := os.Stat("/run/openvswitch/db.sock"); err != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	out, err := exec.CommandContext(ctx, "/usr/bin/ovs-vsctl", "--if-exists", "get", "Open_vSwitch", ".",
		"external_ids:ovn-cms-options", "external_ids:ovn-bridge-mappings", "--", "list-br").Output()
	if err != nil {
		return nil
	}
	return judgeGateway(string(out))
}

// judgeGateway takes a line of chassis options, a line of mappings, and a line for each bridge.
func judgeGateway(text string) []ops.ResourceProblem {
	lines := strings.Split(strings.NewReplacer(`"`, "", " ", "").Replace(text), "\n")
	if len(lines) < 2 || !slices.Contains(strings.Split(lines[0], ","), "enable-chassis-as-gw") {
		return nil
	}
	detail := "the OVN gateway has no mapping to a provider network"
	if lines[1] != "" {
		broken := slices.DeleteFunc(strings.Split(lines[1], ","), func(mapping string) bool {
			_, bridge, _ := strings.Cut(mapping, ":")
			return slices.Contains(lines[2:], bridge)
		})
		if len(broken) == 0 {
			return nil
		}
		detail = "the OVN gateway has no bridge for its mapping " + strings.Join(broken, ", ")
	}
	return []ops.ResourceProblem{{Kind: inspection.GatewayUnmapped, Name: "ovn-bridge-mappings", Detail: detail,
		Fix: `Describe the network in a section "provider", and ` + applyCloud}}
}
