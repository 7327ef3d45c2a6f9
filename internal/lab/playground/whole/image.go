package whole

import (
	"bytes"
	"context"
	"crypto/sha256"
	_ "embed" // the machines' first process
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

//go:embed boot.sh
var bootScript []byte

// Cache keeps kernel and saved states from one playground to the next.
const Cache = "/var/cache/mainstay-playground"

const (
	qemuProgram   = "qemu-system-x86_64"
	kernelPackage = "linux-image-amd64"
	busybox       = "/bin/busybox"
)

// bootModules are in the saved state: the drivers of the machine's devices, and what
// takes an emulated processor seconds to load.
func bootModules() []string {
	return []string{"virtio_pci", "virtio_blk", "virtio_net", "9pnet_virtio", "9p", "crc32c_generic", "ext4", "overlay", "drbd", "xfs"}
}

// Image is what machines start from.
type Image struct {
	Release string // of the kernel
	State   string // file with the memory of a machine that has just booted
	KVM     bool
}

// Modules is the directory of the kernel's modules.
func (i Image) Modules() string { return filepath.Join(Cache, "kernel/lib/modules", i.Release) }

// Prepare returns the image, and makes what the cache lacks of it; step tells of that.
func Prepare(step func(string)) (Image, error) {
	var i Image
	if runtime.GOARCH != "amd64" {
		return i, fmt.Errorf("virtual machines require an amd64 host, but this host is %s", runtime.GOARCH)
	}
	for _, need := range [][2]string{{qemuProgram, "qemu-system-x86"}, {busybox, "busybox-static"}, {"depmod", "kmod"}, {"mke2fs", "e2fsprogs"}} {
		if _, err := exec.LookPath(need[0]); err != nil {
			return i, fmt.Errorf("virtual machines require %s (apt-get install %s): %w", need[0], need[1], err)
		}
	}
	lock, err := lockCache()
	if err != nil {
		return i, fmt.Errorf("%s: %w", Cache, err)
	}
	defer lock.Close()
	if i.Release, err = kernel(step); err != nil {
		return i, fmt.Errorf("prepare the virtual machine kernel: %w", err)
	}
	cpuinfo, err := os.ReadFile("/proc/cpuinfo")
	if err != nil {
		return i, err
	}
	i.KVM = hasKVM(cpuinfo)
	options := kernelOptions + " " + clockOption(cpuinfo)
	version, err := output("", qemuProgram, "--version")
	if err != nil {
		return i, err
	}
	// A state fits only the QEMU and the devices that it was saved with.
	sum := sha256.Sum256(fmt.Append(nil, version, i.Release, i.hardware(), machineDisks(), options, bootScript, bootModules()))
	i.State = filepath.Join(Cache, fmt.Sprintf("state-%x", sum[:8]))
	if _, err := os.Stat(i.State); err == nil {
		return i, nil
	}
	step("booting " + i.Release + " once to save a snapshot in " + Cache)
	if err := i.save(options); err != nil {
		return i, fmt.Errorf("save the virtual machine snapshot: %w", err)
	}
	return i, nil
}

var (
	virtualization = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\b(vmx|svm)\b`) })
	bogoMIPS       = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`bogomips\s*: (\d+)`) })
)

// hasKVM also asks /proc/cpuinfo: a /dev/kvm without the processor's support (PVM) runs only
// kernels that were built for that, and hangs with Debian's.
func hasKVM(cpuinfo []byte) bool {
	return virtualization().Match(cpuinfo) && unix.Access("/dev/kvm", unix.R_OK|unix.W_OK) == nil
}

// clockOption tells the kernel the rate of the time stamp counter, which QEMU passes through
// and which is half the BogoMIPS. On a busy host the kernel's own measurement can be
// ten times too low, and the saved state would keep a clock that runs so much too fast.
func clockOption(cpuinfo []byte) string {
	m := bogoMIPS().FindSubmatch(cpuinfo)
	if m == nil {
		return "tsc=unstable"
	}
	mips, _ := strconv.Atoi(string(m[1]))
	return fmt.Sprintf("tsc=reliable tsc_early_khz=%d", mips*500)
}

// lockCache waits until no other playground fills the cache.
func lockCache() (*os.File, error) {
	if err := os.MkdirAll(Cache, 0o755); err != nil {
		return nil, err
	}
	dir, err := os.Open(Cache)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(dir.Fd()), unix.LOCK_EX); err != nil {
		return nil, errors.Join(err, dir.Close())
	}
	return dir, nil
}

var kernelDependency = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`Depends: linux-image-(\S+)`)
})

// kernel returns the release of the cache's kernel. It unpacks Debian's package and does
// not install it, which would change how this machine boots.
func kernel(step func(string)) (string, error) {
	if found, _ := os.ReadDir(filepath.Join(Cache, "kernel/lib/modules")); len(found) > 0 {
		return found[0].Name(), nil
	}
	text, err := output("", "apt-cache", "depends", kernelPackage)
	m := kernelDependency().FindStringSubmatch(text)
	if m == nil {
		return "", errors.Join(fmt.Errorf("apt cannot find package %s; on Debian, run apt-get update", kernelPackage), err)
	}
	release := m[1]
	step("downloading and unpacking linux-image-" + release)
	work, err := os.MkdirTemp(Cache, "unpack-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(work)
	// Since Debian 13 the modules are below /usr.
	const script = `apt-get download "linux-image-$0" && dpkg-deb -x ./*.deb kernel && { [ -d kernel/lib ] || ln -s usr/lib kernel/lib; } && depmod -b kernel "$0"`
	if _, err := output(work, "sh", "-c", script, release); err != nil {
		return "", fmt.Errorf("%w; try apt-get update", err)
	}
	return release, os.Rename(filepath.Join(work, "kernel"), filepath.Join(Cache, "kernel"))
}

// output runs a program in a directory; an error carries what it said.
func output(dir string, args ...string) (string, error) {
	c := exec.Command(args[0], args[1:]...)
	var said bytes.Buffer
	c.Dir, c.Stderr = dir, &said
	out, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", args[0], err, bytes.TrimSpace(said.Bytes()))
	}
	return string(out), nil
}

// loadOrder lists the files in the output of modprobe --show-depends, each once.
func loadOrder(text string) []string {
	var files []string
	for line := range strings.Lines(text) {
		if f := strings.Fields(line); len(f) > 1 && f[0] == "insmod" && !slices.Contains(files, f[1]) {
			files = append(files, f[1])
		}
	}
	return files
}

// initramfs writes the file of that name into a directory.
func (i Image) initramfs(dir string) error {
	text, err := output("", append([]string{"modprobe", "--dirname", filepath.Join(Cache, "kernel"), "--set-version", i.Release, "--show-depends", "--all"}, bootModules()...)...)
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, "init"), bootScript, 0o755); err != nil {
		return err
	}
	const script = `set -e; mkdir bin modules; cp "$0" bin; n=100
for file; do n=$((n + 1)); cp "$file" "modules/$n-${file##*/}"; done
find init bin modules | "$0" cpio -o -H newc >initramfs`
	_, err = output(dir, append([]string{"sh", "-c", script, busybox}, loadOrder(text)...)...)
	return err
}

// save boots a machine without cables and with empty disks, and keeps its state.
func (i Image) save(options string) error {
	work, err := os.MkdirTemp(Cache, "save-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	if err := i.initramfs(work); err != nil {
		return err
	}
	backends, err := drives(work, work)
	if err != nil {
		return err
	}
	for n := range nics {
		backends = append(backends, "-netdev", fmt.Sprintf("hubport,id=net%d,hubid=%d", n, n))
	}
	ctx, cancel := context.WithTimeout(context.Background(), bootTimeout)
	defer cancel()
	c := i.command(ctx, "template", backends, shares(work, work, work),
		[]string{"-kernel", filepath.Join(Cache, "kernel/boot/vmlinuz-"+i.Release), "-initrd", "initramfs", "-append", options})
	c.Dir = work
	if err := saveWhenReady(c); err != nil {
		return err
	}
	return os.Rename(filepath.Join(work, "state"), i.State)
}
