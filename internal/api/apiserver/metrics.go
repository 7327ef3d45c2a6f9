package apiserver

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"runtime/metrics"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/ops"
	"mainstay/status"
	"mainstay/view"
)

// metricsType is that of Prometheus' text format.
const metricsType = "text/plain; version=0.0.4; charset=utf-8"

// serveMetrics answers in Prometheus' text format: the cluster's state under the
// names that dashboards of such clusters use, then what only this daemon knows.
// The format is a dozen lines to write; a client library would cost every start of
// the program, and agents start it often.
func (s *Server) serveMetrics(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", metricsType)
	snap := s.cluster.State()
	if snap == nil {
		return
	}
	began, read := time.Now(), false
	if snap.CIB != nil {
		st, err := s.cluster.Status(snap.CIB)
		var text string
		s.compute(func() {
			if read = err == nil; read {
				st = redactNodeAttributes(*st)
				text = view.Metrics(Frame(ops.Status{Cluster: st, Node: snap, CIB: snap.CIB}, time.Now())) + exporterMetrics(snap, st) + serviceMetrics(snap.CIB, st)
			}
			text += operationMetrics(snap.CIB)
		})
		fmt.Fprint(w, text)
	}
	took := time.Since(began) // one state serves both collectors
	scrapes := []Scrape{{"pacemaker", read, took}, {"corosync", read, took}}
	var probed Probed
	if s.probe != nil {
		probed = s.probe(snap)
	}
	fmt.Fprint(w, probedMetrics(probed)+findingMetrics(probed.Findings)+drbdMetrics(probed.DRBD)+scrapeMetrics(append(scrapes, probed.Scrapes...)))
	fmt.Fprint(w, nodeMetrics(snap)+measuredMetrics(snap)+s.processMetrics())
}

// nodeMetrics is the state of the daemon.
func nodeMetrics(snap *ops.State) string {
	var b samples
	b.gauge("quorate", "Whether this partition has quorum.", truth(snap.Quorum.Quorate))
	b.gauge("members", "Number of nodes in the current membership.", float64(len(snap.View.Members)))
	b.gauge("nodes", "Number of configured nodes.", float64(len(snap.Peers)))
	b.gauge("coordinator", "Whether this node is the DC.", truth(snap.Coordinator == snap.Self && snap.Self != ""))
	b.gauge("transition_busy", "Whether a transition is in progress, as seen by this node.", truth(snap.Transition.Busy))
	b.gauge("cib_epoch", "Epoch of the CIB.", float64(cib.VersionOf(snap.CIB).Epoch))
	b.gauge("alarms", "Number of active alarms.", float64(len(snap.Alarms)))
	b.alarms(snap.Alarms)
	b.gauge("stall_tolerance_seconds", "Longest node or network stall that causes no fencing, stop or demotion.", snap.StallTolerance.Seconds())
	b.gauge("suspect_nodes", "Number of nodes that have missed heartbeats but are not yet declared lost.", float64(len(snap.Suspects)))
	b.gauge("silence_limit_seconds", "Current failure-detection timeout: a node is declared lost after this long without a heartbeat on any link.", snap.Silence.Seconds())
	b.gauge("start_time_seconds", "Start time of the daemon, in Unix seconds.", float64(snap.Started.Unix()))
	return b.String()
}

// alarms counts them by kind; a kind is a section of the runbook.
func (b *samples) alarms(list []ops.Alarm) {
	kinds := map[string]int{}
	for _, a := range list {
		kinds[a.Kind]++
	}
	b.family("alarm", "gauge", "Active alarms by kind; docs/operations.md describes each kind.")
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		b.sample("alarm", float64(kinds[kind]), "kind", kind)
	}
}

// processMetrics is what the daemon costs.
func (s *Server) processMetrics() string {
	var b samples
	list := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/sched/goroutines:goroutines"}}
	s.readStatistics(func() { metrics.Read(list) })
	b.gauge("memory_bytes", "Memory that the daemon has obtained from the operating system.", float64(list[0].Value.Uint64()))
	b.gauge("goroutines", "Number of goroutines in the daemon.", float64(list[1].Value.Uint64()))
	if fds, err := os.ReadDir("/proc/self/fd"); err == nil {
		b.gauge("open_fds", "Number of open file descriptors in the daemon.", float64(len(fds)))
	}
	return b.String()
}

func truth(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// Frame puts the state of a cluster in the words of package view.
func Frame(s ops.Status, now time.Time) *view.Frame {
	n := s.Node
	f := &view.Frame{Cluster: s.Cluster, CIB: s.CIB, Now: now, Daemon: "running"}
	f.Quorum = &view.Quorum{Quorate: n.Quorum.Quorate, Votes: n.Quorum.Votes, Expected: n.Quorum.Expected,
		Needed: n.Quorum.Needed, Highest: n.Quorum.Highest, Why: n.Quorum.WhyNot, Ring: n.View.Ring.String()}
	for _, l := range n.Links {
		f.Links = append(f.Links, view.Link{Node: l.Node, Link: l.Link, Up: l.Up, RTT: l.RTT, Loss: l.Loss})
	}
	f.Silence = n.Silence
	for _, name := range n.Suspects {
		f.Notes = append(f.Notes, status.Note{About: name, Text: fmt.Sprintf("not responding; configuration changes and recovery are delayed for up to %v", n.StallTolerance)})
	}
	if n.StallWarning != "" {
		f.Notes = append(f.Notes, status.Note{About: "short stall tolerance", Text: n.StallWarning})
	}
	for _, a := range n.Alarms {
		f.Alarms = append(f.Alarms, alarmLine(a))
	}
	for _, e := range n.Fencing {
		f.Fencing = append(f.Fencing, fencing(e))
	}
	return f
}

// alarmLine tells an alarm on one line.
func alarmLine(a ops.Alarm) string {
	line := a.Text
	if a.Source != "" {
		line = a.Source + ": " + line
	}
	if a.Count > 1 {
		line += fmt.Sprintf(" (%d times since %s)", a.Count, a.Since.Format(time.DateTime))
	}
	return line
}

func fencing(e ops.Fencing) view.Fencing {
	out := view.Fencing{Action: e.Action, Target: e.Node, Delegate: e.Agent, Client: e.Client, Origin: e.Origin, State: view.FencingPending}
	switch {
	case e.Done && e.OK:
		out.State, out.Completed = view.FencingSuccess, e.Ended
	case e.Done:
		out.State, out.Completed, out.ExitReason = view.FencingFailed, e.Ended, e.Output
	}
	return out
}
