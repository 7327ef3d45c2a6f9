package ovndb

import (
	"net/netip"
	"strings"
	"testing"
	"time"
)

const (
	threeMembers = "n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3"
	leadsAll     = "member cluster=c server=b leads=a@10.0.0.1,b@10.0.0.2,c@10.0.0.3 at=2/9 schema=7.9.0"
	leadsOthers  = "member cluster=c server=b leads=b@10.0.0.2,c@10.0.0.3 at=2/9 schema=7.9.0"
)

// factsOf returns the facts of n1, given the reports of n1, n2 and so on.
func factsOf(reports ...string) Facts {
	members, _ := ParseMembers(threeMembers)
	f := Facts{Node: "n1", Members: members, ElectionTimer: 4 * time.Second, Path: "FILE", Reports: map[string]Report{}}
	for i, text := range reports {
		if text != "" {
			f.Reports["n"+string(rune('1'+i))] = ParseReport(text)
		}
	}
	return f
}

func expect(t *testing.T, name string, f Facts, action Action, problem string) Decision {
	t.Helper()
	d := Decide(f)
	if d.Action != action || !strings.Contains(d.Problem, problem) || problem == "" && d.Problem != "" {
		t.Errorf("%s: action %d, %q; want %d, %q", name, d.Action, d.Problem, action, problem)
	}
	return d
}

func TestStoppedServer(t *testing.T) {
	empty, standalone := File{State: Empty}, File{State: Standalone}
	joined := File{State: Joined, Cluster: "c", Server: "a", Admitted: Position{2, 5}}
	joining := File{State: Joining, Cluster: "c", Server: "a"}
	for _, c := range []struct {
		name    string
		file    File
		reports []string
		action  Action
		problem string
	}{
		{"claim unseen", empty, []string{"empty", "empty", "empty"}, Wait, "cannot publish"},
		{"claim seen", empty, []string{"founding", "empty", "empty"}, Found, ""},
		{"rival claim of a non-member", empty, []string{"founding", "empty", "empty", "founding"}, Wait, "waiting for n4"},
		{"silent member", empty, []string{"founding", "empty"}, Wait, "n3, which may hold"},
		{"unreadable report", empty, []string{"founding", "empty", "novel"}, Wait, "no majority"},
		{"damaged member", empty, []string{"founding", "empty", "damaged"}, Wait, "no majority"},
		{"content elsewhere", empty, []string{"founding", "standalone", "empty"}, Wait, "waiting for n2"},
		{"content here", standalone, []string{"founding", "empty", "empty"}, Found, ""},
		{"content twice", standalone, []string{"founding", "standalone", "empty"}, Rest, "n2 also has"},
		{"content beside a cluster", standalone, []string{"", leadsOthers}, Rest, "another database"},
		{"alone after a power loss", joined, nil, Run, ""},
		{"other cluster", File{State: Joined, Cluster: "d"}, []string{"", leadsOthers}, Rest, "another database"},
		{"two clusters", empty, []string{"", leadsOthers, strings.Replace(leadsOthers, "cluster=c", "cluster=d", 1)}, Rest, "different clusters"},
		{"removed while down", joined, []string{"", leadsOthers}, Join, ""},
		{"view from before the admission", joined, []string{"", strings.Replace(leadsOthers, "2/9", "2/4", 1)}, Run, ""},
		{"admission that a later leader overwrote", joined, []string{"", strings.Replace(leadsOthers, "2/9", "3/4", 1)}, Join, ""},
		{"wiped, former server listed", empty, []string{"", leadsAll}, Wait, "former server"},
		{"wiped, former server removed", empty, []string{"", leadsOthers}, Join, ""},
		{"damaged without a majority", File{State: Damaged, Damage: "why"}, []string{"", "member server=b"}, Wait, "FILE is damaged (why), and there is no majority to copy from; start the resource on n3"},
		{"ID unpublished", joining, []string{"empty", leadsOthers}, Wait, "cannot publish"},
		{"interrupted join without a leader", joining, []string{"joining cluster=c server=a"}, Run, ""},
	} {
		f := factsOf(c.reports...)
		f.File = c.file
		expect(t, c.name, f, c.action, c.problem)
	}
	f := factsOf("founding", "empty", "empty")
	f.File, f.Holders = empty, []string{"n1", "n2", "old"}
	expect(t, "absent former member", f, Rest, "old may hold")
}

