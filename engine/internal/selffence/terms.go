package selffence

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"time"

	"mainstay/cib"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/fence"
	"mainstay/replica"
)

// terms are what the configuration says about watchdog fencing.
type terms struct {
	clusterWait time.Duration // W in effect; 0: no watchdog fencing
	fenceWait   time.Duration // W, or 0 if the others do not rely on a reset of this node
	raisedBy    time.Duration // by which W exceeds the configured value
	raceTime    time.Duration // see readRaceTime
	automatic   bool          // the configured value is negative
}

// minBaseTimeout is the resolution of watchdog devices.
const minBaseTimeout = time.Second

// readTerms derives the terms from the fencing setup. Pacemaker's W need not cover the time to notice
// the loss of quorum, so vendors combine it with long token timeouts; such a W is raised. Older
// releases refuse to run with it, and therefore cannot disagree with the raised value.
func readTerms(f cluster.Facts, s fence.Setup) terms {
	if !s.Enabled || s.Watchdog == 0 {
		return terms{}
	}
	t := terms{automatic: s.WatchdogAuto}
	if s.Watchdog < f.FormationTime()+2*minBaseTimeout && s.Watchdog >= 2*minBaseTimeout {
		t.raisedBy = f.FormationTime()
	}
	t.clusterWait = s.Watchdog + t.raisedBy
	if self, _ := f.Conf.Node(f.Self); s.NeedsWatchdog(self.Name) {
		t.fenceWait, t.raceTime = t.clusterWait, readRaceTime(f, s)
	}
	return t
}

// baseTimeout is d for a given W.
func baseTimeout(f cluster.Facts, wait time.Duration) time.Duration {
	return ((wait - f.FormationTime()) / 2).Truncate(time.Second)
}

// deviceTimeout is d, or watchdog_timeout if that is set, or the reason why neither is safe.
func deviceTimeout(f cluster.Facts, wait time.Duration) (time.Duration, error) {
	base, set := baseTimeout(f, wait), f.Conf.Watchdog.Timeout
	switch {
	case base < minBaseTimeout:
		return 0, fmt.Errorf("stonith-watchdog-timeout of %v is too short: with a token timeout of %v, a node needs at least %v to be reliably reset",
			wait, f.Conf.Totem.Token, f.FormationTime()+2*minBaseTimeout)
	case set > base:
		return 0, fmt.Errorf("watchdog_timeout of %v is too long for a stonith-watchdog-timeout of %v: reduce it to %v or less, or set stonith-watchdog-timeout to %v",
			set, wait, base, 2*set+f.FormationTime())
	}
	return cmp.Or(set, base), nil
}

var errNoWatchdog = errors.New("stonith-watchdog-timeout is set, but this node has no watchdog device, " +
	"so other nodes would wrongly assume that it was reset when they lose contact; " +
	"load the watchdog driver (modprobe softdog if there is no hardware watchdog), " +
	"or set watchdog_device in the resources section, and restart the daemon")

var errDisks = errors.New("stonith-watchdog-timeout cannot be used with disk-based SBD (SBD_DEVICE), where disk access controls the watchdog; unset stonith-watchdog-timeout or set it to 0, and configure a stonith:fence_sbd or stonith:external/sbd fence device")

var errAwaited = errors.New("cannot change watchdog fencing now, because a lost node may be waiting for " +
	"this node's watchdog; restore the connection, or power that node off and run \"mainstay fence confirm\"")

// Check returns the reason why this host cannot keep the promise on which the others rely, or nil.
func (m *Machine) Check(f cluster.Facts) error { return m.checkWait(f, m.terms.fenceWait) }

// CheckChange returns the reason why this node could not follow a change of the setup, or nil.
func (m *Machine) CheckChange(f cluster.Facts, next fence.Setup) error {
	t := readTerms(f, next)
	if t.clusterWait != m.terms.clusterWait && t.raisedBy > 0 && !f.Caps.WatchdogReceipts {
		_, err := deviceTimeout(f, next.Watchdog)
		return fmt.Errorf("%w; raise it, or upgrade all nodes first", err)
	}
	if t.fenceWait == m.change.wait {
		return nil
	}
	if next.Enabled && m.terms.fenceWait > 0 && m.mayRunResources && (m.hasRival(f) || !f.Votes.Quorate) {
		return errAwaited
	}
	return m.checkWait(f, t.fenceWait)
}

func (m *Machine) checkWait(f cluster.Facts, wait time.Duration) error {
	switch {
	case wait == 0:
		return nil
	case m.cfg.UsesDisks:
		return errDisks
	case !m.cfg.HasWatchdog:
		return errNoWatchdog
	}
	_, err := deviceTimeout(f, wait)
	return err
}

// UpdateProperty has the DC keep the cluster property have-watchdog current.
func (m *Machine) UpdateProperty(f cluster.Facts) effect.List {
	const name = "have-watchdog"
	if !f.IsDC() || !f.Synced || m.InUse() == (cib.StoredProperty(f.CIB, name, "") == "true") {
		return nil
	}
	set, id := cib.BootstrapSet, cib.BootstrapSet+"-"+name
	for s := range f.CIB.Path("configuration", "crm_config").Named("cluster_property_set") {
		for nv := range s.Named("nvpair") {
			if nv.Get("name") == name {
				set, id = s.ID(), nv.ID()
			}
		}
	}
	pair := cib.New("nvpair", cib.Attr{Name: "id", Value: id}, cib.Attr{Name: "name", Value: name}, cib.Attr{Name: "value", Value: strconv.FormatBool(m.InUse())})
	elem := cib.New("crm_config").Append(cib.New("cluster_property_set", cib.Attr{Name: "id", Value: set}).Append(pair))
	edits := replica.WireEdits([]cib.Edit{{Op: cib.OpModify, Scope: "crm_config", Elem: elem}})
	return effect.List{effect.Submit{Update: replica.Update{Edits: edits, Client: "coordinator"}}}
}
