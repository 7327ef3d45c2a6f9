package heartbeat

import (
	"fmt"
	"net/netip"
	"path"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode"
)

// alone are directives whose meaning has no use here, with the reason.
var alone = map[string]string{
	"keepalive": "ignored: the heartbeat interval is fixed",
	"warntime":  "ignored: late heartbeats are reported in the log and by mainstay status",
	"initdead":  "ignored: at the first start, the cluster waits until both nodes have joined",
	"baud":      "ignored: serial links are not supported",
	"realtime":  "ignored: the daemon sets its own scheduling priority", "rtprio": "ignored: the daemon sets its own scheduling priority",
	"debug": "ignored: set log levels in the logging section", "use_logd": "ignored: logs go to the journal",
	"logfacility": "ignored: logs go to the journal", "conn_logd_time": "ignored: logs go to the journal", "debugfile": "ignored: debug messages go to the main log",
	"apiauth": "ignored: the API authenticates users itself", "hopfudge": "ignored", "msgfmt": "ignored", "hbgenmethod": "ignored",
	"uuidfrom": "ignored", "compression": "ignored", "compression_threshold": "ignored", "traditional_compression": "ignored", "coredumps": "ignored",
	"enable_time_adjust": "ignored", "memreserve": "ignored", "cluster": "ignored",
	"crm_daemon_dir": "ignored", "crmd_spawns_pengine": "ignored", "coreroot": "ignored", "use_apphbd": "ignored", "log_badpack": "ignored", "syslogmsgfmt": "ignored",
	"max_rexmit_delay": "ignored", "normalpoll": "ignored", "record_config_changes": "ignored", "record_pengine_inputs": "ignored", "enable_config_writes": "ignored",
}

// hostName is how a node can be called, scriptName how a script.
var (
	hostName = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_.-]*$`)
	})
	scriptName = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[A-Za-z0-9_][A-Za-z0-9_@.-]*$`) })
)

// isHostName also rules out what only looks like an address.
func isHostName(name string) bool {
	return hostName().MatchString(name) && strings.ContainsFunc(name, unicode.IsLetter)
}

// directive takes a line of ha.cf.
func (s *Setup) directive(name string, args []string) error {
	if why, ok := alone[name]; ok {
		s.now("%s", why)
		return nil
	}
	if len(args) == 0 {
		return fmt.Errorf("%q requires a value", name)
	}
	switch name {
	case "node":
		for _, n := range args {
			if !isHostName(n) {
				return fmt.Errorf("invalid host name %q", n)
			}
			if s.member(n) == "" {
				s.Nodes = append(s.Nodes, n)
			}
		}
		s.now("cluster nodes")
	case "udpport":
		n, err := strconv.Atoi(args[0])
		if err != nil || n < 1 || n > 65535 {
			return fmt.Errorf("invalid port %q", args[0])
		}
		s.Port = n
		s.now("UDP port of the cluster links")
	case "deadtime":
		d, err := span(args[0])
		if err != nil {
			return err
		}
		s.Dead = min(max(d, 500*time.Millisecond), 10*time.Minute)
		s.now("stall_tolerance: %d", s.Dead/time.Millisecond)
	case "auto_failback", "nice_failback":
		on, ok := truth(args[0])
		on = on == (name == "auto_failback")
		if !ok {
			return fmt.Errorf("invalid value %q: expected on or off", args[0])
		}
		s.Failback = on
		s.now("resource-stickiness: resources %s", map[bool]string{true: "fail back when their preferred node rejoins", false: "do not fail back"}[on])
	case "logfile":
		if args[0] == "/dev/null" {
			s.now("ignored: the daemon logs to its default file")
			return nil
		}
		if !strings.HasPrefix(args[0], "/") || strings.ContainsAny(args[0], "{}") {
			return fmt.Errorf("invalid file path %q", args[0])
		}
		s.Log = args[0]
		s.now("logfile")
	default:
		return s.around(name, args)
	}
	return nil
}

// truth reads yes and no as ha.cf writes them.
func truth(word string) (on, ok bool) {
	switch strings.ToLower(word) {
	case "on", "true", "yes", "y", "1", "legacy":
		return true, true
	case "off", "false", "no", "n", "0":
		return false, true
	}
	return false, false
}

// around takes what ha.cf says of networks, devices and other programs.
func (s *Setup) around(name string, args []string) error {
	switch name {
	case "ucast", "ucast6":
		if len(args) != 2 {
			return fmt.Errorf("%s requires a device and an address", name)
		}
		if _, err := netip.ParseAddr(args[1]); err != nil && !isHostName(args[1]) {
			return fmt.Errorf("invalid address %q", args[1])
		}
		s.Media = append(s.Media, Medium{Device: args[0], Peer: args[1], note: len(s.Notes) - 1})
	case "bcast":
		for _, dev := range args {
			s.Media = append(s.Media, Medium{Device: dev, note: len(s.Notes) - 1})
		}
	case "mcast", "mcast6":
		s.Media = append(s.Media, Medium{Device: args[0], note: len(s.Notes) - 1})
	case "serial":
		s.open("serial links are not supported; add a second network or a quorum device (mainstay witness)")
	case "autojoin":
		if args[0] == "none" {
			s.now("ignored")
			return nil
		}
		s.autojoin = args[0]
		s.open("ha.cf need not list all nodes; compare the nodelist with /var/lib/heartbeat/hostcache, and add missing nodes with \"mainstay invite\"")
	default:
		return s.services(name, args)
	}
	return nil
}

// services takes the directives about ping nodes, fencing and other programs.
func (s *Setup) services(name string, args []string) error {
	switch name {
	case "deadping":
		d, err := span(args[0])
		if err != nil {
			return err
		}
		s.DeadPing = d
		s.now("dampen parameter of the ping resources")
	case "hbaping":
		s.open("Fibre Channel ping nodes are not supported; monitor the storage with a resource, such as ocf:heartbeat:storage-mon")
	case "quorum_server":
		s.open("set up a quorum device (mainstay witness)")
	case "env":
		s.open("if agents need this variable, set it with \"systemctl edit mainstay\"")
	case "ping", "ping6":
		s.Pinged = append(s.Pinged, args...)
		s.now("resource \"ping\"")
	case "ping_group":
		if len(args) < 2 {
			return fmt.Errorf("%s requires a name and an address", name)
		}
		s.PingGroups = append(s.PingGroups, PingGroup{args[0], args[1:]})
		s.now("a ping resource; the group counts as reachable if any of its hosts is")
	case "respawn", "failfast":
		if len(args) > 1 && path.Base(args[1]) == "ipfail" {
			if s.Leaves {
				s.now("ignored: it is a duplicate")
				return nil
			}
			s.Leaves, s.ipfail = true, len(s.Notes)-1
			return nil
		}
		s.open("create a systemd unit for this command and enable it on both nodes: %s", strings.Join(args[min(1, len(args)-1):], " "))
	case "watchdog":
		s.open("set stonith-watchdog-timeout to make the daemon use the watchdog")
	case "stonith", "stonith_host":
		s.Fences = true
		s.open("configure the fence device again; \"mainstay crm ra list stonith\" lists the fence agents")
	case "crm", "pacemaker":
		on, ok := truth(args[0])
		if s.Pacemaker = on || !ok; s.Pacemaker {
			s.open("the resources are in Pacemaker's CIB; save it with \"cibadmin -Q >cib.xml\", and load it with \"mainstay configure load --replace cib.xml\"")
			return nil
		}
		s.now("ignored")
	default:
		s.open("unknown directive")
	}
	return nil
}
