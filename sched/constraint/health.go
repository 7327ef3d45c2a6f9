package constraint

import (
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/sched/report"
	"mainstay/sched/value"
)

// ApplyHealth lets node health attributes count.
func (p *Binder) ApplyHealth() {
	s := p.Options.HealthStrategy
	if s == "none" || s == "" {
		return
	}
	base := 0
	if s == "progressive" {
		base = p.Options.HealthBase
	}
	for _, n := range p.Nodes {
		total := base
		for _, k := range value.Names(n.Attrs, "#health") {
			total = cib.AddScores(total, p.healthScore(n.Attrs[k]))
		}
		if total == 0 {
			continue
		}
		for _, r := range p.Top {
			if total < 0 && !option.AllowUnhealthyNodes.Get(r.Meta) || total > 0 {
				p.prefs.Locate(r, n, total, report.CauseHealth, "node-health-strategy")
			}
		}
	}
}

func (p *Binder) healthScore(v string) int {
	red, yellow, green := p.Options.HealthRed, p.Options.HealthYellow, p.Options.HealthGreen
	switch p.Options.HealthStrategy {
	case "migrate-on-red":
		red, yellow, green = -cib.Infinity, 0, 0
	case "only-green":
		red, yellow, green = -cib.Infinity, -cib.Infinity, 0
	}
	switch strings.ToLower(v) {
	case "red":
		return red
	case "yellow":
		return yellow
	case "green":
		return green
	}
	n, _ := cib.ParseScore(v)
	return n
}
