package qemu

import (
	"fmt"
	"testing"

	"mainstay/internal/adapter/qmp"
	"mainstay/internal/check/need"
)

// Firmware and kernels turn off bus mastering while they probe a device. A checkpoint can then
// move the secondary past the instruction that turns it on again.
func TestProbeDoesNotDisableDevices(t *testing.T) {
	const binary = "qemu-system-x86_64"
	need.Programs(t, binary)
	args := append(Config{MAC: "52:54:00:12:34:56"}.deviceArgs(),
		"-S", "-accel", "tcg", "-netdev", "hubport,id=net,hubid=0", "-blockdev", "null-co,node-name=disk")
	p, err := launch(t.Context(), binary, args, t.Output(), func(qmp.Event) {})
	if err != nil {
		t.Fatal(err)
	}
	defer p.kill()

	var devices []struct{ Name, Path string }
	if err := p.query(t.Context(), "x-query-virtio", &devices); err != nil || len(devices) != 2 {
		t.Fatalf("devices: %v, %v", devices, err)
	}
	for slot := range 32 {
		const commandRegister = 1<<31 | 4
		err := p.run(t.Context(),
			command{"human-monitor-command", object{"command-line": fmt.Sprintf("o /w 0xcf8 %#x", commandRegister|slot<<11)}},
			command{"human-monitor-command", object{"command-line": "o /h 0xcfc 0"}})
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, d := range devices {
		status := struct{ Disabled bool }{true}
		if err := p.Execute(t.Context(), "x-query-virtio-status", object{"path": d.Path}, &status); err != nil || status.Disabled {
			t.Errorf("%s: %+v, %v", d.Name, status, err)
		}
	}
}
