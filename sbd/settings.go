package sbd

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Settings are sbd's, as its configuration file and environment have them. Others that sbd
// knows have nothing to set here: the disks say the timeouts (SBD_WATCHDOG_TIMEOUT), and
// there is no second program to wait for (SBD_SYNC_RESOURCE_STARTUP).
type Settings struct {
	Devices   []string // SBD_DEVICE
	Cluster   bool     // SBD_PACEMAKER: the cluster's word counts, too
	Clean     bool     // SBD_STARTMODE=clean: a node that was fenced does not start
	Delay     Delay    // SBD_DELAY_START
	Watchdog  string   // SBD_WATCHDOG_DEV; NoWatchdog: none is used
	OnTimeout Ending   // SBD_TIMEOUT_ACTION
	Options   string   // SBD_OPTS
}

// NoWatchdog is the device that stands for none.
const NoWatchdog = "/dev/null"

// MaxDevices is how many disks there may be.
const MaxDevices = 3

// Delay is how long a node waits before it joins, so that others that fence it are done.
type Delay struct {
	Wanted bool
	Time   time.Duration // 0: msgwait
}

// Of is the delay on disks with a msgwait.
func (d Delay) Of(msgwait time.Duration) time.Duration {
	switch {
	case !d.Wanted:
		return 0
	case d.Time > 0:
		return d.Time
	}
	return msgwait
}

// Ending is how a node ends itself: after its disks are written or not, and by what.
type Ending struct {
	Flush   bool
	Message Message // Reset, Off or Crashdump
}

// DefaultSettings are those where nothing is set.
func DefaultSettings() Settings {
	return Settings{Cluster: true, Watchdog: "/dev/watchdog", OnTimeout: Ending{true, Reset}}
}

// ReadSettings reads settings by name; get returns "" for one that is not set.
func ReadSettings(get func(name string) string) (Settings, error) {
	s := DefaultSettings()
	unquoted := strings.NewReplacer(`"`, "", "'", "") // items of these lists may be quoted one by one
	s.Devices = Devices(unquoted.Replace(get("SBD_DEVICE")))
	s.Options = unquoted.Replace(get("SBD_OPTS"))
	if d := get("SBD_WATCHDOG_DEV"); d != "" {
		s.Watchdog = d
	}
	wrong := func(name, want string) error { return fmt.Errorf("invalid %s %q: expected %s", name, get(name), want) }
	if v := get("SBD_PACEMAKER"); v != "" {
		yes, ok := truth(v)
		if !ok {
			return s, wrong("SBD_PACEMAKER", "yes or no")
		}
		s.Cluster = yes
	}
	switch v := get("SBD_STARTMODE"); v {
	case "", "always":
	case "clean":
		s.Clean = true
	default:
		return s, wrong("SBD_STARTMODE", "always or clean")
	}
	if v := get("SBD_DELAY_START"); v != "" {
		if b, ok := truth(v); ok {
			s.Delay = Delay{Wanted: b}
		} else if n, err := strconv.Atoi(v); err == nil && n > 0 {
			s.Delay = Delay{true, time.Duration(n) * time.Second}
		} else {
			return s, wrong("SBD_DELAY_START", "yes, no or a number of seconds")
		}
	}
	if v := get("SBD_TIMEOUT_ACTION"); v != "" {
		e, err := ParseEnding(v)
		if err != nil {
			return s, fmt.Errorf("SBD_TIMEOUT_ACTION: %w", err)
		}
		s.OnTimeout = e
	}
	return s, nil
}

// Devices splits a list of disks; one that is named twice is one.
func Devices(s string) []string {
	var out []string
	for d := range strings.SplitSeq(s, ";") {
		if d = strings.TrimSpace(d); d != "" && !slices.Contains(out, d) {
			out = append(out, d)
		}
	}
	return out
}

func truth(s string) (value, ok bool) {
	s = strings.ToLower(s)
	if slices.Contains([]string{"yes", "true", "on", "1", "y"}, s) {
		return true, true
	}
	return false, slices.Contains([]string{"no", "false", "off", "0", "n"}, s)
}

// ParseEnding reads a timeout action: [no]flush and reboot, off or crashdump.
func ParseEnding(s string) (Ending, error) {
	e := DefaultSettings().OnTimeout
	for w := range strings.SplitSeq(s, ",") {
		switch strings.TrimSpace(w) {
		case "flush":
			e.Flush = true
		case "noflush":
			e.Flush = false
		case "reboot":
			e.Message = Reset
		case "off":
			e.Message = Off
		case "crashdump":
			e.Message = Crashdump
		default:
			return e, fmt.Errorf("invalid timeout action %q: expected flush or noflush, and reboot, off or crashdump, separated by a comma", s)
		}
	}
	return e, nil
}
