package unpack

import (
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/sched/value"
)

// ReadOptions reads crm_config.
func (p *Unpacker) ReadOptions() {
	o := &p.Options
	o.Raw = p.settings.Facts(nil).Options(p.Conf)
	o.Fencing = option.FencingEnabled.Get(o.Raw)
	o.StartupFencing = option.StartupFencing.Get(o.Raw)
	o.HaveWatchdog = option.HaveWatchdog.Get(o.Raw)
	o.WatchdogTimeout = option.FencingWatchdogTimeout.GetSigned(o.Raw)
	o.ConcurrentFencing = option.ConcurrentFencing.Get(o.Raw)
	o.FencingAction = option.FencingAction.Get(o.Raw)
	o.FenceRemotes = option.FenceRemoteWithoutQuorum.Get(o.Raw)
	o.Symmetric = option.SymmetricCluster.Get(o.Raw)
	o.Maintenance = option.MaintenanceMode.Get(o.Raw)
	o.StartFatal = option.StartFailureIsFatal.Get(o.Raw)
	o.StartupProbes = option.EnableStartupProbes.Get(o.Raw)
	o.StopAll = option.StopAllResources.Get(o.Raw)
	o.StopRemoved = option.StopRemovedResources.Get(o.Raw)
	o.StopRemovedOps = option.CancelRemovedActions.Get(o.Raw)
	o.ShutdownLock = option.ShutdownLock.Get(o.Raw)
	o.ShutdownLockLimit = option.ShutdownLockLimit.Get(o.Raw)
	o.PriorityFencingDelay = option.PriorityFencingDelay.Get(o.Raw)
	o.NodePendingTimeout = option.NodePendingTimeout.Get(o.Raw)
	o.FencingTimeout = option.FencingTimeout.Get(o.Raw)
	o.FencingTimeoutText = option.Raw(option.FencingTimeout, o.Raw)
	o.ClusterDelay = option.Raw(option.ClusterDelay, o.Raw)
	o.BatchLimit = option.Raw(option.BatchLimit, o.Raw)
	o.MigrationLimit = option.Raw(option.MigrationLimit, o.Raw)
	o.Placement = option.PlacementStrategy.Get(o.Raw)
	o.HealthStrategy = option.NodeHealthStrategy.Get(o.Raw)
	o.HealthBase = option.NodeHealthBase.Get(o.Raw)
	o.HealthGreen = option.NodeHealthGreen.Get(o.Raw)
	o.HealthYellow = option.NodeHealthYellow.Get(o.Raw)
	o.HealthRed = option.NodeHealthRed.Get(o.Raw)
	quorum, err := cib.ParseBool(p.Root.Get("have-quorum"))
	p.Quorate = err == nil && quorum
	o.NoQuorum = p.noQuorumPolicy(option.NoQuorumPolicy.Get(o.Raw))
}

// noQuorumPolicy reads the policy; fencing the partition needs fencing, and is for
// a partition that lost quorum, not for one that never had it: that one starts
// nothing.
func (p *Unpacker) noQuorumPolicy(policy string) string {
	switch {
	case policy != "fence":
	case !p.Options.Fencing:
		p.Warn("", "no-quorum-policy requires fencing, but fencing is disabled; using stop", "enable fencing or choose another no-quorum-policy")
		return "stop"
	case !p.Quorate && !value.True(p.Root.Get("no-quorum-panic")):
		return "stop"
	}
	return policy
}
