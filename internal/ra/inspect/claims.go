package inspect

import (
	"context"
	"slices"
	"time"

	"mainstay/agent"
	"mainstay/doctor/unitcheck"
	"mainstay/internal/adapter/runner"
	"mainstay/internal/host/linux"
	"mainstay/internal/ra/shipped"
	"mainstay/ops"
)

// systemdLimit allows for a busy machine, on which systemd answers nothing while it reloads.
const systemdLimit = 25 * time.Second

// checkClaims finds the units that systemd can start, or has started, against the cluster's will.
func checkClaims(claims []unitcheck.Claim) []ops.ResourceProblem {
	ctx, cancel := context.WithTimeout(context.Background(), systemdLimit)
	defer cancel()
	systemd, ok := linux.NewUnitReader(ctx)
	if !ok {
		return nil
	}
	defer systemd.Close()
	claims = slices.Clone(claims)
	for i, c := range claims {
		claims[i].Units = listUnits(c)
	}
	return unitcheck.Check(claims, systemd.Read)
}

// listUnits returns the units that a resource starts and stops on this node.
func listUnits(c unitcheck.Claim) []string {
	if c.Agent.Class == "service" { // an init script hands its work to the unit of the same name
		c.Agent.Class = "systemd"
	}
	for _, a := range shipped.All() {
		if c.Agent == (agent.Name{Class: "ocf", Provider: a.Provider, Type: a.Type}) {
			return a.ListUnits(c.Params)
		}
	}
	if c.Agent.Class != "systemd" {
		return nil
	}
	if cmd, err := runner.New(runner.Config{}).Command(agent.Call{Name: c.Agent, Rsc: c.Resource, Op: "start"}); err == nil && cmd.Unit != "" {
		return []string{cmd.Unit}
	}
	return nil
}
