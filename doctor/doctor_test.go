package doctor_test

import (
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/doctor"
	"mainstay/fence"
	"mainstay/insight"
	"mainstay/internal/pure/forecast/dryrun"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/shell/crm"
)

var now = time.Unix(1_700_000_000, 0).UTC()

const (
	power = `primitive power stonith:fence_x params pcmk_host_list="n1 n2 n3"` + "\n"
	pools = `primitive a stonith:fence_scsi params devices=/dev/a pcmk_host_list="n1 n2 n3" meta provides=unfencing
primitive b stonith:fence_scsi params devices=/dev/b pcmk_host_list="n1 n2 n3" meta provides=unfencing
`
	web = "primitive web ocf:heartbeat:nginx op monitor interval=10s\nlocation home web 100: n3\n"
)

// cluster is three nodes on which everything has started.
type cluster struct {
	failedDrill *ops.ProcedureStep
	served      []ops.Served
	t           *testing.T
	state       ops.State
	hosts       map[string]host
	device      func(by string, c agent.Call) agent.Result // nil: it works
	arming      map[string]fence.Arming
	reports     doctor.Reports
}

// host lists what is wrong on a node: "agent TYPE", "unit NAME", "enabled NAME", "secret RESOURCE".
type host []string

func (h host) lacks(what string) error {
	if slices.Contains(h, what) {
		return errors.New("no " + what)
	}
	return nil
}

func (h host) CheckAgent(c agent.Call) (string, error) {
	if c.Name.Class == "systemd" {
		return c.Name.Type, nil
	}
	return "", h.lacks("agent " + c.Name.Type)
}
func (h host) CheckUnit(u string) (bool, error) {
	return slices.Contains(h, "enabled "+u), h.lacks("unit " + u)
}
func (h host) CheckSecret(resource, _ string) error { return h.lacks("secret " + resource) }

func newCluster(t *testing.T, text string) *cluster {
	c := &cluster{t: t, hosts: map[string]host{}, arming: map[string]fence.Arming{}}
	c.state = ops.State{Self: "n1", CIB: cib.Empty(), Quorum: ops.Quorum{Quorate: true, Votes: 3, Expected: 3, Needed: 2}}
	c.load("node 1: n1\nnode 2: n2\nnode 3: n3\n" + text)
	root := c.state.CIB.With("have-quorum", "1").With("dc-uuid", "1")
	for i, name := range []string{"n1", "n2", "n3"} {
		id := member.NodeID(i + 1)
		root = insight.Return(root, name)
		c.state.View.Members = append(c.state.View.Members, id)
		c.state.Peers = append(c.state.Peers, ops.Node{ID: id, Name: name, Member: true})
		c.state.Quorum.Voters = append(c.state.Quorum.Voters, ops.Voter{Node: id, Votes: 1})
	}
	for range 4 {
		in := sched.Input{CIB: root, Now: now}
		root = dryrun.Outcome(in, sched.Schedule(in).Graph)
	}
	c.state.CIB = root
	return c
}

func (c *cluster) load(text string) {
	root, _, problems := crm.Load(text, c.state.CIB, crm.Update)
	if cib.HasErrors(problems) {
		c.t.Fatal(problems)
	}
	c.state.CIB = root
}

// rewrite replaces text in the CIB's XML.
func (c *cluster) rewrite(old, replacement string) {
	text := string(c.state.CIB.AppendXML(nil, false))
	root, err := cib.ParseString(strings.ReplaceAll(text, old, replacement))
	if err != nil || !strings.Contains(text, old) {
		c.t.Fatalf("cannot replace %q: %v", old, err)
	}
	c.state.CIB = root
}

// countCrashes records three failures of web on n2.
func (c *cluster) countCrashes(last string) {
	const end = `</node_state><node_state id="3"`
	c.rewrite(end, `<transient_attributes id="2"><instance_attributes id="s">`+
		`<nvpair id="f" name="fail-count-web#monitor_10000" value="3"/>`+
		`<nvpair id="t" name="last-failure-web#monitor_10000" value="`+last+`"/>`+
		`</instance_attributes></transient_attributes>`+end)
}

