package blueprint

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/conf"
)

// Never is the value of Cloud.KeyRotation if the Fernet keys are not rotated on a schedule.
const Never time.Duration = -1

const (
	day             = 24 * time.Hour
	defaultRotation = 7 * day
)

func (r *reader) interval(p conf.Pair) time.Duration {
	text := strings.ToLower(strings.ReplaceAll(p.Value, " ", ""))
	if text == "off" || text == "never" || text == "no" {
		return Never
	}
	unit := strings.TrimLeft(text, "0123456789")
	n, err := strconv.ParseUint(strings.TrimSuffix(text, unit), 10, 12)
	length := map[string]time.Duration{"h": time.Hour, "hour": time.Hour, "d": day, "day": day, "w": 7 * day, "week": 7 * day}[strings.TrimSuffix(unit, "s")]
	if err != nil || n == 0 || length == 0 {
		r.fail(p.Line, p.Name, "use a number of hours, days or weeks, such as 12h or 7d, or off", "invalid interval %q", p.Value)
	}
	return time.Duration(n) * length
}

// Defaults decide what applies where a description is silent. A deployed cloud passes the settings
// that it last used, so that TLS and key rotation are never switched on or off implicitly.
type Defaults struct {
	TLS         TLS           `json:"tls"`
	KeyRotation time.Duration `json:"key_rotation"`
}

// NewDefaults returns the defaults for a cloud that is not deployed yet.
func (c *Cloud) NewDefaults() Defaults {
	return Defaults{TLS: c.defaultTLS(), KeyRotation: defaultRotation}
}

// ApplyDefaults completes the description, and returns the settings in effect. The zero Defaults
// mean no TLS and no rotation.
func (c *Cloud) ApplyDefaults(d Defaults) Defaults {
	switch {
	case c.TLS != "":
	case d.TLS == TLSAll && c.topology().proxiesInternalAddress():
		c.TLS = TLSAll
	case d.TLS.Enabled() || len(c.Certificate) > 0:
		c.TLS = c.defaultTLS()
	default:
		c.TLS = TLSOff
	}
	if c.KeyRotation == 0 && d.KeyRotation > 0 {
		c.KeyRotation = defaultRotation
	} else if c.KeyRotation == 0 {
		c.KeyRotation = Never
	}
	return Defaults{TLS: c.TLS, KeyRotation: c.KeyRotation}
}

// Review finds designs that cannot start or cannot survive one failure. They are errors for a new
// cloud, and warnings for one that is already deployed.
func (c *Cloud) Review(m Machine, deployed bool) []conf.Problem {
	var out []conf.Problem
	report := func(severity conf.Severity, key, remedy, format string, args ...any) {
		out = append(out, c.problemAt(severity, key, remedy, format, args...))
	}
	if len(c.Nodes) == 1 {
		report(conf.Error, "nodes", "list three controllers, or two with \"mode: active/passive\"", "a single controller cannot survive a failure")
	}
	out = append(out, c.topology().review(m)...)
	for i := range out {
		if deployed {
			out[i].Severity = conf.Warning
		}
	}
	out = append(out, c.reviewReplyQueues()...)
	if !deployed && c.Address.Bits() < 32 && !slices.ContainsFunc(c.Nodes, func(n Node) bool { return c.Address.Contains(n.Address) || c.Address.Contains(n.Tunnel) }) {
		report(conf.Warning, "address", "choose an unused address in the nodes' subnet, unless each node has another interface in this one",
			"no node has an address in %s, so the virtual IP address may not start", c.Address.Masked())
	}
	if c.TLS == TLSOff && c.lines["tls"] == 0 && c.defaultTLS().Enabled() {
		report(conf.Warning, "public", fmt.Sprintf("add \"tls: %s\", or \"tls: off\" to silence this warning", c.defaultTLS()), "passwords and tokens reach the public address unencrypted")
	}
	return out
}

// problemAt returns a problem at a key of the description.
func (c *Cloud) problemAt(severity conf.Severity, key, remedy, format string, args ...any) conf.Problem {
	return conf.Problem{File: c.file, Line: c.lines[key], Severity: severity, Key: key, Msg: fmt.Sprintf(format, args...), Remedy: remedy}
}
