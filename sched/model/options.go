package model

import (
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
)

// ClusterOptions are the cluster options that matter to a decision
// ("Pacemaker Explained", Cluster Options).
type ClusterOptions struct {
	Raw map[string]string

	Fencing, StartupFencing, HaveWatchdog            bool
	FencingAction                                    string
	FenceRemotes                                     bool // also without quorum
	WatchdogTimeout                                  time.Duration
	NoQuorum                                         string // stop, freeze, ignore, demote, fence
	Symmetric, Maintenance                           bool
	StartFatal, StartupProbes                        bool
	StopAll, StopRemoved, StopRemovedOps             bool
	ShutdownLock                                     bool
	ShutdownLockLimit                                time.Duration
	PriorityFencingDelay, NodePendingTimeout         time.Duration
	FencingTimeout                                   time.Duration
	Placement                                        string
	HealthStrategy                                   string
	HealthBase, HealthGreen, HealthYellow, HealthRed int
	ConcurrentFencing                                bool
	ClusterDelay, FencingTimeoutText                 string
	BatchLimit, MigrationLimit                       string
}

// Text looks an option up, also by its older name.
func (o *ClusterOptions) Text(name, fallback string) string {
	if v, ok := option.Lookup(option.Text(name), o.Raw); ok {
		return v
	}
	return fallback
}

// Flag reads a boolean option.
func (o *ClusterOptions) Flag(name string, fallback bool) bool {
	return option.Bool(name).GetOr(o.Raw, fallback)
}

// Span reads an option that is a time span.
func (o *ClusterOptions) Span(name, fallback string) time.Duration {
	d, err := cib.ParseDuration(o.Text(name, fallback))
	if err != nil {
		d, _ = cib.ParseDuration(fallback)
	}
	return d
}

// Score reads an option that is a score.
func (o *ClusterOptions) Score(name string, fallback int) int {
	return option.Score(name).GetOr(o.Raw, fallback)
}