// failStop runs the next transition, in which the stop of a resource fails.
func (c *cluster) failStop(id string) {
	in := sched.Input{CIB: c.state.CIB, Now: now}
	c.state.CIB = dryrun.Outcome(in, sched.Schedule(in).Graph)
	text := string(c.state.CIB.AppendXML(nil, false))
	stop := regexp.MustCompile(`<lrm_rsc_op [^>]*operation_key="` + id + `_stop_0"[^>]*>`).FindString(text)
	c.rewrite(stop, strings.NewReplacer(`rc-code="0"`, `rc-code="1"`, `transition-magic="0:0;`, `transition-magic="0:1;`).Replace(stop))
}

const powerMetadata = `<resource-agent name="x"><actions><action name="reboot"/><action name="status"/><action name="list"/></actions></resource-agent>`

// check has the nodes run their checks in turn.
func (c *cluster) check() *cluster {
	required := doctor.Require(c.state.CIB, now)
	digests := required.DeviceDigests(c.state.CIB)
	c.reports = doctor.Reports{}
	for _, n := range c.state.Peers {
		r := doctor.Report{Requirements: required.Digest, Devices: map[string]doctor.DeviceResult{},
			Facts: ops.NodeFacts{Node: n.Name, StallTolerance: 8000, Resources: required.Inspect(c.hosts[n.Name])}}
		for _, d := range required.Fencing.Devices {
			if !required.ShouldCheck(d, digests[d.ID], fence.Node{ID: n.ID, Name: n.Name}, c.reports) {
				continue
			}
			result, _ := d.Check(d.Candidates(required.Targets), required.Targets, func(call agent.Call) agent.Result {
				switch {
				case !slices.Contains([]string{"meta-data", "monitor", "list", "status"}, call.Op):
					c.t.Errorf("a check ran %s", call.Op)
				case call.Op == "meta-data":
					return agent.Result{Output: powerMetadata}
				case c.device != nil:
					return c.device(n.Name, call)
				}
				return agent.Result{Output: "n1,\nn2,\nn3,\n"}
			})
			r.Devices[d.ID] = doctor.DeviceResult{Digest: digests[d.ID], CheckResult: result}
		}
		c.reports[n.ID] = r
	}
	return c
}

func (c *cluster) describe(id member.NodeID, change func(*ops.NodeFacts)) {
	r := c.check().reports[id]
	change(&r.Facts)
	c.reports[id] = r
}

func (c *cluster) diagnose() ops.Findings {
	if c.reports == nil {
		c.check()
	}
	c.state.Facts = doctor.Combine(&c.state, now, c.reports, func(n string) fence.Arming { return c.arming[n] })
	c.state.Facts.Served = c.served
	if c.failedDrill != nil {
		c.state.Facts.FailedDrills = []ops.ProcedureStep{*c.failedDrill}
	}
	return doctor.Diagnose(&c.state, now)
}

func (c *cluster) addDevice(reachedBy ...member.NodeID) {
	q := &c.state.Quorum
	q.Device, q.Expected, q.Needed = &ops.Device{Votes: 1, Cast: len(reachedBy) > 0, Host: "witness"}, 4, 3
	if q.Device.Cast {
		q.Votes++
	}
	for i := range q.Voters {
		q.Voters[i].DeviceAlive = slices.Contains(reachedBy, q.Voters[i].Node)
	}
}

var rejected = agent.Result{RC: agent.GenericError, Reason: "login failed"}

type findingCase struct {
	name, config string
	change       func(*cluster)
	want         string    // IDs in order
	n3           ops.Level // the prediction for n3
}

