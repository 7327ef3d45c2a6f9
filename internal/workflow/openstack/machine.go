package openstack

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"mainstay/blueprint"
)

// inspectMachine describes this host, or the image below root.
func inspectMachine(ctx context.Context, root string) (blueprint.Machine, error) {
	drbd9, err := hasDRBD9(ctx, root)
	if err != nil {
		return blueprint.Machine{}, err
	}
	m := blueprint.Machine{DRBD9: drbd9, CinderVolumeGroup: hasCinderVolumeGroup(root)}
	m.RabbitMQ, m.RabbitMQMinor = findRabbitMQ(root)
	if root == "" {
		_, err := os.Stat("/sys/module/apparmor")
		m.NoAppArmor, m.CPUs = err != nil, runtime.NumCPU()
	}
	return m, nil
}

// findRabbitMQ returns the version of the installed RabbitMQ, or zeros.
func findRabbitMQ(root string) (major, minor int) {
	entries, _ := os.ReadDir(filepath.Join(root+"/", "usr/lib/rabbitmq/lib")) // absent if not installed
	for _, e := range entries {
		var x, y int
		if _, err := fmt.Sscanf(e.Name(), "rabbitmq_server-%d.%d", &x, &y); err == nil && (x > major || x == major && y > minor) {
			major, minor = x, y
		}
	}
	return major, minor
}

// hasDRBD9 reports whether the kernel module is DRBD 9. An image has it if it has the DKMS source.
func hasDRBD9(ctx context.Context, root string) (bool, error) {
	if root != "" {
		found, _ := filepath.Glob(filepath.Join(root, "usr/src/drbd-9.*"))
		return len(found) > 0, nil
	}
	out, err := runCommand(ctx, commandTimeout, "", "drbdadm", "--version")
	if errors.Is(err, context.DeadlineExceeded) { // any other error means that DRBD is not installed
		return false, fmt.Errorf("run drbdadm --version: %w", err)
	}
	return strings.Contains(string(out), "DRBD_KERNEL_VERSION=9."), nil
}
