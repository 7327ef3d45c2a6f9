package sim

import (
	"strings"
	"testing"
)

// TestSimFound plays what searches found, as "mainstay sim --seed --like --only --drop" does.
func TestSimFound(t *testing.T) {
	usual := func(p *Profile) { p.Names = false } // as it was when most of these were found
	drawn := func(*Profile) {}
	guests := func(p *Profile) { p.Guests, p.Remotes, p.Names = true, false, false }
	remotes := func(p *Profile) { p.Guests, p.Remotes, p.Names = false, true, false }
	for _, x := range []struct {
		seed, like uint64
		with       func(*Profile)
		was        string
		only       []int  // nil: all steps
		drop       string // + stands for the set of the cluster's properties
	}{
		{7, 7, usual, "members of two releases each wrote their own into dc-version",
			nil, ""},
		{91000851, 91000851, usual, "a machine that had reset itself went on writing, and its simulated disk stuck",
			[]int{6, 7}, "n5 link2 link1 p0 p1 p2 u3-c p4 u5-c l-p2 o-u5-p4 +stonith-enabled +dc-deadtime +priority-fencing-delay rd-resource-stickiness rd-migration-threshold rd-failure-timeout"},
		{92000445, 92000114, usual, "a reboot by two devices was called off halfway, and nobody switched the machine on",
			[]int{5, 6, 9, 13, 17}, "n2 n1 g0-0 g0-1 g1-1 g1-2 g2-0 g2-1 p3-c o-g1-g0 o-g2-g1 c-g2-g1 l-p3 +stonith-enabled +dc-deadtime +placement-strategy rd-resource-stickiness rd-migration-threshold rd-failure-timeout"},
		{92000714, 92000146, usual, "the answer to a change of the node list was lost, and the operator did not ask again",
			[]int{1, 11, 12}, "link1 c0-c u1-c c2-c l-c0 o-u1-c0 l-u1 o-c2-c0 l-c2 +stonith-enabled +dc-deadtime +no-quorum-policy +start-failure-is-fatal rd-resource-stickiness rd-migration-threshold rd-failure-timeout"},
		{94001178, 94000500, usual, "a node that had left and booted was told to leave again",
			[]int{1, 3, 4, 7, 9}, "u0-c u1-c u2-c u4-c u5-c l-u1 o-u2-u0 o-u2-u1 l-u3 o-u4-u2 o-u5-u0 o-u5-u1 o-u5-u4 o-u6-u4 o-u7-u1 o-u7-u2 o-u7-u3 o-u7-u4 l-u7 o-u8-u0 o-u8-u2 o-u8-u5 +stonith-enabled +dc-deadtime +no-quorum-policy rd-resource-stickiness rd-migration-threshold"},
		{95001542, 95001542, usual, "a node that was back was written down as off, because a second request to fence it was newer",
			[]int{1, 2, 3, 7, 8, 9, 13}, "p1 p2 l-p2 c-g3-p0 c-g3-p1 o-g3-p2 +stonith-enabled +dc-deadtime rd-resource-stickiness rd-migration-threshold"},
		{96000355, 96000355, usual, "a new daemon was kept out for the token that the one before had not taken, and a sound node was fenced",
			[]int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12}, "c-p1-p0 o-u3-p0 l-p4 o-g5-p0 o-g5-p1 o-g5-p4 +stonith-enabled +dc-deadtime rd-resource-stickiness rd-migration-threshold"},
		{94000610, 94000610, usual, "a plan in which a connection moved waited for itself",
			nil, ""},
		{2030, 2016, guests, "a service was restarted again and again because its dead guest had it on record",
			[]int{7, 9}, "n3 n2 p0 c1-c c2-c p3 p4-c boxed l-p0 o-c1-p0 l-c2 inner-there +stonith-enabled +dc-deadtime +start-failure-is-fatal +placement-strategy rd-resource-stickiness rd-failure-timeout"},
		{2073, 2032, guests, "each monitor that was cancelled in a guest aborted the transition",
			nil, ""},
		{4006, 4006, guests, "a monitor in a lost guest was to be cancelled, and nobody answered",
			[]int{5, 6}, "n2 n1 link1 p0-c inner boxed l-p0 l-p1 inner-there +stonith-enabled +dc-deadtime +start-failure-is-fatal rd-resource-stickiness rd-migration-threshold rd-failure-timeout"},
		{4210, 4210, guests, "orders went to a member whose connection had failed, without end",
			nil, ""},
		{3022, 3011, remotes, "a failed monitor of a connection outlived a cleanup, and the node was fenced whenever it was back",
			[]int{2, 5, 6, 8}, "n3 u0-c g1-0 g1-1 g1-2 g2-0 g2-1 g2-2 g3-1 u4-c l-g2 l-g3 l-u4 +stonith-enabled +dc-deadtime rd-resource-stickiness rd-migration-threshold"},
		{3170, 3170, remotes, "an order went through a member that had just handed the connection over",
			[]int{6, 14}, "link1 p1 p2 p3 p4 g5-0 g5-1 p6 g7-0 g7-1 c8-c g9-0 g9-1 far1 o-p2-p0 o-p3-p1 c-p4-p1 c-p4-p2 o-g5-p0 o-g5-p1 c-g5-p4 l-g5 c-p6-p1 o-p6-p4 c-g7-p1 c-g7-p3 o-g7-p4 l-g7 o-c8-p2 o-c8-g7 c-g9-p0 c-g9-g5 o-g9-p6 +stonith-enabled +dc-deadtime +no-quorum-policy +priority-fencing-delay +start-failure-is-fatal rd-resource-stickiness rd-migration-threshold rd-failure-timeout"},
		{3403, 3397, remotes, "a stop went through a dead member",
			[]int{16, 18}, "n5 n3 link1 p0 g2-0 g2-1 c3-c far1 l-p0 l-g2 +stonith-enabled +dc-deadtime rd-resource-stickiness rd-migration-threshold"},
		{99000168, 99000018, usual, "the checker did not count a node's orderly end as its watchdog's reset",
			[]int{11, 14, 23}, "n7 n5 n4 n1 link1 p0 p1 p2 g3-0 g3-1 g4-0 g4-1 c-p1-p0 l-p1 o-g3-p0 c-g3-p1 o-g3-p2 c-g3-p2 l-g3 c-g4-p0 o-g4-p1 o-g4-p2 c-g4-p2 +stonith-enabled +dc-deadtime +start-failure-is-fatal rd-resource-stickiness rd-migration-threshold"},
		{99001078, 99001078, usual, "members that only heard how a fencing ended went on showing it as pending",
			[]int{1, 2, 3, 6, 7, 11, 12}, "n6 p1 u2-c p3 l-p3 +stonith-enabled +dc-deadtime +priority-fencing-delay +start-failure-is-fatal rd-resource-stickiness rd-migration-threshold"},
		{99001086, 99000002, usual, "a paused node woke up with the quorum of an old view, and what the others had acknowledged gave way",
			nil, ""},
		{99001325, 99000356, usual, "a failed monitor outlived its failure, and kept the service away when the clock was set back",
			nil, ""},
		{101000062, 101000002, usual, "a node that left while another one died gave up before the new view, and was fenced",
			[]int{1, 4, 6, 7, 9}, "link1 g0-0 p1 l-p1 +stonith-enabled +dc-deadtime +no-quorum-policy rd-resource-stickiness rd-migration-threshold"},
		{101023682, 101023682, usual, "a loaded configuration dropped a remote node, whose services ran twice after a blackout",
			[]int{4, 16, 22, 23}, "n1 link2 link1 p0-c c1-c c2-c p3-c far2 +stonith-enabled +dc-deadtime +priority-fencing-delay +start-failure-is-fatal rd-resource-stickiness rd-migration-threshold"},
		{100001391, 100000032, usual, "the checker took two rings for one that daemons with full disks had given the same name",
			[]int{2, 5, 9, 22, 32}, "n1 p0 u1-c p2 g3-0 g3-1 c-p2-p0 l-p2 c-g3-p0 o-g3-u1 +stonith-enabled +dc-deadtime +placement-strategy rd-resource-stickiness rd-migration-threshold"},
		{100001997, 100000934, usual, "a service was started on a node that had said goodbye, by a plan made halfway through the updates that had waited",
			[]int{2, 4, 5, 6, 7, 8, 9, 10, 18}, "u2-c +stonith-enabled +dc-deadtime +no-quorum-policy +start-failure-is-fatal rd-resource-stickiness rd-migration-threshold"},
		{100009820, 100001266, usual, "after a cleanup an agent's word that a running service is not installed was believed",
			[]int{2, 10, 11}, "n6 n5 n4 n2 n1 link2 link1 p0 p1 p3 p4 c-p1-p0 l-p1 c-p2-p0 o-p2-p1 l-p2 c-p3-p2 o-p4-p1 c-p4-p2 c-p4-p3 +stonith-enabled +dc-deadtime +priority-fencing-delay +placement-strategy rd-resource-stickiness rd-migration-threshold"},
		{100019479, 100019479, usual, "the checker trusted the answer of an old member without quorum",
			[]int{2, 5, 22}, "n6 n5 n3 n1 link1 p0-c p1-c p2-c p3-c p4-c p5-c p6-c p7-c l-p1 l-p2 l-p7 +stonith-enabled +dc-deadtime +placement-strategy rd-resource-stickiness rd-migration-threshold"},
		{100031216, 100031216, usual, "the checker took restarted daemons to know of a goodbye",
			[]int{4, 12, 13, 14, 18}, "link1 p0 p1 p3-c p4-c g5-0 g5-1 l-p1 l-g5 +stonith-enabled +dc-deadtime +no-quorum-policy +priority-fencing-delay +start-failure-is-fatal rd-resource-stickiness rd-migration-threshold"},
		{100035604, 100035604, usual, "an edit that changed nothing was answered as kept although no disk took anything",
			[]int{1, 2, 6, 8, 9, 10, 11, 12, 13, 14, 18, 19, 20, 21, 23, 24, 25, 26, 27, 29, 30, 31, 32, 37}, "link1 p0 u1-c p2 p5-c u6-c vm inner boxed l-u1 o-u4-p0 o-u4-u1 o-u4-p2 o-u4-p3 o-u6-p2 inner-there +stonith-enabled +dc-deadtime +no-quorum-policy +start-failure-is-fatal watchdog rd-resource-stickiness rd-migration-threshold"},
		{100039230, 100019010, usual, "a member that still had the old node list brought its expected votes back",
			[]int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13}, "l-c1 +stonith-enabled +dc-deadtime +start-failure-is-fatal rd-resource-stickiness rd-migration-threshold"},
		{101010779, 101002838, usual, "a plan that was aborted by three different scores was taken for a loop",
			[]int{1, 2, 3, 4, 5, 7, 8, 9, 10}, "+stonith-enabled +dc-deadtime rd-migration-threshold"},
		{101014376, 101000050, usual, "the checker did not know that a service may have crashed unnoticed in maintenance",
			[]int{5, 6, 10, 13, 23}, "n3 link1 p0 p2 l-p0 o-p1-p0 +stonith-enabled +dc-deadtime +priority-fencing-delay rd-resource-stickiness rd-migration-threshold"},
		{101022578, 101022578, usual, "a stop went through a member whose connection another had taken over, and nobody answered",
			[]int{1, 2, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18}, "far2 +stonith-enabled +dc-deadtime +priority-fencing-delay +start-failure-is-fatal rd-migration-threshold"},
		{101027140, 101027140, usual, "the member that was to tell how a fencing ended was its target",
			[]int{1, 2, 3, 4, 5, 6}, "l-c0 +stonith-enabled +dc-deadtime +no-quorum-policy +priority-fencing-delay rd-resource-stickiness rd-migration-threshold"},
		{101028741, 101028741, usual, "the checker did not wait for a machine that had just been switched on",
			[]int{8}, "p0-c p1 c2-c g3-0 g3-1 p4-c l-p1 l-c2 o-p4-p1 +stonith-enabled +dc-deadtime +start-failure-is-fatal rd-resource-stickiness rd-migration-threshold"},
		{101029042, 101029042, usual, "a service moved alive to a remote node, all members lost their power, and it was started again",
			[]int{3, 5, 8}, "n3 link1 p0 p1 p2 p3 p5 far1 l-p2 o-p4-p1 l-p5 +stonith-enabled +dc-deadtime +priority-fencing-delay +start-failure-is-fatal rd-resource-stickiness rd-migration-threshold"},
		{20261225133, 20261225010, usual, "the clock of a migration's source was behind, so an earlier probe of its target counted as the later word",
			[]int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28}, "+stonith-enabled +dc-deadtime rd-resource-stickiness rd-migration-threshold"},
		{250001362, 250001362, usual, "of two nodes a restarted daemon took the other, which it knew nothing of, for down, and its old configuration won",
			[]int{2, 4, 9, 10, 12, 13}, "link1 g1-2 g3-0 o-g1-p0 c-g1-p0 o-g3-p0 o-g3-g1 c-g3-p2 o-g4-g1 c-g4-g1 c-g4-g3 o-p5-p0 o-p5-p2 o-p5-g3 +stonith-enabled +dc-deadtime rd-resource-stickiness rd-migration-threshold"},
		{250000278, 250000278, usual, "a delayed fencing hit a node that had booted since, and had been alone for a moment",
			[]int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30}, "o-p5-p0 +stonith-enabled +dc-deadtime rd-resource-stickiness rd-migration-threshold"},
		{260001593, 260001522, usual, "the link to a remote node was lost on its way to another member, the move was given up, and orders went nowhere",
			[]int{4, 7, 13, 24}, "link1 g1-0 far2 o-g1-u0 o-u3-u0 +stonith-enabled +dc-deadtime +priority-fencing-delay rd-resource-stickiness rd-migration-threshold"},
		{270000983, 270000983, usual, "a service was removed in maintenance, its node's daemon restarted, and nobody was told that it runs on",
			[]int{1, 3, 7, 9}, "n1 link1 p0 l-p1 +stonith-enabled +dc-deadtime +start-failure-is-fatal +placement-strategy rd-resource-stickiness rd-migration-threshold"},
		{271000026, 271000002, usual, "a promoted instance was restarted for an order's sake, and monitored as promoted before its promotion", nil, ""},
		{301000104, 301000033, usual, "the checker gave a node too little time to return from a view with one that the others did not hear", nil, ""},
		{302001018, 302000468, usual, "the checker gave too little time to a node that was kept out, and kept the others out in turn", nil, ""},
		{302003114, 302000050, usual, "the checker blamed a watchdog that reset a minority just when the others came back", []int{1, 2, 3, 5, 7, 21}, "n6 n3 link1 p0-c l-p0 l-u1 +stonith-enabled +dc-deadtime +priority-fencing-delay +start-failure-is-fatal rd-resource-stickiness rd-migration-threshold"},
		{302005410, 302005410, usual, "a probe took the place of the stop after a migration, which then counted as failed for ever",
			[]int{4, 7, 8, 15, 16, 17, 19, 20, 23, 27, 28, 30, 31}, "u0-c l-p3 +stonith-enabled +dc-deadtime +no-quorum-policy rd-resource-stickiness rd-migration-threshold"},
		{303002223, 303000160, usual, "a view ended while the CIB was sent, and a member had the mandate of a configuration that it lacked", nil, ""},
		{303004215, 303004215, usual, "the source's daemon restarted while a service arrived alive, and it was started a second time",
			[]int{1, 2, 3, 4, 9}, "+stonith-enabled +dc-deadtime +priority-fencing-delay rd-resource-stickiness rd-migration-threshold"},
		{305002569, 305000199, usual, "a machine that was frozen when it was shut down never asked its daemon to leave", nil, ""},
		{306002400, 306002400, usual, "of two nodes one left with a full disk, and came back alone with quorum and an old configuration",
			[]int{3, 7, 8, 13, 15, 21}, "link1 p0 p1 p5 p6-c l-p0 l-p1 c-p2-p1 o-u3-p2 o-p4-p2 c-p5-p0 o-p5-p4 +stonith-enabled +dc-deadtime rd-resource-stickiness rd-migration-threshold"},
		{309001307, 309000609, usual, "a bundle's container in a guest was not looked for when all history was lost, and was started a second time",
			[]int{1, 2, 3, 4}, "link1 p0 g1-0 g1-1 g1-2 o-g1-p0 o-u2-p0 o-p3-p0 c-p3-p0 c-p3-g1 inner-there +stonith-enabled +dc-deadtime +no-quorum-policy rd-resource-stickiness rd-migration-threshold"},
		{310000341, 310000341, usual, "a node that came out of a pause held its own absence against one that had been away before",
			[]int{1, 3, 4, 5, 6}, "n7 n6 link1 c0-c c1-c c2-c c3-c c4-c c5-c c6-c c7-c c8-c +stonith-enabled +dc-deadtime +priority-fencing-delay rd-resource-stickiness rd-migration-threshold"},
		{310000341, 310000341, usual, "a node that had been in a pause took those whom it missed then for ones that come and go", nil, ""},
		{313001858, 313001858, usual, "the checker did not give the alarm of a late restart its minute", nil, ""},
		{314001454, 314000004, usual, "a service was sent alive to a guest that was not connected yet, and then started elsewhere",
			[]int{1, 2, 6, 8, 10, 11, 12, 13, 18}, "link1 p2 boxed o-p2-p0 o-p4-p0 c-p4-p1 o-p4-p3 l-p4 c-p5-p2 o-p5-p4 +stonith-enabled +dc-deadtime +no-quorum-policy +priority-fencing-delay"},
		{317001473, 317001473, usual, "without stickiness a group went to and fro by ever other plans, and nobody was told", nil, ""},
		{317001746, 317001746, usual, "a node that was leaving answered a change of the node list that nobody else got", nil, ""},
		{318004351, 318000035, usual, "a simulated machine booted in just the time that its fencing was delayed, each time", nil, ""},
		{321000093, 321000017, usual, "the checker did not know that a damaged disk can be all that two quorums have in common", nil, ""},
		{322005241, 322000578, usual, "a node that had skipped a view struck a member of the new one for coming and going", nil, ""},
		{404000338, 404000338, drawn, "a service was sent alive to a guest that was being started anew",
			[]int{1, 2, 3, 4, 5, 6, 9, 10, 11, 12, 15, 16}, "boxed inner-there +stonith-enabled +dc-deadtime"},
		{406003790, 406000322, drawn, "a demotion under way hid the promotion, and the plan of a new view promoted another instance",
			[]int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30, 31, 32, 33, 34, 35, 36, 37, 38, 39, 40, 41, 42, 43, 44, 45}, "l-p7 +stonith-enabled +dc-deadtime rd-migration-threshold"},
		{406004571, 406000385, drawn, "the checker did not know that a daemon may be killed between naming a ring and writing the name down",
			[]int{5, 7, 9}, "link1 c0-c p1-c c2-c c3-c l-p1 l-c2 +stonith-enabled +dc-deadtime +priority-fencing-delay rd-resource-stickiness rd-migration-threshold"},
		{408002291, 408002291, drawn, "the checker did not count a killed daemon as the other half of two nodes",
			[]int{3, 4, 7, 12, 22}, "p0 g1-1 c-g1-p0 +stonith-enabled rd-resource-stickiness rd-migration-threshold"},
		{411005198, 411000019, drawn, "the checker did not allow the last result of a node that had said goodbye",
			[]int{3, 4, 5, 8, 10, 11, 12, 17, 18}, "p0 p2 p3-c p4-c far1 far2 o-c1-p0 o-p3-p0 o-p3-p2 l-p3 o-p4-p0 o-p4-c1 o-p4-p2 +stonith-enabled +dc-deadtime rd-resource-stickiness rd-migration-threshold"},
		{413005031, 413005031, drawn, "a member forgot its mandate beside one of an older release, and an older configuration won later",
			[]int{1, 3, 4, 5, 6, 7, 8, 11, 16, 19, 20}, "link2 link1 p0 p1-c g3-1 c-p2-p0 o-g3-p1 o-g3-p2 c-g3-p2 l-g3 +stonith-enabled +dc-deadtime +placement-strategy rd-resource-stickiness rd-migration-threshold"},
		{415000316, 415000065, drawn, "a guest did not answer a daemon that had started again, and what ran in it started elsewhere at once",
			[]int{4, 8}, "n2 link1 p0 p1 p2 inner boxed l-p1 c-p3-p2 inner-there +stonith-enabled +dc-deadtime +no-quorum-policy rd-resource-stickiness"},
		{416004111, 416000082, drawn, "a coordinator that was to fence itself last fenced every node that came back, for ever",
			[]int{1, 4, 8, 9, 11, 12, 17}, "link1 p0-c p1 p2-c c3-c g4-0 g4-1 inner boxed l-p2 inner-there +stonith-enabled +dc-deadtime +placement-strategy rd-resource-stickiness rd-migration-threshold"},
		{419001117, 419000002, drawn, "a simulated probe denied a promotion, of which nobody could know then",
			[]int{3, 6, 8, 12}, "n4 n2 n1 p0-c p1-c p3-c c4-c c5-c l-c4 o-c5-c4 +stonith-enabled +dc-deadtime +start-failure-is-fatal +placement-strategy rd-resource-stickiness rd-migration-threshold"},
		{420007909, 420007909, drawn, "the checker did not count a view that ended before its sync for wait_for_all",
			[]int{13, 14, 15, 18, 26}, "link1 l-p0 +stonith-enabled +priority-fencing-delay rd-resource-stickiness rd-migration-threshold"},
		{502000224, 502000224, drawn, "the checker expected a removed service to be known after all daemons were down",
			[]int{1, 2, 7, 8, 9, 10, 15, 16}, "link1 p0 p1-c p2 +stonith-enabled +dc-deadtime watchdog rd-resource-stickiness rd-migration-threshold"},
		{506001101, 506000039, drawn, "the target's daemon started anew during a live migration, and knew nothing of it when the source had booted",
			[]int{4, 5, 9, 10, 11, 12, 13, 16, 17}, "n3 link1 c1-c p4 +stonith-enabled +dc-deadtime +no-quorum-policy rd-resource-stickiness rd-migration-threshold"},
		{511016040, 511000068, drawn, "one of two nodes kept the other out for coming and going, and was fenced by it",
			[]int{20, 25, 29, 33}, "link1 p0 p1-c g2-0 g2-1 g2-2 p3-c c4-c p5 p6-c l-p1 o-g2-p0 c-g2-p0 o-g2-p1 o-p3-g2 l-p3 o-c4-g2 c-p5-p0 c-p5-g2 o-p6-p5 +stonith-enabled +dc-deadtime +no-quorum-policy +start-failure-is-fatal rd-resource-stickiness rd-migration-threshold"},
	} {
		p := Usual(x.like)
		x.with(&p)
		s := Draw(x.seed, p)
		if x.only != nil {
			s = s.Only(x.only)
		}
		for _, problem := range s.Drop(strings.Fields(strings.ReplaceAll(x.drop, "+", "cib-bootstrap-options-"))).Play().Problems {
			t.Errorf("seed %d (once: %s): %s", x.seed, x.was, problem)
		}
	}
}
