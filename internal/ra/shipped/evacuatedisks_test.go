package shipped

import (
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/internal/ra/nova/novatest"
)

const diskWarning = "may delete the only disks of compute1-1"

// returnAfterInterruption has compute1 return while no host has room for its instance, whose
// earlier evacuations have these states.
func returnAfterInterruption(t *testing.T, states ...string) (*office, *novatest.Cloud) {
	o, cloud := startEvacuator(t, 1, "compute1", "compute2")
	cloud.Hosts["compute2"].Full, cloud.Hosts["dead"] = true, &novatest.Host{Dead: true}
	record := func(status string, at time.Time) {
		cloud.Migrations = append(cloud.Migrations, &novatest.Migration{Instance: "compute1-1", Source: "compute1",
			Destination: "dead", Status: status, Created: at, Updated: at})
	}
	for _, status := range states {
		record(status, time.Now().Add(-time.Hour))
	}
	for range 10 {
		record("error", time.Now())
	}
	o.recordFencing("compute1")
	o.board.online["compute1"] = true
	return o, cloud
}

func (o *office) wantHeld(node string, held bool) {
	o.t.Helper()
	if (o.board.notes[node] != "") != held {
		o.t.Fatalf("attributes %v, want %s held=%t: %s", o.board.notes, node, held, &o.said)
	}
}

func ageEvacuations(cloud *novatest.Cloud, d time.Duration) {
	cloud.Change(func() {
		for _, m := range cloud.Migrations {
			m.Created, m.Updated = m.Created.Add(-d), m.Updated.Add(-d)
		}
	})
}

func TestOpenEvacuationHoldsHost(t *testing.T) {
	for _, status := range []string{"accepted", "pre-migrating", "done"} {
		o, cloud := returnAfterInterruption(t, status)
		o.monitor(agent.Degraded, diskWarning)
		cloud.Change(func() { cloud.CellDown = true })
		o.monitor(agent.Degraded, "unreachable")
		cloud.Change(func() { cloud.CellDown = false })
		o.wantHeld("compute1", true)

		cloud.CloseEvacuations("compute1-1")
		o.monitor(agent.OK, "not evacuated: compute1-1")
		o.startCompute(cloud, "compute1")
		o.monitor(agent.OK, "")
		if o.wantInService(cloud, "compute1"); cloud.Instances[0].Destroyed {
			t.Errorf("%s: the instance was destroyed", status)
		}
	}
}

func TestEvacuationHoldsOnlyForLocalDisks(t *testing.T) {
	for _, c := range []struct {
		status, shared, task string
		volume               bool
		ephemeral            int
		want                 agent.Code
	}{
		{status: "completed"},
		{status: "accepted", shared: "true"},
		{status: "accepted", task: "deleting"},
		{status: "accepted", volume: true},
		{status: "accepted", volume: true, ephemeral: 1, want: agent.Degraded},
	} {
		o, cloud := returnAfterInterruption(t, c.status)
		i := cloud.Instances[0]
		o.env["OCF_RESKEY_shared_disks"], i.Task, i.BootsFromVolume, i.Ephemeral = c.shared, c.task, c.volume, c.ephemeral
		o.monitor(c.want, "")
		o.wantHeld("compute1", c.want != agent.OK)
	}
}

// Disabling a host changes its record as a report of nova-compute does.
func TestEvacuationHoldSurvivesAdministration(t *testing.T) {
	o, cloud := returnAfterInterruption(t, "pre-migrating")
	o.monitor(agent.Degraded, diskWarning)
	cloud.Change(func() { cloud.Hosts["compute1"].Changed = time.Now().Add(2 * time.Second) })
	o.monitor(agent.Degraded, "fence the node to resume")
	o.wantHeld("compute1", true)
}

func TestEvacuationHoldSurvivesAmbiguousName(t *testing.T) {
	o, cloud := startEvacuator(t, 1, "compute1.a", "compute2")
	cloud.DropRequests, cloud.Hosts["compute1.a"].Off = true, true
	o.recordFencing("compute1")
	o.monitor(agent.OK, "evacuating 1 instances")
	cloud.Change(func() { cloud.Hosts["compute1.b"] = &novatest.Host{} })
	o.board.online["compute1"] = true
	o.monitor(agent.Degraded, "set the parameter domain")
	o.wantHeld("compute1", true)
}

// Version 0.1.0 or an operator has released the host.
func TestEvacuatorRestartsNothingOntoOpenRecord(t *testing.T) {
	o, cloud := returnAfterInterruption(t, "accepted", "accepted")
	o.env["OCF_RESKEY_shared_disks"] = "true"
	o.monitor(agent.OK, "")
	o.env["OCF_RESKEY_shared_disks"] = "false"
	o.startCompute(cloud, "compute1")
	o.monitor(agent.Degraded, diskWarning)
	o.wantHeld("compute1", false)
}

