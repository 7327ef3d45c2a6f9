package engine

import (
	"slices"

	"mainstay/cib"
	"mainstay/galera"
	"mainstay/ops"
)

// DivergedAlarm is the kind of the alarm that a Galera member is kept out of its cluster, because
// it has transactions that the others lack.
const DivergedAlarm = "diverged data"

// followDivergences derives those alarms from the configuration, so that every member shows them,
// even while the diverged node is down.
func (a *alarms) followDivergences(root *cib.Elem, now Time) {
	var current []ops.Alarm
	for _, d := range galera.Divergences(root) {
		current = append(current, ops.Alarm{Kind: DivergedAlarm, Source: d.Resource + " on " + d.Node, Text: d.Why(), Remedy: d.Remedy()})
	}
	a.over(func(have alarm) bool {
		return have.Kind == DivergedAlarm && !slices.ContainsFunc(current, func(x ops.Alarm) bool { return x.Source == have.Source })
	})
	for _, x := range current {
		if !slices.ContainsFunc(a.list, func(have alarm) bool { return have.Kind == x.Kind && have.Text == x.Text }) {
			a.raise(x, now)
		}
	}
}
