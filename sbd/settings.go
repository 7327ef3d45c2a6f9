package sbd

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Settings are sbd's, as its configuration file and environment have them.
// SBD_SYNC_RESOURCE_STARTUP is not among them: there is no second program to wait for.
type Settings struct {
	Devices   []string // SBD_DEVICE
	Cluster   bool     // SBD_PACEMAKER: the cluster's word counts, too
	Clean     bool     // SBD_STARTMODE=clean: a node that was fenced does not start
	Delay     Delay    // SBD_DELAY_START
	Watchdog  string   // SBD_WATCHDOG_DEV; NoWatchdog: none is used
	OnTimeout Ending   // SBD_TIMEOUT_ACTION
	Options   string   // SBD_OPTS

	Timeout     time.Duration // SBD_WATCHDOG_TIMEOUT, in whole seconds, which disks override; 0: not set
	WatchdogOff bool          // SBD_WATCHDOG=no, which the option -W overrides
	Wait        time.Duration // for disks that are missing at the start; the option -s
	KeepCgroup  bool          // SBD_MOVE_TO_ROOT_CGROUP=no
	Warnings    []string      // about settings that are ignored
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
	return Settings{Cluster: true, Watchdog: "/dev/watchdog", OnTimeout: Ending{true, Reset}, Wait: 2 * time.Minute}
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
		} else if d, ok := parseSeconds(v); ok {
			s.Delay = Delay{d > 0, d}
		} else {
			return s, wrong("SBD_DELAY_START", "yes, no or a duration such as 71, 30s or 2min")
		}
	}
	// Earlier releases ignored these two, so a mistake must not stop an upgraded node.
	if v := get("SBD_WATCHDOG_TIMEOUT"); v != "" {
		if s.Timeout, _ = parseSeconds(v); s.Timeout == 0 {
			s.Warnings = append(s.Warnings, wrong("SBD_WATCHDOG_TIMEOUT", "a duration of at least 1 s; it is ignored").Error())
		}
	}
	if v := get("SBD_WATCHDOG"); v != "" {
		yes, ok := truth(v)
		if s.WatchdogOff = ok && !yes; !ok {
			s.Warnings = append(s.Warnings, wrong("SBD_WATCHDOG", "yes or no; it is ignored").Error())
		}
	}
	if move, ok := truth(get("SBD_MOVE_TO_ROOT_CGROUP")); ok {
		s.KeepCgroup = !move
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

// parseSeconds reads a number with one of Pacemaker's units, and rounds it down to seconds.
func parseSeconds(text string) (time.Duration, bool) {
	text = strings.ToLower(strings.TrimSpace(text))
	number := strings.TrimRight(text, "abcdefghijklmnopqrstuvwxyz")
	unit := map[string]time.Duration{"us": time.Microsecond, "usec": time.Microsecond, "ms": time.Millisecond, "msec": time.Millisecond,
		"": time.Second, "s": time.Second, "sec": time.Second, "secs": time.Second, "second": time.Second, "seconds": time.Second,
		"m": time.Minute, "min": time.Minute, "mins": time.Minute, "minute": time.Minute, "minutes": time.Minute,
		"h": time.Hour, "hr": time.Hour}[text[len(number):]]
	n, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	if err != nil || unit == 0 || n < 0 || n*float64(unit) > float64(365*24*time.Hour) {
		return 0, false
	}
	return time.Duration(n * float64(unit)).Truncate(time.Second), true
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