// leading returns the facts of a healthy leader.
func leading() Facts {
	f := factsOf("", "member cluster=c server=b", "member cluster=c server=c")
	f.Schema, f.Status = "7.9.0", Status{Phase: Leading, Cluster: "c", At: Position{2, 9}, Settled: true, ElectionTimer: f.ElectionTimer}
	for i, m := range f.Members {
		f.Status.Peers = append(f.Status.Peers, Peer{Server{string(rune('a' + i)), m.Address}, true})
	}
	f.Status.Self = f.Status.Peers[0].Server
	f.Reports["n1"] = Decide(f).Report
	return f
}

func TestRunningServer(t *testing.T) {
	wipe := func(f *Facts) { f.Status.Peers[2].Responsive, f.Reports["n3"] = false, Report{State: Empty} }
	drop := func(f *Facts) { f.Members = f.Members[:2] }
	follow := func(f *Facts) {
		f.Status.Phase, f.Installed, f.Reports["n2"] = Following, "7.11.0", ParseReport(leadsAll)
	}
	for _, c := range []struct {
		name    string
		change  func(*Facts)
		action  Action
		problem string
	}{
		{"member down", func(f *Facts) { f.Status.Peers[2].Responsive = false; delete(f.Reports, "n3") }, Rest, ""},
		{"member wiped", wipe, Kick, ""},
		{"change in progress", func(f *Facts) { wipe(f); f.Status.Settled = false }, Wait, ""},
		{"busy", func(f *Facts) { f.Status.Settled = false }, Rest, ""},
		{"member dropped", drop, Kick, ""},
		{"dropped while another stops", func(f *Facts) { drop(f); delete(f.Reports, "n2") }, Wait, "would have no majority"},
		{"successor about to join", func(f *Facts) {
			f.Members[2], f.Reports["n4"] = Member{"n4", netip.MustParseAddr("10.0.0.4")}, Report{State: Empty}
		}, Rest, ""},
		{"no attributes", func(f *Facts) { f.Reports = nil }, Rest, ""},
		{"port taken", func(f *Facts) { f.Schema = "" }, Wait, "client address"},
		{"upgrade", follow, Convert, ""},
		{"downgrade", func(f *Facts) { f.Installed = "7.3.0" }, Rest, ""},
		{"later package elsewhere", func(f *Facts) { follow(f); f.Reports["n3"] = Report{Installed: "8.0.0"} }, Rest, ""},
		{"follower behind a conversion", func(f *Facts) { follow(f); f.Installed, f.Schema = "7.5.0", "7.3.0" }, Rest, ""},
		{"disk error", func(f *Facts) { f.Status.Phase = Failed }, Fail, "check the disk"},
		{"listed again while leaving", func(f *Facts) { f.Status.Phase = Leaving }, Stop, ""},
		{"blocked port", func(f *Facts) { f.Status.Phase = Disconnected }, Wait, "check the Raft port"},
		{"majority wiped", func(f *Facts) { wipe(f); f.Status.Phase, f.Reports["n2"] = Disconnected, f.Reports["n3"] }, Wait, "cluster-to-standalone"},
	} {
		f := leading()
		c.change(&f)
		if d := expect(t, c.name, f, c.action, c.problem); d.Action == Kick && d.Server.ID != "c" {
			t.Errorf("%s: removes %v", c.name, d.Server)
		}
	}
}

func TestElectionTimerDoubles(t *testing.T) {
	f := leading()
	f.ElectionTimer = time.Minute
	if d := expect(t, "longer timer", f, SetTimer, ""); d.Timer != 8*time.Second {
		t.Errorf("sets %v", d.Timer)
	}
}

func TestWritesLeaveReportUnchanged(t *testing.T) {
	f := leading()
	f.Status.At.Index += 100
	if r := Decide(f).Report; !f.isPublished(r) {
		t.Errorf("%v became %v", f.Reports["n1"], r)
	}
}
