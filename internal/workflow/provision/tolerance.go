package provision

import (
	"fmt"
	"os"
	"time"

	"mainstay/conf"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/api/failure"
)

// ParseTolerance parses a stall tolerance; "default" is 0.
func ParseTolerance(word string) (time.Duration, error) {
	if word == "default" {
		return 0, nil
	}
	d, err := time.ParseDuration(word)
	if err != nil || d < conf.MinStallTolerance || d > conf.MaxStallTolerance {
		return 0, failure.Newf(failure.Usage, "invalid stall tolerance %q", word).
			WithRemedy("specify a duration from %v to %v, such as 30s, or \"default\"", conf.MinStallTolerance, conf.MaxStallTolerance)
	}
	return d, nil
}

// initialTolerance is the stall tolerance that init writes, 0 for the default, and notes about it.
func initialTolerance(flag string) (time.Duration, []string, error) {
	if flag != "" {
		d, err := ParseTolerance(flag)
		notes := []string{"stall tolerance: " + flag}
		if consequence, _ := conf.ShortToleranceWarning(d); d != 0 && consequence != "" {
			notes = append(notes, "warning: "+consequence)
		}
		return d, notes, err
	}
	if d, note := CloudTolerance(); d != 0 {
		return d, []string{note}, nil
	}
	return 0, nil, nil
}

// CloudTolerance returns the stall tolerance that this host's cloud platform needs and a note
// that explains it, or 0 and "".
func CloudTolerance() (time.Duration, string) {
	cloud, ok := setup.DetectCloud(os.DirFS(setup.DMIDir))
	if !ok {
		return 0, ""
	}
	return cloud.Tolerance, fmt.Sprintf("stall tolerance: %v, because host maintenance on %s pauses virtual machines; change it with \"mainstay cluster tolerance\"", cloud.Tolerance, cloud.Name)
}
