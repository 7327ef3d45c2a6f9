package sim

import (
	"testing"
)

// memory is a history that broke a law once.
type memory struct {
	seed  uint64 // of the cluster
	was   string
	steps []Step
	drop  []string
}

func relive(t *testing.T, list []memory) {
	t.Helper()
	for _, x := range list {
		s := Draw(x.seed, plain(x.seed))
		s.Steps = x.steps
		for _, p := range s.Drop(x.drop).Play().Problems {
			t.Errorf("seed %d (once: %s): %s", x.seed, x.was, p)
		}
	}
}

// TestSimHandover plays histories in which something was under way, or about to be, when
// the view changed or a node left.
func TestSimHandover(t *testing.T) {
	relive(t, []memory{
		{7709054, "a start that nobody had begun was unknown to the next coordinator, which started the service elsewhere", []Step{
			{At: 3818867064, Wish: Wish{Kind: "unstandby", By: "n1", Node: "n1"}},
			{At: 3940922304, Wish: Wish{Kind: "add", By: "n2", Resource: "x2"}},
			{At: 4234098920, Wish: Wish{Kind: "property", By: "n1", Name: "cluster-recheck-interval", Value: "60s"}},
			{At: 23871144453, Wish: Wish{Kind: "standby", By: "n2", Node: "n1"}},
			{At: 31403601425, Wish: Wish{Kind: "stop", By: "n3", Resource: "g0-0"}},
			{At: 31698993529, Wish: Wish{Kind: "unstandby", By: "n2", Node: "n3"}},
			{At: 36930263887, Wish: Wish{Kind: "restart", Node: "n2", After: 25086418676}},
			{At: 55315220311, Wish: Wish{Kind: "restart", Node: "n3", After: 16444217826}},
		}, []string{"c-p2-g0", "cib-bootstrap-options-stonith-enabled", "cib-bootstrap-options-dc-deadtime", "cib-bootstrap-options-start-failure-is-fatal", "rd-resource-stickiness", "rd-migration-threshold", "rd-failure-timeout"}},
		{7701110, "a node left with a service that had been sent there alive by one that left before", []Step{
			{At: 4093222587, Wish: Wish{Kind: "cleanup", By: "n3", Resource: "p0"}},
			{At: 4797202111, Wish: Wish{Kind: "restart", Node: "n1", After: 24858343185}},
			{At: 5021136721, Wish: Wish{Kind: "restart", Node: "n2", After: 29569595970}},
			{At: 9063689565, Wish: Wish{Kind: "restart", Node: "n3", After: 23752180795}},
			{At: 14347356562, Wish: Wish{Kind: "unstandby", By: "n2", Node: "n1"}},
			{At: 27651069523, Wish: Wish{Kind: "unstandby", By: "n3", Node: "n2"}},
			{At: 27752300529, Wish: Wish{Kind: "restart", Node: "n3", After: 19638691442}},
			{At: 27997629373, Wish: Wish{Kind: "restart", Node: "n2", After: 29922672523}},
			{At: 28203796390, Wish: Wish{Kind: "start", By: "n3", Resource: "g1-2"}},
			{At: 28247614706, Wish: Wish{Kind: "stop", By: "n2", Resource: "p2"}},
			{At: 28280607296, Wish: Wish{Kind: "restart", Node: "n1", After: 24801985521}},
			{At: 28419571492, Wish: Wish{Kind: "swap", By: "n1", Value: "1"}},
			{At: 38501321125, Wish: Wish{Kind: "remove", By: "n3", Resource: "x1"}},
		}, []string{"c-g1-p0", "l-p3", "cib-bootstrap-options-stonith-enabled", "cib-bootstrap-options-dc-deadtime", "cib-bootstrap-options-start-failure-is-fatal", "rd-resource-stickiness", "rd-migration-threshold", "rd-failure-timeout"}},
		{7706420, "a database was promoted before anybody had looked whether it is where the daemon was started anew", []Step{
			{At: 38661121120, For: 2640115011, Fault: Fault{Kind: "daemon", Node: "n1"}},
			{At: 39108045993, Wish: Wish{Kind: "standby", By: "n2", Node: "n1"}},
		}, []string{"link1", "g1-0", "g1-1", "p2", "p3", "p4", "l-p0", "o-p2-p0", "c-p2-g1", "l-p4", "cib-bootstrap-options-stonith-enabled", "cib-bootstrap-options-dc-deadtime", "rd-resource-stickiness", "rd-migration-threshold", "rd-failure-timeout"}},
		{7707034, "a service that was on its way to one node was sent to another by the next coordinator", []Step{
			{At: 22422395675, For: 1000000, Fault: Fault{Kind: "crash", Resource: "p0"}},
			{At: 45965232812, Wish: Wish{Kind: "roll", After: 8717045267}},
			{At: 64975543543, Wish: Wish{Kind: "prefer", By: "n1", Node: "n2", Resource: "p1"}},
			{At: 66013725980, For: 1000000, Fault: Fault{Kind: "crash", Resource: "p1"}},
		}, []string{"n7", "n5", "n4", "link1", "g2-0", "l-g2", "cib-bootstrap-options-stonith-enabled", "cib-bootstrap-options-dc-deadtime", "rd-resource-stickiness", "rd-failure-timeout"}},
		{7706075, "a node that vanished while it was leaving was taken to have left", []Step{
			{At: 44379423089, Wish: Wish{Kind: "restart", Node: "n3", After: 26924327669}},
			{At: 44635353513, For: 1142621918, Fault: Fault{Kind: "pause", Node: "n3"}},
		}, []string{"n1", "link1", "p0", "u1-c", "g2-0", "l-p0", "l-u1", "o-p3-g2", "cib-bootstrap-options-stonith-enabled", "cib-bootstrap-options-dc-deadtime", "rd-resource-stickiness", "rd-migration-threshold", "rd-failure-timeout"}},
		{7701515, "a node whose ring.seq was damaged gave a ring the name of an earlier one", []Step{
			{At: 13082867604, Wish: Wish{Kind: "fence", By: "n1", Node: "n1"}},
			{At: 13247463788, For: 5580699112, Fault: Fault{Kind: "blackout"}},
			{At: 18581992961, Fault: Fault{Kind: "disk-torn", Node: "n1"}},
			{At: 18581992961, For: 17852012761, Fault: Fault{Kind: "power", Node: "n1"}},
		}, []string{"n3", "link1", "p0", "p1", "l-p1", "cib-bootstrap-options-stonith-enabled", "cib-bootstrap-options-dc-deadtime", "rd-resource-stickiness", "rd-migration-threshold", "rd-failure-timeout"}},
		{20261223015, "a node whose disk took no ring.seq gave a ring the name of the one before", []Step{
			{At: 8150000000, For: 3998000000, Fault: Fault{Kind: "power", Node: "n2"}},
			{At: 9699000000, For: 11163000000, Fault: Fault{Kind: "disk-error", Node: "n2"}},
			{At: 18946000000, Wish: Wish{Kind: "upgrade", Node: "n2"}},
		}, []string{"n1", "p0", "g1-0", "g1-1", "p2", "c3-c", "l-p2", "l-c3", "cib-bootstrap-options-stonith-enabled", "cib-bootstrap-options-dc-deadtime", "cib-bootstrap-options-priority-fencing-delay", "rd-resource-stickiness", "rd-migration-threshold", "rd-failure-timeout"}},
		{7711986, "a start waited in a queue until quorum was lost", []Step{
			{Wish: Wish{Kind: "join", By: "n2", Node: "n4"}},
			{At: 9350969775, For: 14206693880, Fault: Fault{Kind: "power", Node: "n1"}},
			{At: 30367338202, Wish: Wish{Kind: "roll", After: 7310447497}},
			{At: 32828850783, Wish: Wish{Kind: "add", By: "n2", Resource: "x3"}},
			{At: 33119440142, Wish: Wish{Kind: "swap", By: "n3", Value: "1"}},
			{At: 33383777653, For: 14473054412, Fault: Fault{Kind: "disk-slow", Node: "n1", By: 1664388075}},
			{At: 34018766681, For: 272350432, Fault: Fault{Kind: "daemon", Node: "n1"}},
			{At: 36522704418, For: 1754775341, Fault: Fault{Kind: "link", Node: "n3"}},
			{At: 41129691514, Wish: Wish{Kind: "property", By: "n2", Name: "stop-all-resources", Value: "false"}},
			{At: 42052605984, For: 77974368, Fault: Fault{Kind: "daemon", Node: "n1"}},
			{At: 44853842413, For: 16300220425, Fault: Fault{Kind: "power", Node: "n1"}},
			{At: 45853842413, Wish: Wish{Kind: "expel", By: "n2", Node: "n4", After: 120000000000}},
		}, []string{"c2-c", "l-c2", "o-p3-c1", "l-p3", "cib-bootstrap-options-stonith-enabled", "cib-bootstrap-options-dc-deadtime", "cib-bootstrap-options-no-quorum-policy", "cib-bootstrap-options-priority-fencing-delay", "cib-bootstrap-options-start-failure-is-fatal", "rd-migration-threshold", "rd-failure-timeout"}},
	})
}

