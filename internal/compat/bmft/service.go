package bmft

import (
	"context"
	"strings"

	"mainstay/internal/text/bounded"
)

// adoptService leaves the start of the service to the cluster. Both nodes ran it on their own
// before, so a node that boots would otherwise start a second copy. Installed is the service's
// resource agent, or "" if the node lacks it.
func (p *pairing) adoptService(ctx context.Context, o *Options, installed string, paired bool) error {
	if o.Service == "" {
		return nil
	}
	_, unit, found := strings.Cut(installed, ":")
	if !found {
		p.Errorf("warning: service %s is not installed on this node\n    remedy: install it or correct --nova_compute, and run the command again\n", o.Service)
		return nil
	}
	if strings.HasSuffix(unit, "nova-compute") && !setsNovaHost("/etc/nova/nova.conf", "/etc/nova/nova-compute.conf") {
		p.Errorf("warning: nova.conf does not set host, so Nova sees two compute services, and a failover leaves the instances unmanaged\n"+
			"    remedy: set \"host = %s\" in [DEFAULT] of /etc/nova/nova.conf on both nodes\n", o.Master.Name)
	}
	command := []string{"systemctl", "disable", unit}
	if o.Self == o.Slave && !paired { // in a running pair, the slave may be the active node
		command = append(command, "--now")
	}
	return runCommand(ctx, command...)
}

// setsNovaHost reports whether one of the files sets host in [DEFAULT].
func setsNovaHost(files ...string) bool {
	for _, file := range files {
		text, _ := bounded.ReadFile(file) // a missing file sets nothing
		section := ""
		for line := range strings.Lines(string(text)) {
			line = strings.TrimSpace(line)
			if strings.HasPrefix(line, "[") {
				section = line
			} else if key, value, _ := strings.Cut(line, "="); section == "[DEFAULT]" && strings.TrimSpace(key) == "host" && value != "" {
				return true
			}
		}
	}
	return false
}
