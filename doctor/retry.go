package doctor

import (
	"fmt"
	"slices"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/pure/forecast"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/status"
)

func isBan(f status.FailCount) bool {
	return f.Count >= cib.Infinity || f.Threshold > 0 && f.Count >= f.Threshold
}

// predictRetries maps the services that only a retried start can recover from a node's loss to those retries.
func (d *diagnosis) predictRetries(loss ops.NodeLoss) map[string][]forecast.Retry {
	if insight.LevelOf(loss.Outages) != ops.LevelDown || !slices.ContainsFunc(d.cluster.FailCounts, isBan) {
		return nil
	}
	lost := forecast.Settle(sched.Input{CIB: insight.Lose(d.in.CIB, loss.Node), Now: d.in.Now})
	retries := forecast.ListRetries(lost.CIB, d.in.Now)
	if len(retries) == 0 {
		return nil
	}
	recovered, needed := forecast.AssumeSuccess(lost.CIB, d.in.Now, retries), map[string][]forecast.Retry{}
	for _, o := range loss.Outages {
		if len(lost.Status.Active(o.Service, "")) > 0 || len(recovered.Status.Active(o.Service, "")) == 0 {
			continue
		}
		needed[o.Service] = retries
		if i := slices.IndexFunc(retries, func(r forecast.Retry) bool { return r.Resource == o.Service }); i >= 0 {
			needed[o.Service] = retries[i : i+1]
		}
	}
	return needed
}

func (d *diagnosis) reportNoFailover(o ops.Outage, node string, retries []forecast.Retry) {
	const cleanup = `Fix the cause of the failures, then run "mainstay resource cleanup %s"`
	if len(retries) > 0 {
		var ids []string
		for _, r := range retries {
			ids = append(ids, r.Resource)
		}
		d.report(NoFailover, o.Service,
			fmt.Sprintf("%s may not fail over: %s failed to start on the other eligible nodes",
				o.Service, joinNames(ids)),
			fmt.Sprintf("If %s fails, it is down until a retry succeeds; the cluster tries one node every %.0f s "+
				"(retry-start-after).", node, retries[0].Interval.Seconds()), fmt.Sprintf(cleanup+".", ids[0]))
		return
	}
	fix := "Make another node eligible"
	if slices.ContainsFunc(d.cluster.FailCounts, func(f status.FailCount) bool {
		return isBan(f) && f.Node != node && d.cluster.Holds(o.Service, baseID(f.Resource))
	}) {
		fix = fmt.Sprintf(cleanup+", or make another node eligible", o.Service)
	}
	d.report(NoFailover, o.Service, o.Service+" cannot fail over: "+o.Why, "It stays down if "+node+" fails.",
		fmt.Sprintf(`%s; "mainstay explain %s" shows what excludes each.`, fix, o.Service))
}