// TestSimFreezeAndRest plays a partition that never had quorum and found what it did not
// run, and a plan that came up again for as long as a failure was on record.
func TestSimFreezeAndRest(t *testing.T) {
	relive(t, []memory{
		{7705699, "what a probe found by mistake was started where nobody had ever had quorum", []Step{
			{At: 14424990333, Wish: Wish{Kind: "cleanup", By: "n3", Resource: "p0"}},
			{At: 14702462085, For: 32893284988, Fault: Fault{Kind: "link", Node: "n1", Peer: "n2", Link: AllLinks}},
			{At: 14926074327, For: 16777137353, Fault: Fault{Kind: "lies", Node: "n1", Resource: "u1-c", Op: "monitor", Times: 1}},
			{At: 17213037572, For: 1056675435, Fault: Fault{Kind: "daemon", Node: "n1"}},
			{At: 70441668201, For: 288543903, Fault: Fault{Kind: "daemon", Node: "n3"}},
		}, nil},
		{7712515, "a service waits for a clone of which an instance may not start until its failure expires: it is restarted three times, as Pacemaker plans it, and then the coordinator waits", []Step{
			{At: 47292689919, For: 26809576023, Fault: Fault{Kind: "link", Node: "n1", Link: AllLinks, OneWay: true}},
			{At: 59530640735, Wish: Wish{Kind: "restart", Node: "n2", After: 20401029119}},
			{At: 62164484269, For: 1000000, Fault: Fault{Kind: "crash", Resource: "c0-c"}},
			{At: 62306851783, Wish: Wish{Kind: "prefer", By: "n3", Node: "n4", Resource: "p4"}},
			{At: 78658651528, Wish: Wish{Kind: "restart", Node: "n4", After: 6333996445}},
		}, nil},
	})
}