func TestFindings(t *testing.T) {
	const all = "unfenceable:n1 unfenceable:n2 unfenceable:n3"
	const unverified = "fencing-unverified:n1 fencing-unverified:n2 fencing-unverified:n3"
	facts := func(change func(*ops.NodeFacts)) func(*cluster) { return func(c *cluster) { c.describe(2, change) } }
	covered := map[string]bool{}
	cases := slices.Concat(recoveryCases(), dlmCases(), cloudCases(), suspendedMonitorCases())
	for _, x := range append(cases, []findingCase{
		{"healthy", power + web, nil, "", "ok"},
		{"healthy with a device that lists its targets", "primitive power stonith:fence_x\n" + web, nil, "", "ok"},
		{"healthy with watchdogs", "property stonith-watchdog-timeout=10 have-watchdog=true\n" + web, nil, "", "ok"},
		{"device disabled", "primitive power stonith:fence_x meta target-role=Stopped\n" + web, nil, all, "down"},
		{"not in the host list", `primitive power stonith:fence_x params pcmk_host_list="n1 n2"` + "\n" + web, nil, "unfenceable:n3", "down"},
		{"device allowed on its target only", power + web + "location only power rule -inf: #uname ne n3", nil, "unfenceable:n3", "down"},
		{"kdump alone", "primitive power stonith:fence_kdump\n" + web, nil, all, "down"},
		{"wrong password", power + web, func(c *cluster) { c.device = func(string, agent.Call) agent.Result { return rejected } },
			all + " fence-device-failing:power:n1 fence-device-failing:power:n2 fence-device-failing:power:n3", "down"},
		{"device unreachable from one node", power + web, func(c *cluster) {
			c.device = func(by string, _ agent.Call) agent.Result { return map[string]agent.Result{"n1": rejected}[by] }
		}, "fence-device-failing:power:n1", "ok"},
		{"not listed by the device", "primitive power stonith:fence_x\n" + web, func(c *cluster) {
			c.device = func(string, agent.Call) agent.Result { return agent.Result{Output: "n1,\nn2,\n"} }
		}, "unfenceable:n3", "down"},
		{"wrong plug", power + web, func(c *cluster) {
			c.device = func(_ string, call agent.Call) agent.Result {
				return map[string]agent.Result{"n3": {RC: agent.NotRunning}}[call.Param("pcmk_target")]
			}
		}, "unfenceable:n3", "down"},
		{"a monitor action with side effects is not run", "primitive power stonith:fence_x params pcmk_monitor_action=reboot\n" + web, func(c *cluster) {
			c.device = func(_ string, call agent.Call) agent.Result { c.t.Errorf("ran %s", call.Op); return rejected }
		}, unverified, "unknown"},
		{"checks turned off", power + web + "property fencing-check-interval=0", nil, unverified, "unknown"},
		{"device changed since its check", power + web, func(c *cluster) { c.check().rewrite("n1 n2 n3", "n3 n2 n1") },
			"not-checked:n1 not-checked:n2 not-checked:n3 " + unverified, "unknown"},
		{"device failed since its check", power + web, func(c *cluster) {
			c.check().rewrite("</lrm></node_state></status>", `</lrm><transient_attributes id="3"><instance_attributes id="s">`+
				`<nvpair id="f" name="last-failure-power#monitor_60000" value="1"/></instance_attributes></transient_attributes></node_state></status>`)
		}, unverified, "unknown"},
		{"two pools", pools + web, nil, "", "ok"},
		{"two pools in one level", pools + web + "fencing_topology n3: a,b", nil, "", "ok"},
		{"the device of one pool is disabled", strings.Replace(pools, "primitive b ", "primitive c stonith:fence_scsi params devices=/dev/other pcmk_host_list=n3 meta target-role=Stopped\nprimitive b ", 1) + web, nil, "fencing-incomplete:n3", "ok"},
		{"two pools in two levels", pools + web + "fencing_topology n3: a b", nil, "fencing-incomplete:n3", "ok"},
		{"one pool and a power device in a level", pools + power + web + "fencing_topology n3: a,power", nil, "", "ok"},
		{"one of two pools unreachable", pools + web, func(c *cluster) {
			c.device = func(_ string, call agent.Call) agent.Result { return map[string]agent.Result{"b": rejected}[call.Rsc] }
		}, all + " fence-device-failing:b:n1 fence-device-failing:b:n2 fence-device-failing:b:n3", "down"},
		{"nobody registers with the disks", "primitive a stonith:fence_scsi\n" + web, nil, "unfencing-missing:a", "ok"},
		{"first level broken", power + web + "primitive pdu stonith:fence_y meta target-role=Stopped\nfencing_topology n3: pdu power", nil, "fencing-degraded:n3", "ok"},
		{"half a level broken", power + web + "primitive pdu stonith:fence_y meta target-role=Stopped\nfencing_topology n3: pdu,power", nil, "unfenceable:n3", "down"},
		{"watchdog not armed", "property stonith-watchdog-timeout=10 have-watchdog=true\n" + web,
			func(c *cluster) { c.arming["n3"] = fence.Arming{NoWatchdog: true} }, "unfenceable:n3", "down"},
		{"SBD disk lost", power + web, func(c *cluster) { c.arming["n3"] = fence.Arming{LostDisks: "/dev/a"} }, "sbd-disk-unreadable:n3", "ok"},
		{"fencing disabled", web + "property stonith-enabled=false", nil, "fencing-disabled", "ok"},
		{"no reports", power + web, func(c *cluster) { c.reports = doctor.Reports{} }, "not-checked:n1 not-checked:n2 not-checked:n3 " + unverified, "unknown"},
		{"quorum device unreachable", power + web, func(c *cluster) { c.addDevice() },
			"quorum-device-unreachable quorum-at-risk:n1 quorum-at-risk:n2 quorum-at-risk:n3 quorum-device-odd-nodes", "down"},
		{"only the failing node reaches the quorum device", power + web, func(c *cluster) { c.addDevice(3) },
			"quorum-device-unreachable quorum-at-risk:n3 quorum-device-odd-nodes", "down"},
		{"rekeyed", power + web, func(c *cluster) {
			c.addDevice(1, 2, 3)
			c.describe(2, func(f *ops.NodeFacts) { f.DeviceOldKey = true })
		}, "quorum-device-old-key quorum-device-odd-nodes", "ok"},
		{"no quorum", power + web, func(c *cluster) { c.state.Quorum.Quorate = false }, "no-quorum", "ok"},
		{"single node", power + web, func(c *cluster) { c.check().state.Peers = c.state.Peers[:1] }, "single-node", "ok"},
		{"node offline", power + web, func(c *cluster) { c.state.CIB = insight.Off(c.state.CIB, "n2") }, "node-offline:n2", "ok"},
		{"node unclean", power + web, func(c *cluster) { c.state.CIB = insight.Lose(c.state.CIB, "n2") }, "fencing-pending:n2", "ok"},
		{"maintenance", power + web, func(c *cluster) { c.load("property maintenance-mode=true") }, "maintenance", "down"},
		{"disabled, but blocked after a failed stop", power + web, func(c *cluster) {
			c.load("primitive web ocf:heartbeat:nginx op stop on-fail=block meta target-role=Stopped")
			c.failStop("web")
		}, "", "down"},
		{"agent missing on all targets", power + web, func(c *cluster) { c.hosts["n1"], c.hosts["n2"] = host{"agent nginx"}, host{"agent nginx"} },
			"no-failover:web agent-missing:n1:ocf:heartbeat:nginx agent-missing:n2:ocf:heartbeat:nginx", "down"},
		{"agent missing on the first target", power + web + "location next web 50: n2", func(c *cluster) { c.hosts["n2"] = host{"agent nginx"} },
			"failover-uncertain:n3 agent-missing:n2:ocf:heartbeat:nginx", "unknown"},
		{"agent missing where it is banned", power + web + "location never web -inf: n2", func(c *cluster) { c.hosts["n2"] = host{"agent nginx"} }, "", "ok"},
		{"units and secrets", power + web + "primitive db systemd:db op monitor interval=9\nprimitive app ocf:x:y params pw=\"lrm://\" op monitor interval=9\nlocation a db 10: n1\nlocation b app 10: n1\nlocation c db 5: n3\nlocation d app 5: n3",
			func(c *cluster) { c.hosts["n1"], c.hosts["n2"] = host{"enabled db"}, host{"unit db", "secret app"} },
			"unit-missing:n2:db secret-missing:n2:app:pw unit-enabled:n1:db", "ok"},
		{"bans", power + web + "location cli-ban-web-on-n1 web -inf: n1", func(c *cluster) {
			c.rewrite(`</node_state><node_state id="3"`, `<transient_attributes id="2"><instance_attributes id="s">`+
				`<nvpair id="f" name="fail-count-web#start_0" value="INFINITY"/></instance_attributes></transient_attributes></node_state><node_state id="3"`)
		}, "no-failover:web forgotten-ban:web:n1 fail-count:web:n2", "down"},
		{"nothing runs on an unfenceable node", `primitive power stonith:fence_x params pcmk_host_list="n1 n2"` + "\nprimitive a ocf:x:y op monitor interval=9\nlocation l a 10: n1",
			nil, "unfenceable:n3", "unknown"},
		{"a promoted instance restarts", power + web + "primitive db ocf:x:y op monitor interval=10s op monitor interval=9s role=Promoted\n" +
			"clone dbs db meta promotable=true notify=true\nlocation lead dbs role=Promoted 100: n1\nlocation next dbs role=Promoted 10: n2\norder o Mandatory: web dbs", nil, "", "ok"},
		{"one monitor for two roles", power + "primitive db ocf:x:y op monitor interval=10s\nclone dbs db meta promotable=true", nil,
			"resource-starting:dbs monitor-missing:db:Promoted", "ok"},
		{"no monitor", power + web + "primitive a ocf:x:y\nprimitive off ocf:x:y meta target-role=Stopped\n" +
			"primitive b ocf:x:y op monitor interval=10s enabled=false", nil, "monitor-missing:a monitor-missing:b", "ok"},
		{"restart loop", power + web, func(c *cluster) { c.countCrashes("1699999990") }, "restart-loop:web:n2", "ok"},
		{"old failures", power + web, func(c *cluster) { c.countCrashes("1699990000") }, "", "ok"},
		{"slow start", power + web + "op_defaults timeout=10s", func(c *cluster) { c.rewrite(`exec-time="0"`, `exec-time="9000"`) },
			"tight-timeout:power:start tight-timeout:web:monitor tight-timeout:web:start", "ok"},
		{"slow start with a longer timeout", power + web + "op_defaults timeout=1min", func(c *cluster) { c.rewrite(`exec-time="0"`, `exec-time="19000"`) }, "", "ok"},
		{"timing", power + web, facts(func(f *ops.NodeFacts) {
			f.LinksDown, f.Watchdog, f.StallWarning, f.LongestStall = []ops.Link{{Node: "n1", Link: 1}}, "busy", "too short; raise it", 5000
		}), "watchdog-failing:n2 link-down:1:n1:n2 short-tolerance:n2 long-stall:n2", "ok"},
		{"link address", power + web, facts(func(f *ops.NodeFacts) {
			f.Addresses = []ops.AddressProblem{{Node: "n2", Link: 1, Detail: "not on this host", Remedy: "correct it"}}
		}), "link-address:1:n2", "ok"},
		{"files", power + web, facts(func(f *ops.NodeFacts) {
			f.Settings, f.FileProblem, f.KeyProblem, f.Build = "other", "edited", "other", "2"
		}),
			"config-differs config-not-loaded:n2 key-differs:n2 version-differs", "ok"},
		{"deleted and ignored files", power + web, facts(func(f *ops.NodeFacts) {
			f.FileMissing, f.FileProblem, f.SBDMissing, f.IgnoredFiles = true, "deleted", true, map[string]string{"/a": "/b"}
		}), "config-missing:n2 config-missing:sbd:n2 config-ignored:n2:/a", "ok"},
		{"host", power + web, facts(func(f *ops.NodeFacts) {
			kinds := []ops.HostProblemKind{ops.HostUnits, ops.HostTools, ops.HostPCS, ops.HostPriority, "new"}
			for _, kind := range kinds {
				f.Host = append(f.Host, ops.HostProblem{Kind: kind, Detail: "it is wrong", Remedy: "correct it"})
			}
		}), "unit-not-loaded:n2 foreign-tools:n2 pcs-failing:n2 no-realtime:n2", "ok"},
		{"inspection", power + web, facts(func(f *ops.NodeFacts) {
			for _, kind := range []ops.ResourceProblemKind{ops.RequirementMissing, ops.PortInUse, ops.ValidationFailed, ops.ServiceConfigInvalid, ops.CustomCheckFailed, ops.Drift, ops.StartAtRisk} {
				f.Resources = append(f.Resources, ops.ResourceProblem{Kind: kind, Name: "x", Detail: "it is wrong", Resources: []string{"web"}})
			}
		}), "failover-uncertain:n3 requirement-missing:n2:x port-in-use:n2:x validation-failed:n2:x service-config-invalid:n2:x custom-check-failed:n2:x drift:n2:x start-at-risk:n2:x", "unknown"},
		{"systemd overrides the cluster", power + web, facts(func(f *ops.NodeFacts) {
			for _, kind := range []ops.ResourceProblemKind{ops.UnitDependency, ops.UnitActive, ops.UnitUnverified,
				ops.UnitLeavesProcesses} {
				f.Resources = append(f.Resources, ops.ResourceProblem{Kind: kind, Name: "x", Detail: "it is wrong", Fix: "Repair it", Resources: []string{"web"}})
			}
		}), "unit-unverified:n2 unit-dependency:n2:x unit-active:n2:x unit-leaves-processes:n2:x", "ok"},
		{"certificates", power + web, facts(func(f *ops.NodeFacts) {
			f.Certificates = []ops.Certificate{{Use: "console", Expires: now.AddDate(0, 0, 29)}, {Use: "quorum-device-client", Expires: now},
				{Use: "quorum-device-server", Expires: now.AddDate(0, 0, 31)}}
		}), "certificate-expired:quorum-device-client:n2 certificate-expires:console:n2", "ok"},
	}...) {
		t.Run(x.name, func(t *testing.T) {
			c := newCluster(t, x.config)
			if x.change != nil {
				x.change(c)
			}
			var ids []string
			found := c.diagnose().Findings
			for _, f := range found {
				ids, covered[f.Check] = append(ids, f.ID), true
				if f.Severity == "" || f.Summary == "" || f.Consequence == "" || f.Fix == "" {
					t.Errorf("incomplete finding %+v", f)
				}
			}
			if got := strings.Join(ids, " "); got != x.want {
				t.Errorf("findings %q, want %q\n%+v", got, x.want, found)
			}
			loss := insight.Survival(sched.Input{CIB: c.state.CIB, Now: now}, &c.state, insight.PaceOf(c.state.CIB), "n3").Nodes[0]
			if loss.Level != x.n3 {
				t.Errorf("the loss of n3 is %s (%s), want %s", loss.Level, loss.Sentence, x.n3)
			}
		})
	}
	manual, err := os.ReadFile("../docs/doctor.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range ops.Severities() {
		for _, check := range doctor.Checks(s) {
			if !covered[string(check)] {
				t.Errorf("no case produces %s", check)
			}
			_, section, _ := strings.Cut(strings.ToLower(string(manual)), "\n### "+string(s)+"\n")
			if section, _, _ = strings.Cut(section, "\n#"); !strings.Contains(section, "| `"+string(check)) {
				t.Errorf("docs/doctor.md does not list %s as %s", check, s)
			}
		}
	}
}

