package linux

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
)

// InContainer reports whether this process is outside the machine's initial PID namespace.
func InContainer() bool {
	const initial = "pid:[4026531836]" // a constant of the kernel
	namespace, err := os.Readlink("/proc/self/ns/pid")
	return err == nil && namespace != initial
}

// ObtainRealtimeBudget moves this process to the root of the version 1 CPU controller if its group has
// no real-time budget. With CONFIG_RT_GROUP_SCHED, as in RHEL 8, that is true of every service once
// any unit enables the controller. systemd tracks processes in another hierarchy, and is not affected.
func ObtainRealtimeBudget() error {
	if InContainer() { // its limits are deliberate
		return nil
	}
	return leaveGroupWithoutBudget("/proc/self/cgroup", "/sys/fs/cgroup/cpu")
}

func leaveGroupWithoutBudget(membership, controller string) error {
	groups, _ := os.ReadFile(membership) // absent without control groups
	for line := range strings.Lines(string(groups)) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(fields) < 3 || !slices.Contains(strings.Split(fields[1], ","), "cpu") {
			continue
		}
		budget, _ := os.ReadFile(controller + fields[2] + "/cpu.rt_runtime_us") // absent if none is needed
		if strings.TrimSpace(string(budget)) != "0" {
			return nil
		}
		if err := os.WriteFile(controller+"/cgroup.procs", []byte(strconv.Itoa(os.Getpid())), 0o644); err != nil {
			return fmt.Errorf("cannot leave the CPU control group %s, which has no real-time budget: %w",
				fields[2], err)
		}
	}
	return nil
}
