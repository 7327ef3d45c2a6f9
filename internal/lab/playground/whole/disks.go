package whole

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// disk is one of a machine's disks.
type disk struct {
	name   string // in /dev
	size   int64
	shared bool // with all machines
}

// systemDisk takes what a machine writes to its root file system.
const systemDisk = "vdf"

// machineDisks lists the disks in the order in which the kernel names them.
func machineDisks() []disk {
	const own, shared = 512 << 20, 16 << 20
	return []disk{{"vda", own, false}, {"vdb", own, false}, {"vdc", shared, true}, {"vdd", shared, true}, {"vde", shared, true}, {systemDisk, 2 << 30, false},
		{"vdg", own, true}}
}

func diskFile(dir, name string) string { return filepath.Join(dir, name+".img") }

// drives makes the files of the disks that are missing, and returns QEMU's options for all.
// A power cut ends QEMU, not the kernel around it, so what reached a disk stays without a flush.
func drives(own, shared string) ([]string, error) {
	var args []string
	for _, d := range machineDisks() {
		dir := own
		if d.shared {
			dir = shared
		}
		f, err := os.OpenFile(diskFile(dir, d.name), os.O_CREATE|os.O_WRONLY, 0o600)
		if err != nil {
			return nil, err
		}
		if err := errors.Join(f.Truncate(d.size), f.Close()); err != nil {
			return nil, err
		}
		args = append(args, "-drive", fmt.Sprintf("if=none,id=%s,format=raw,cache=unsafe,file.locking=off,file=%s", d.name, f.Name()))
	}
	return args, nil
}

// The system disk begins with a copy of what agents start all the time. Each open and each
// symbolic link over 9p is a round trip to QEMU, which triples the time of a short process.
const (
	busyPackages = "libc6 libc-bin libtinfo6 libselinux1 libpcre2-8-0 libacl1 libattr1 libgmp10 libblkid1 libmount1 " +
		"bash dash coreutils sed grep mawk util-linux mount bsdutils drbd-utils " +
		"dlm-controld libdlm3 libdlmcontrol3 lvm2 dmsetup libdevmapper1* libdevmapper-event* libaio1 libedit2 libbsd0 libmd0 libudev1 libsystemd0 libcap2 libgcrypt20 libgpg-error0 liblzma5 libzstd1 liblz4-1"
	// With systemd, a machine may also run Pacemaker, whose tools load some fifty libraries.
	busySystemdPackages = "systemd libsystemd0 libsystemd-shared libdbus-1-3 libssl3 libcap2 libgcrypt20 libgpg-error0 liblzma5 libzstd1 liblz4-1 " +
		"zlib1g libbz2-1.0 libuuid1 libxml2 libxslt1.1 libicu72 libstdc++6 libgcc-s1 libglib2.0-0 libgnutls30 libnettle8 libhogweed6 libp11-kit0 " +
		"libtasn1-6 libidn2-0 libunistring2 libffi8 libqb100 perl-base pacemaker pacemaker-cli-utils libcib* libcrm* liblrmd* libpe-* libpacemaker* libstonithd*"
	busyFiles = "/bin /sbin /lib /lib64 /etc/ld.so.cache /usr/sbin/mainstay"
)

// install makes the system disk at a machine's first boot.
func install(dir string, systemd bool) error {
	image := diskFile(dir, systemDisk)
	if _, err := os.Stat(image); err == nil {
		return nil
	}
	work, err := os.MkdirTemp("", "system-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	packages := busyPackages
	if systemd {
		packages += " " + busySystemdPackages
	}
	listed, _ := output("", "sh", "-fc", "dpkg-query -L $(dpkg-query -W -f '${binary:Package} ' "+packages+") || true") // what is not installed is not needed
	var files []string
	for _, path := range strings.Fields(busyFiles + " " + listed) {
		parent, err := filepath.EvalSymlinks(filepath.Dir(path))
		path = filepath.Join(parent, filepath.Base(path))
		if info, missing := os.Lstat(path); err == nil && missing == nil && !info.IsDir() && !strings.HasPrefix(path, "/usr/share/") && !strings.Contains(path, "/gconv/") {
			files = append(files, path[1:])
		}
	}
	slices.Sort(files)
	// The image gets its name when it is complete: the power may be cut at any time.
	const script = `mkdir upper work && tar -C / -cf - "$@" | tar -C upper -xf - &&
mke2fs -q -t ext4 -b 4096 -E lazy_journal_init -d . -F "$0.new" 2G && mv "$0.new" "$0"`
	_, err = output(work, append([]string{"sh", "-c", script, image}, slices.Compact(files)...)...)
	return err
}