func TestTwoNodesShareADevice(t *testing.T) {
	c := newCluster(t, power+`primitive bmc stonith:fence_x params pcmk_host_list=n1`).check()
	checks := map[string]int{}
	for _, r := range c.reports {
		for id := range r.Devices {
			checks[id]++
		}
	}
	if checks["power"] != 2 || checks["bmc"] != 1 {
		t.Errorf("checks by device: %v, want 2 of power and 1 of bmc", checks)
	}
}

func TestAcknowledge(t *testing.T) {
	c := newCluster(t, web+"property stonith-enabled=false")
	apply := func(edits []cib.Edit, want ops.Severity, acknowledgements int) {
		t.Helper()
		var err error
		if c.state.CIB, err = cib.Apply(c.state.CIB, edits); err != nil || cib.HasErrors(cib.Validate(c.state.CIB)) {
			t.Fatal(err, cib.Validate(c.state.CIB))
		}
		if got := c.diagnose(); got.Severity != want || len(got.Findings) != 1 || len(got.Acknowledgements) != acknowledgements {
			t.Errorf("got %+v, want %s with %d acknowledgements", got, want, acknowledgements)
		}
	}
	later := now.Add(time.Second)
	apply(doctor.Acknowledge(c.state.CIB, ops.Acknowledgement{ID: "unit-enabled:n1:a@b.service"}), ops.SeverityWarning, 1)
	apply(doctor.Acknowledge(c.state.CIB, ops.Acknowledgement{ID: "fencing-disabled", Until: &now}), ops.SeverityWarning, 1)
	apply(doctor.Acknowledge(c.state.CIB, ops.Acknowledgement{ID: "fencing-disabled", Reason: "a test", Until: &later}), ops.SeverityOK, 2)
	edits, _ := doctor.Unacknowledge(c.state.CIB, "fencing-disabled")
	apply(edits, ops.SeverityWarning, 1)
}
