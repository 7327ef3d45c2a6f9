package playground

import (
	_ "embed"

	"mainstay/packaging"
)

// systemdScript starts systemd as the first process of a pid namespace in the node.
//
//go:embed files/systemd.sh
var systemdScript string

// unitScript starts and stops the daemon's unit.
//
//go:embed files/unit.sh
var unitScript string

// Where systemd is, what starts it in a node, and what starts the daemon by it.
const (
	systemdPath    = "/lib/systemd/systemd"
	systemdStarter = "/usr/local/sbin/playground-systemd"
	unitStarter    = "/usr/local/sbin/playground-unit"
	programCopy    = "/usr/local/lib/playground/mainstay"
)

// awaitSystemd holds a program back until systemd answers on the node's message bus,
// as a boot would: what the payload looks for must not be missing yet.
const awaitSystemd = `until busctl call org.freedesktop.systemd1 /org/freedesktop/systemd1 org.freedesktop.DBus.Peer Ping >/dev/null 2>&1; do sleep 0.05; done; exec "$0" "$@"`

// installProgram puts the program where the package does. Nothing else that
// this machine starts by itself belongs to a node. SysV links are renamed rather than
// removed, because "systemctl enable" and "disable" fail for a script that has none.
const installProgram = `set -e
rm -rf /etc/systemd/system/*.wants /etc/systemd/system/*.requires
for link in /etc/rc?.d/S*; do [ ! -L "$link" ] || mv "$link" "${link%/*}/K${link##*/S}"; done
ln -sf /lib/systemd/system/multi-user.target /etc/systemd/system/default.target
systemctl mask systemd-logind.service getty.target systemd-udevd.service >/dev/null 2>&1
rm -f ` + packaging.Program + `
cp ` + programCopy + ` ` + packaging.Program

// addSystemd gives a node systemd. It is not the node's pid 1, which the playground
// needs for itself, but pid 1 of a namespace within; its units see the node's files
// and networks. The node daemon runs as its installed unit.
func (p *plan) addSystemd(program string) {
	p.Files = append(p.Files, file{Path: systemdStarter, Mode: 0o755, Text: systemdScript})
	p.System = []string{systemdStarter}
	for i, b := range p.Binds {
		if b.To == programPath { // a package can replace a file, but not a mount
			p.Binds[i] = bind{program, programCopy, true}
		}
	}
	p.Install = append([][]string{{"/bin/sh", "-c", installProgram}}, p.Install...)
	if p.Payload[0] != packaging.Program {
		p.Payload = append([]string{"/bin/sh", "-c", awaitSystemd}, p.Payload...)
		return
	}
	p.Files = append(p.Files,
		file{Path: unitStarter, Mode: 0o755, Text: unitScript},
		file{Path: "/lib/systemd/system/mainstay.service", Mode: 0o644, Text: packaging.Node(packaging.Program)})
	p.Install = append(p.Install, []string{"systemctl", "enable", "mainstay.service"})
	if len(p.Beside) == 0 { // otherwise Corosync runs outside of systemd, which would start a second one
		p.Install = append(p.Install, []string{packaging.Program, "migrate", "switch", "mainstay"})
	}
	p.Payload = []string{unitStarter}
}
