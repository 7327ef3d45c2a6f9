package blueprint

import (
	"slices"
	"strconv"
)

// spice is the service that adds SPICE consoles. The noVNC proxy keeps running, because an
// instance gets a SPICE display only at its next hard reboot.
const (
	spice     = "nova-spice"
	spicePort = 6082
)

func spiceService() service {
	proxy := program{"nova", novaConf}.api("nova-spicehtml5proxy", "Nova's SPICE console", spicePort, "", "", frontend{name: spice})
	proxy.packages = []string{"nova-consoleproxy", "spice-html5"}
	return service{name: spice, optional: true, needs: []string{"nova"}, daemons: []Daemon{proxy},
		files: func(*site) []File {
			// Debian's init script runs only one of the two proxies.
			return []File{unitFile("nova-spicehtml5proxy.service.d/openstack.conf",
				"[Service]\nExecStart=\nExecStart=/usr/bin/nova-spicehtml5proxy --config-file=/etc/nova/nova.conf\n")}
		}}
}

// spiceSettings are those of nova.conf, for the proxy and for nova-compute.
func (s *site) spiceSettings() []setting {
	if !s.Has(spice) {
		return in("spice", "enabled", "false")
	}
	return in("spice", "enabled", "true", "html5proxy_host", s.listens(), "html5proxy_port", strconv.Itoa(spicePort),
		"html5proxy_base_url", s.outer(spicePort)+"/spice_auto.html", "server_listen", "$my_ip", "server_proxyclient_address", "$my_ip")
}

// Debian's package of the consoles runs a proxy for serial consoles, which the cluster does not manage.
const (
	serialProxy = "nova-serialproxy"
	serialPort  = 6083
)

// restartPackagedProxies returns the command that makes the proxies outside the cluster read their
// settings. The package has started them on all addresses. The unused SPICE proxy then exits.
func (c *Cloud) restartPackagedProxies() []string {
	const script = `for unit; do ! systemctl --quiet is-active "$unit" || systemctl --no-block restart "$unit"; done`
	command := []string{"sh", "-ec", script, "sh", serialProxy}
	if !c.Has(spice) && !slices.Contains(c.Retained, spice) {
		command = append(command, spiceService().daemons[0].Units...)
	}
	return command
}