// After a power loss during a rebuild, the only two hosts must not wait for each other.
func TestEvacuationAcrossSecondFencing(t *testing.T) {
	o, cloud := startEvacuator(t, 1, "compute1", "compute2")
	cloud.Rebuild = time.Hour
	o.recordFencing("compute1")
	o.monitor(agent.OK, "evacuating 1 instances")
	ageEvacuations(cloud, 5*time.Minute) // to before the fencing
	if o.monitor(agent.OK, "evacuating 1 instances"); len(cloud.Migrations) != 1 {
		t.Fatalf("a rebuild in progress was repeated: %q", cloud.Journal())
	}
	cloud.Change(func() { cloud.Hosts["compute2"].Dead, cloud.Rebuild = true, 0 })
	o.recordFencing("compute2")
	o.board.online["compute1"] = true
	o.monitor(agent.OK, "")
	o.wantHeld("compute2", false)
	ageEvacuations(cloud, 5*time.Minute)
	o.startCompute(cloud, "compute2")
	o.monitor(agent.Degraded, diskWarning)
	o.wantInService(cloud, "compute2")
	o.monitor(agent.OK, "evacuating 1 instances")
	o.monitor(agent.OK, "")
	o.wantHeld("compute1", false)
}

func TestEvacuationScope(t *testing.T) {
	o, cloud := startEvacuator(t, 1, "compute1", "compute2")
	cloud.Marked["image7"], cloud.Images["image7"] = true, novatest.Image{Owner: "2", Visibility: "public"}
	o.monitor(agent.Degraded, "set evacuation_scope")
	o.env["OCF_RESKEY_evacuation_scope"] = "some"
	o.want("NovaEvacuate", "validate-all", agent.NotConfigured)
	o.env["OCF_RESKEY_evacuation_scope"] = "marked"
	o.monitor(agent.OK, "")
	o.recordFencing("compute1")
	o.monitor(agent.Degraded, "compute1-1 (compute1-1): it is not marked")
	o.board.online["compute1"] = true
	o.monitor(agent.OK, "not evacuated")
	o.wantHeld("compute1", false)
}

func TestEvacuationHoldsDestinationOfUncleanSource(t *testing.T) {
	o, cloud := startEvacuator(t, 1, "compute1", "compute2", "compute3")
	cloud.Hosts["compute2"].Dead = true
	o.recordFencing("compute1")
	o.monitor(agent.OK, "evacuating 1 instances")
	ageEvacuations(cloud, 5*time.Second)
	o.recordFencing("compute2")
	o.board.unclean = []string{"compute1"}
	o.monitor(agent.OK, "waiting for fencing")
	o.wantHeld("compute2", true)

	o.board.unclean = nil
	o.monitor(agent.OK, "compute1: evacuating 1 instances")
	o.monitor(agent.OK, "")
	o.wantHeld("compute1", false)
	o.wantHeld("compute2", false)
}

// A tenant can give an image to the operator's project, but cannot publish it.
func TestEvacuationWarnsOfUnpublishedImage(t *testing.T) {
	for owner, want := range map[string]bool{"1": true, novatest.BootstrapProject: true, "2": false} {
		o, cloud := startEvacuator(t, 1, "compute1")
		cloud.Marked["image7"], cloud.Images["image7"] = true, novatest.Image{Owner: owner, Visibility: "shared"}
		if o.monitor(agent.OK, ""); strings.Contains(o.board.said, "image7 is not public") != want {
			t.Errorf("owner %s: attribute %q, want warning=%t", owner, o.board.said, want)
		}
		cloud.Change(func() { clear(cloud.Marked) })
		o.backdateAccountCheck(2 * time.Minute)
		if o.monitor(agent.OK, ""); o.board.said != "" {
			t.Errorf("owner %s: the warning remains: %s", owner, o.board.said)
		}
		o.board.said = "not evacuated"
		o.backdateAccountCheck(2 * time.Minute)
		o.monitor(agent.OK, "not evacuated")
	}
}

func TestEvacuationScopeWarningKeepsSuccessTime(t *testing.T) {
	o, cloud := startEvacuator(t, 1, "compute1")
	cloud.Marked["image7"], cloud.Images["image7"] = true, novatest.Image{Owner: "2", Visibility: "public"}
	o.monitor(agent.Degraded, "set evacuation_scope")
	logins := cloud.Logins
	if o.monitor(agent.Degraded, "set evacuation_scope"); cloud.Logins != logins {
		t.Fatal("the next monitor logged in again")
	}
	away := httptest.NewServer(http.HandlerFunc(novatest.Away))
	defer away.Close()
	working := o.env["OCF_RESKEY_auth_url"]
	o.env["OCF_RESKEY_auth_url"] = away.URL
	o.backdateAccountCheck(2 * time.Minute)
	o.monitor(agent.Degraded, "set evacuation_scope")
	o.backdateAccountCheck(4 * time.Minute)
	o.monitor(agent.Degraded, "could not be evacuated")

	o.env["OCF_RESKEY_auth_url"] = working
	cloud.Change(func() { clear(cloud.Marked) })
	o.monitor(agent.OK, "")
	o.monitor(agent.OK, "")
}

func (o *office) backdateAccountCheck(age time.Duration) {
	o.t.Helper()
	err := filepath.WalkDir(o.env["HA_RSCTMP"], func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		copy(text, time.Now().Add(-age).UTC().Format(time.RFC3339))
		return os.WriteFile(path, text, 0o644)
	})
	if err != nil {
		o.t.Fatal(err)
	}
	o.backdateStart()
}
