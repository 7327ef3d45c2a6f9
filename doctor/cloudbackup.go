package doctor

import (
	"fmt"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/pure/cloudbackup"
)

// The checks of a generated cloud's backups.
const (
	backupAge    Check = "backup-age"
	backupFailed Check = "backup-failed"
	computeHeld  Check = "compute-held"
)

func listBackupWarnings() []record {
	return []record{
		{computeHeld, ":NODE", "The compute host is [held since a restore](openstack-backup.md#resolve-differences)."},
		{backupFailed, "", "The last scheduled [backup of the cloud](openstack-backup.md) failed."},
		{backupAge, "", "The cloud has a backup schedule, but no backup within one and a half intervals."},
	}
}

func (d *diagnosis) checkCloudBackup() {
	if d.config.Resource(blueprint.KeysResource) == nil {
		return
	}
	for _, host := range cloudbackup.ListHeld(d.state.CIB) {
		d.report(computeHeld, host, host+" is held since the restore of the control plane",
			"Its instances cannot be managed, and no failed host is evacuated.", `Run "mainstay openstack reconcile".`)
	}
	const fix = `Run "mainstay openstack backup", and check "journalctl -u openstack-backup" on the controllers.`
	r := cloudbackup.ReadRecord(d.state.CIB)
	summary, loss := "the cloud has no backup", "The cloud could not be restored if all controllers were lost."
	if !r.Saved.IsZero() {
		summary = fmt.Sprintf("the last backup of the cloud is %s old: %s", formatBackupAge(d.in.Now.Sub(r.Saved)),
			r.Place)
		loss = "A restore would lose all later changes."
	}
	if r.Failure != "" {
		d.report(backupFailed, "", "the scheduled backup failed on "+r.Failure, loss, fix)
	}
	if r.IsOverdue(d.in.Now) {
		d.report(backupAge, "", summary, loss, fix)
	} else {
		d.note(backupAge, "", summary, loss)
	}
}

func formatBackupAge(age time.Duration) string {
	switch hours := int(age.Hours()); {
	case hours >= 48:
		return fmt.Sprintf("%d days", hours/24)
	case hours >= 2:
		return fmt.Sprintf("%d hours", hours)
	}
	return fmt.Sprintf("%d min", max(int(age.Minutes()), 0))
}
