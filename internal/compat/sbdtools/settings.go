package sbdtools

import (
	"fmt"
	"strings"
	"time"

	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/face"
	"mainstay/sbd"
)

// LoadSettings returns the settings with SBD_OPTS applied, as sbd.service would apply them.
func LoadSettings(getenv func(string) string, files []string) (sbd.Settings, error) {
	s, err := disks.Load(getenv, files)
	if err != nil {
		return s, err
	}
	c, args := &call{env: &face.Env{Getenv: getenv}}, strings.Fields(s.Options)
	c.define()
	if err = c.flags.Parse(args); err == nil {
		err = c.applyOptions(&s)
	}
	if err != nil { // a watcher refuses them itself
		s.Warnings = append(s.Warnings, fmt.Sprintf("invalid SBD_OPTS %q: %v", s.Options, err))
	}
	return s, nil
}

// applyOptions overrides the settings with the command line.
func (c *call) applyOptions(s *sbd.Settings) (err error) {
	if len(c.devices) > 0 {
		s.Devices = c.devices
	}
	if c.dog != "" {
		s.Watchdog = c.dog
	}
	if c.watchdog > 1 || c.watchdog == 0 && s.WatchdogOff {
		s.Watchdog = sbd.NoWatchdog
	}
	if c.timeouts[0] > 0 {
		s.Timeout = time.Duration(c.timeouts[0]) * time.Second
	}
	if c.cluster > 0 {
		s.Cluster = c.cluster == 1
	}
	if c.flags.Changed("start-mode") {
		s.Clean = c.mode > 0
	}
	if c.flags.Changed("wait") {
		s.Wait = time.Duration(c.wait) * time.Second
	}
	if c.action != "" {
		s.OnTimeout, err = sbd.ParseEnding(c.action)
	}
	return err
}
