//go:build browser

package browser

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"mainstay/internal/api/apiserver/fake"
	"mainstay/ops"
)

// state is one of the states that a cluster can be in, with what the first screen must say.
type state struct {
	name string
	scene
	see []string
}

// operation changes attributes of what one node has on record of an operation.
func operation(key, node string, to ...string) func(string) string {
	find := regexp.MustCompile(`<lrm_rsc_op [^>]*operation_key="` + key + `"[^>]*on_node="` + node + `"[^>]*>`)
	return func(text string) string {
		return find.ReplaceAllStringFunc(text, func(op string) string {
			for i := 0; i < len(to); i += 2 {
				op = regexp.MustCompile(` `+to[i]+`="[^"]*"`).ReplaceAllString(op, ` `+to[i]+`="`+to[i+1]+`"`)
			}
			return op
		})
	}
}

func replace(from, to string) func(string) string {
	return func(text string) string { return strings.ReplaceAll(text, from, to) }
}

// nodeAttribute sets a permanent attribute of node2.
func nodeAttribute(name, value string) func(string) string {
	return replace(`uname="node2"/>`, `uname="node2"><instance_attributes id="n2"><nvpair id="n2-a" name="`+name+`" value="`+value+`"/></instance_attributes></node>`)
}

// many configures services s0, s1, …
func many(n int) string {
	var out strings.Builder
	for i := range n {
		fmt.Fprintf(&out, "primitive s%d ocf:heartbeat:Dummy\n", i)
	}
	return out.String() + "property stonith-enabled=false\n"
}

func alarm(kind, text string) func(*ops.State) {
	return func(n *ops.State) {
		n.Alarms = []ops.Alarm{{Kind: kind, Source: "node2", Text: text, Since: time.Now().Add(-time.Hour), Last: time.Now(), Count: 3}}
	}
}

// witness gives a cluster a quorum device.
func witness(d ops.Device) func(*ops.State) { return func(n *ops.State) { n.Quorum.Device = &d } }

const webNowhere = " -F web_start_0@node1=1 -F web_start_0@node2=1 -F web_start_0@node3=1"

