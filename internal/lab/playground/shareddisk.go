package playground

import (
	"context"
	"fmt"

	"golang.org/x/sys/unix"
)

// formatSharedDisks gives all nodes the two devices, and prepares them as docs/openstack.md
// describes.
const formatSharedDisks = `cd ` + sharedDir + `
mknod database-disk b %s
mknod queue-disk b %s
mkfs.ext4 -q database-disk; mount database-disk /mnt; chown mysql:mysql /mnt
mariadb-install-db --user=mysql --datadir=/mnt --skip-test-db; umount /mnt
mkfs.ext4 -q queue-disk; mount queue-disk /mnt; chown rabbitmq:rabbitmq /mnt; umount /mnt
`

// prepareSharedDisks formats the disks of an active/passive cloud.
func (r *Room) prepareSharedDisks(ctx context.Context) error {
	if !r.cloud.Passive {
		return nil
	}
	var numbers []any
	for _, device := range []string{r.opts.DatabaseDisk, r.opts.QueueDisk} {
		var info unix.Stat_t
		if err := unix.Stat(device, &info); err != nil {
			return fmt.Errorf("shared disk %q: %w", device, err)
		}
		if info.Mode&unix.S_IFMT != unix.S_IFBLK {
			return fmt.Errorf("shared disk %s is not a block device", device)
		}
		numbers = append(numbers, fmt.Sprintf("%d %d", unix.Major(info.Rdev), unix.Minor(info.Rdev)))
	}
	_, err := r.Exec(ctx, nodeName(1), "/bin/sh", "-ec", fmt.Sprintf(formatSharedDisks, numbers...))
	return err
}
