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
	// Only controllers have this socket. Without an answer, the gateways are not compared.
	chassis, _ := exec.CommandContext(ctx, "/usr/bin/ovn-sbctl", "--db=unix:/run/ovn/ovnsb_db.sock", "--timeout=3",
		"--no-leader-only", "--bare", "--columns=other_config", "list", "Chassis").Output()
	return judgeGateway(string(out), listGatewayNetworks(string(chassis)))
}

const gatewayOption = "enable-chassis-as-gw"

// listGatewayNetworks takes a line of KEY=VALUE words for each chassis, and returns the networks that
// any gateway maps.
func listGatewayNetworks(text string) (networks []string) {
	for line := range strings.Lines(text) {
		for _, word := range strings.Fields(line) {
			mappings, found := strings.CutPrefix(word, "ovn-bridge-mappings=")
			if !found || !strings.Contains(line, gatewayOption) {
				continue
			}
			for mapping := range strings.SplitSeq(mappings, ",") {
				if name, _, valid := strings.Cut(mapping, ":"); valid {
					networks = append(networks, name)
				}
			}
		}
	}
	slices.Sort(networks)
	return slices.Compact(networks)
}

// judgeGateway takes a line of chassis options, a line of mappings, and a line for each bridge.
func judgeGateway(text string, networks []string) []ops.ResourceProblem {
	lines := strings.Split(strings.NewReplacer(`"`, "", " ", "").Replace(text), "\n")
	if len(lines) < 2 || !slices.Contains(strings.Split(lines[0], ","), gatewayOption) {
		return nil
	}
	detail := "the OVN gateway has no mapping to a provider network"
	missing := slices.DeleteFunc(slices.Clone(networks), func(name string) bool {
		return strings.Contains(","+lines[1], ","+name+":")
	})
	if len(missing) > 0 {
		detail = "the OVN gateway has no mapping to " + strings.Join(missing, ", ") + ", unlike another gateway"
	} else if lines[1] != "" {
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