func states() []state {
	db := "primitive db ocf:heartbeat:pgsql op monitor interval=10s\n"
	quiet := db + "property stonith-enabled=false\n"
	now := "last-rc-change"
	at := func(d time.Duration) string { return strconv.FormatInt(time.Now().Add(-d).Unix(), 10) }
	return []state{
		{"all is well", scene{config: shop, nodes: 3}, []string{"All resources are running", "3 of 3 votes"}},
		{"one node", scene{config: quiet, nodes: 1}, []string{"All resources are running", "db stays down"}},
		{"nothing is configured", scene{nodes: 3}, []string{"No resources are configured"}},
		{"a service fails everywhere", broken, []string{"are down", "/srv/pg is not readable", "until you clean up its failures"}},
		{"a service failed and came back", scene{config: db + "property stonith-enabled=false", nodes: 3, faults: []string{"-i db_monitor_10000@node1=7"}}, []string{"monitor failed on node1", "not running"}},
		{"a failure that expires", scene{config: quiet + "rsc_defaults failure-timeout=10min", nodes: 3, faults: []string{"-i db_monitor_10000@node1=7"}}, []string{"The failure expires at"}},
		{"a service starts", scene{config: quiet, nodes: 3, still: true, then: operation("db_start_0", "node1", "rc-code", "-1", "op-status", "-1", now, at(4*time.Second))}, []string{"starting", "are in progress"}},
		{"a service is told to be stopped", scene{config: db + "property stonith-enabled=false\nprimitive off ocf:heartbeat:Dummy meta target-role=Stopped", nodes: 3}, []string{"stopped (disabled)"}},
		{"a service is left alone", scene{config: quiet + "primitive alone ocf:heartbeat:Dummy meta is-managed=false", nodes: 3}, []string{"unmanaged"}},
		{"nobody may run it", scene{config: quiet + "location never db -inf: node1\nlocation never2 db -inf: node2\nlocation never3 db -inf: node3", nodes: 3}, []string{"db is down"}},
		{"a stop failed", scene{config: quiet, nodes: 3, still: true, then: operation("db_start_0", "node1", "operation", "stop", "operation_key", "db_stop_0", "rc-code", "1")}, []string{"db", "stop failed on node1"}},
		{"one of a clone is promoted", scene{config: shop, nodes: 3, still: true, then: operation("cache_start_0", "node1", "operation", "promote", "operation_key", "cache_promote_0")}, []string{"promoted"}},
		{"the cluster is in maintenance", scene{config: shop, nodes: 3, then: replace(`name="stonith-enabled" value="true"/>`, `name="stonith-enabled" value="true"/><nvpair id="m" name="maintenance-mode" value="true"/>`)}, []string{"no resources are managed"}},
		{"a node is in standby", scene{config: quiet, nodes: 3, then: nodeAttribute("standby", "on")}, []string{"node2 is in standby"}},
		{"a node is in maintenance", scene{config: quiet, nodes: 3, then: nodeAttribute("maintenance", "true")}, []string{"node2 is in maintenance"}},
		{"a node is gone", scene{config: shop, nodes: 3, faults: []string{"-d node3"}, change: lose("node3")}, []string{"node3 is offline", "1 of 2 down"}},
		{"a node is lost", scene{config: shop, nodes: 3, still: true, lost: "node2", change: lose("node2")}, []string{"node2 is unclean", "unknown"}},
		{"a node is being cut off", scene{config: shop, nodes: 3, still: true, lost: "node2", change: func(n *ops.State) {
			lose("node2")(n)
			n.Fencing = []ops.Fencing{{ID: "1", Node: "node2", Action: "reboot", Origin: "node1", Started: time.Now().Add(-12 * time.Second)}}
		}}, []string{"in progress for node2"}},
		{"a node cannot be cut off", scene{config: shop, nodes: 3, still: true, lost: "node2", change: func(n *ops.State) {
			alarm("not confirmed off", "node2 cannot be confirmed off (power: connection refused); if it is off, mainstay fence confirm node2")(n)
			lose("node2")(n)
		}}, []string{"Confirm that node2 is off", "connection refused"}},
		{"no fencing", scene{config: quiet, nodes: 3}, []string{"shared data is not protected"}},
		{"no quorum", scene{config: shop, nodes: 3, still: true, change: lose("node2", "node3")}, []string{"No quorum: 1 of 3 votes, 2 needed"}},
		{"a witness votes", scene{config: quiet, nodes: 2, change: witness(ops.Device{Votes: 1, Alive: true, Cast: true, Host: "arbiter"})}, []string{"All resources are running"}},
		{"a witness is silent", scene{config: quiet, nodes: 2, change: witness(ops.Device{Votes: 1, Host: "arbiter", Failure: "connection refused"})}, []string{"All resources are running"}},
		{"a link is down", scene{config: quiet, nodes: 3, change: func(n *ops.State) { n.Links[1].Up = false }}, []string{"Links 1 of 2 down"}},
		{"no links", scene{config: quiet, nodes: 1}, []string{"Links none"}},
		{"the disk is full", scene{config: quiet, nodes: 3, change: alarm("disk", "node2 cannot write its state: no space left on device; make room in /var/lib/mainstay")}, []string{"no space left on device", "3 times"}},
		{"the clock jumped", scene{config: quiet, nodes: 3, change: alarm("clock jump", "the clock of node2 was set by 62 s; check the time synchronisation")}, []string{"set by 62 s"}},
		{"a foreign key", scene{config: quiet, nodes: 3, change: alarm("wrong-key", "packets from 10.0.0.9 have another key")}, []string{"another key"}},
		{"sixteen nodes", scene{config: shop, nodes: 16}, []string{"All resources are running", "node16"}},
		{"a ticket is not here", scene{config: quiet + "primitive t ocf:heartbeat:Dummy\nrsc_ticket t-here siteA: t loss-policy=stop", nodes: 3}, []string{"t is down"}},
		{"names full of markup", scene{config: shop, nodes: 3, still: true, then: replace(`uname="node2"`, `uname="&lt;img src=x onerror=alert(1)&gt;"`)}, []string{"<img src=x onerror=alert(1)>"}},
		{"a reason full of markup", scene{config: quiet, nodes: 3, faults: []string{"-i db_monitor_10000@node1=7"}, then: replace(`exit-reason=""`, `exit-reason="&lt;b&gt;bold&lt;/b&gt; &amp;amp;"`)}, []string{"<b>bold</b> &amp;"}},
		{"long names", scene{config: strings.ReplaceAll(quiet, "db", "p_database_of_the_accounting_department_in_the_second_hall"), nodes: 3}, []string{"accounting_department"}},
		{"a group is half there", scene{config: shop, nodes: 3, still: true, faults: []string{"-i web_monitor_10000@node1=7" + webNowhere, webNowhere, webNowhere, webNowhere}}, []string{"web is down"}},
		{"it is no longer configured", scene{config: quiet, nodes: 3, still: true, then: func(text string) string {
			return regexp.MustCompile(`(?s)<primitive id="db".*?</primitive>`).ReplaceAllString(text, "")
		}}, []string{"orphaned"}},
		{"a node's health is red", scene{config: quiet, nodes: 3, then: nodeAttribute("#health-disk", "red")}, []string{"node2"}},
		{"a disabled group", scene{config: shop + "\nprimitive x ocf:heartbeat:Dummy\ngroup idle x meta target-role=Stopped", nodes: 3}, []string{"idle", "stopped (disabled)"}},
		{"a service stops", scene{config: quiet, nodes: 3, still: true, then: operation("db_start_0", "node1", "operation", "stop", "operation_key", "db_stop_0", "rc-code", "-1", "op-status", "-1")}, []string{"stopping"}},
		{"thirty services and more", scene{config: many(40), nodes: 3}, []string{"s39"}},
		{"two fail in different ways", scene{config: quiet + "primitive web systemd:nginx op monitor interval=10s", nodes: 3, faults: []string{"-i db_monitor_10000@node1=7 -i web_monitor_10000@node2=1"}}, []string{"monitor failed on node1", "monitor failed on node2"}},
	}
}

// All states come to one open page, one after the other: it follows without being loaded
// again, and axe finds nothing in any of them.
func testStates(t *testing.T, browser *chromium) {
	all := states()
	c := all[0].cluster(t)
	c.Settle = nil
	s := raise(t, c)
	b := browser.open(t, s.link(t, "root", ops.ModeAll, ""), desk)
	b.see("All resources are running")
	for _, x := range all {
		t.Run(x.name, func(t *testing.T) {
			b.t = t
			turn(c, x.cluster(t))
			b.see(x.see...)
			if len(c.CIB().Path("configuration", "resources").Kids()) == 0 { // an empty cluster does not look well
				b.until(`!document.querySelector(".sentence.ok")`)
			}
			b.picture("state-" + strings.ReplaceAll(x.name, " ", "-"))
			b.axe()
		})
	}
	b.t = t
}

// turn gives a cluster the state of another one, and says that something happened.
func turn(c, to *fake.Cluster) {
	next := *to.State()
	c.Change(func(n *ops.State) { *n = next })
	c.Emit(ops.Event{Kind: ops.EventCIB, At: time.Now()})
}
