package show

import (
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/sched/model"
	"mainstay/sched/value"
	"mainstay/status"
)

// featureSetOf is the feature set that a node tells by an attribute. Members of a
// Mainstay cluster tell none: they all speak that of the document.
func (p *Display) featureSetOf(n *model.Node) string {
	if n.FeatureSet == "" && n.Kind == status.Member && p.isMainstay() {
		return p.Root.Get("crm_feature_set")
	}
	return n.FeatureSet
}

func (p *Display) isMainstay() bool {
	return status.IsMainstay(option.ClusterInfrastructure.Get(p.Options.Raw), option.DCVersion.Get(p.Options.Raw))
}

func (p *Display) nodeStatus(n *model.Node) status.Node {
	s := status.Node{Name: n.Name, ID: n.ID, Kind: n.Kind, Online: n.Online, Pending: n.Pending, Unclean: n.Unclean, Standby: n.Standby,
		StandbyOnFail: n.StandbyOnFail, Maintenance: n.Maintenance, Shutdown: n.Shutdown, ExpectedUp: n.ExpectedUp, IsDC: n == p.DC,
		FeatureSet: p.featureSetOf(n), Running: len(n.Running), Health: p.healthText(n)}
	if isReconnecting(n) {
		s.Online = false
		s.Unclean = s.Unclean || len(n.Running) > 0 && p.Options.Fencing && !n.Maintenance && !n.IsGuest()
	}
	if n.IsGuest() && n.RemoteRsc != nil && n.RemoteRsc.Container != nil {
		s.Container = n.RemoteRsc.Container.ID
	}
	for _, k := range value.Names(n.Attrs, "") {
		if !strings.HasPrefix(k, "#") {
			s.Attributes = append(s.Attributes, status.Attribute{Name: k, Value: n.Attrs[k]})
		}
	}
	return s
}

// isReconnecting reports whether a member is trying to reach a node that was lost, was fenced or has
// left. Plans assume that it will succeed, but the node may have no power.
func isReconnecting(n *model.Node) bool {
	if n.RemoteRsc == nil || !n.RemoteRsc.StartPending {
		return false
	}
	_, left := cib.Transient(n.State, "", cib.LeftAt)
	return left || n.RemoteFenced || n.State.Get(cib.ConnectionLost) != ""
}

// healthText is the worst colour among a node's health attributes.
func (p *Display) healthText(n *model.Node) string {
	if p.Options.HealthStrategy == "none" {
		return ""
	}
	worst := ""
	for _, k := range value.Names(n.Attrs, "#health") {
		v := strings.ToLower(n.Attrs[k])
		if score, err := cib.ParseScore(v); err == nil && v != "red" && v != "yellow" && v != "green" {
			v = p.healthColor(score)
		}
		if v == "red" || v == "yellow" && worst != "red" || v == "green" && worst == "" {
			worst = v
		}
	}
	return worst
}

// healthColor classifies the numeric value of a health attribute.
func (p *Display) healthColor(score int) string {
	switch o := p.Options; {
	case score <= o.HealthRed:
		return "red"
	case score <= o.HealthYellow && o.HealthYellow != o.HealthGreen:
		return "yellow"
	}
	return "green"
}
