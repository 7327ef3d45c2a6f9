package heartbeat

import (
	"fmt"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"
)

// alone are directives whose meaning has no use here, with the reason.
var alone = map[string]string{
	"keepalive": "the heartbeat interval is fixed",
	"warntime":  "late heartbeats are told in the log and in mainstay status",
	"initdead":  "the first start waits until both have seen each other",
	"deadping":  "the time follows from the agent's interval",
	"baud":      "there are no serial links",
	"realtime":  "the daemon asks for what it needs", "rtprio": "the daemon asks for what it needs",
	"debug": "log levels are set in the section logging", "use_logd": "the log goes to the journal",
	"logfacility": "the log goes to the journal", "conn_logd_time": "the log goes to the journal", "debugfile": "there is one log",
	"apiauth": "the API knows its users", "autojoin": "nodes join with a token", "hopfudge": "nothing", "msgfmt": "nothing", "hbgenmethod": "nothing",
	"uuidfrom": "nothing", "compression": "nothing", "compression_threshold": "nothing", "traditional_compression": "nothing", "coredumps": "nothing",
	"enable_time_adjust": "nothing", "memreserve": "nothing", "cluster": "nothing",
}

// hostName is how a node can be called, scriptName how a script.
var (
	hostName = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9.-]*[A-Za-z][A-Za-z0-9.-]*$|^[A-Za-z]$`)
	})
	scriptName = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[A-Za-z0-9_][A-Za-z0-9_@.-]*$`) })
)

// directive takes a line of ha.cf.
func (s *Setup) directive(name string, args []string) error {
	if why, ok := alone[name]; ok {
		s.now("%s", why)
		return nil
	}
	if len(args) == 0 {
		return fmt.Errorf("%q has no value", name)
	}
	switch name {
	case "node":
		for _, n := range args {
			if !hostName().MatchString(n) {
				return fmt.Errorf("%q is no host name", n)
			}
			if s.member(n) == "" {
				s.Nodes = append(s.Nodes, n)
			}
		}
		s.now("nodes of the cluster")
	case "udpport":
		n, err := strconv.Atoi(args[0])
		if err != nil || n < 1 || n > 65535 {
			return fmt.Errorf("%q is no port", args[0])
		}
		s.Port = n
		s.now("port of the links")
	case "deadtime":
		d, err := span(args[0])
		if err != nil {
			return err
		}
		s.Dead = min(max(d, 500*time.Millisecond), 10*time.Minute)
		s.now("stall_tolerance: %d", s.Dead/time.Millisecond)
	case "auto_failback":
		on, ok := truth(args[0])
		if !ok {
			return fmt.Errorf("%q is neither on nor off", args[0])
		}
		s.Failback = on
		s.now("resource-stickiness: services %s", map[bool]string{true: "go back to their node when it returns", false: "stay where they are"}[on])
	case "logfile":
		if !strings.HasPrefix(args[0], "/") || strings.ContainsAny(args[0], "{}") {
			return fmt.Errorf("%q is no path of a file", args[0])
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
			return fmt.Errorf("%s wants a device and an address", name)
		}
		if _, err := netip.ParseAddr(args[1]); err != nil {
			return fmt.Errorf("%q is no address", args[1])
		}
		s.Media = append(s.Media, Medium{Device: args[0], Peer: args[1], note: len(s.Notes) - 1})
	case "bcast":
		for _, dev := range args {
			s.Media = append(s.Media, Medium{Device: dev, note: len(s.Notes) - 1})
		}
	case "mcast", "mcast6":
		s.Media = append(s.Media, Medium{Device: args[0], note: len(s.Notes) - 1})
	case "serial":
		s.open("there are no serial links; give the nodes a second network, or a witness")
	case "ping":
		s.Pinged = append(s.Pinged, args...)
		s.now("resource ping")
	case "ping_group":
		s.Pinged = append(s.Pinged, args[1:]...)
		s.now("resource ping")
	case "respawn":
		if s.Leaves = s.Leaves || strings.HasSuffix(args[len(args)-1], "/ipfail"); strings.HasSuffix(args[len(args)-1], "/ipfail") {
			s.now("a location: resources stay where the outside is reached")
			return nil
		}
		s.open("make a systemd unit of it, enabled on both nodes: %s", strings.Join(args[min(1, len(args)-1):], " "))
	case "watchdog":
		s.open("the daemon feeds it if stonith-watchdog-timeout is set")
	case "stonith", "stonith_host":
		s.Fences = true
		s.open("define the device anew, \"mainstay crm ra list stonith\" shows the agents")
	case "crm", "pacemaker":
		if on, ok := truth(args[0]); on || !ok {
			return fmt.Errorf("this cluster ran Pacemaker, and haresources had no effect; load its CIB with \"mainstay configure load --replace cib.xml\"")
		}
		s.now("nothing")
	default:
		s.open("not known here")
	}
	return nil
}
