package procedure

import (
	"fmt"
	"strings"
	"testing"

	"mainstay/ops"
)

func TestChangedReleaseStopsPatch(t *testing.T) {
	for _, c := range []struct {
		name                      string
		reboot, atBoot, losesPeer bool
	}{
		{name: "by the command"},
		{name: "before a reboot", reboot: true},
		{name: "during the reboot", reboot: true, atBoot: true},
		{name: "while the node is needed", reboot: true, losesPeer: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newModel(t, "")
			m.releases = map[string]string{"n1": "Zed", "n2": "Zed", "n3": "Zed"}
			request := ops.StartProcedure{Kind: ops.ProcedurePatch, Command: "upgrade", Reboot: c.reboot}
			m.start(request)
			r := m.finish(func(int, *Record) {
				if m.releases["n3"] == "Zed" && m.runs["n3"] > 0 && (!c.atBoot || m.boots["n3"] > 0) {
					if m.releases["n3"] = "2025.1"; c.losesPeer {
						m.cutPower("n2")
					}
				}
				if m.releases["n3"] != "Zed" && !m.survey().node("n3").Standby {
					t.Fatal("the upgraded node left standby")
				}
			})
			m.expect(r, ops.ProgressFailed, "changed from Zed to 2025.1", "n3")
			if len(m.runs) != 1 {
				t.Errorf("the command ran on %v", m.runs)
			}
			if got := fmt.Sprint(m.plan(request).Obstacles); !strings.Contains(got, "standby with OpenStack 2025.1") {
				t.Errorf("obstacles to a second attempt: %s", got)
			}
		})
	}
}

func TestUnchangedReleasesPass(t *testing.T) {
	m := newModel(t, "")
	m.releases = map[string]string{"n1": "2025.1", "n2": "2024.1", "n3": NoOpenStack}
	m.start(ops.StartProcedure{Kind: ops.ProcedurePatch, Command: "upgrade", Reboot: true})
	m.expect(m.finish(nil), ops.ProgressPassed, "")
}
