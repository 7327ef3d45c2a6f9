package conf

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// Corosync's defaults (corosync.conf(5)), from which the default stall tolerance follows.
const (
	corosyncToken       = 3000 * time.Millisecond
	corosyncCoefficient = 650 * time.Millisecond
)

// The range of totem.stall_tolerance.
const (
	MinStallTolerance = 500 * time.Millisecond
	MaxStallTolerance = 10 * time.Minute
)

// ShortStallTolerance is the tolerance below which operators are warned: an LACP bond needs
// this long to fail over, even at its fast rate.
const ShortStallTolerance = 3 * time.Second

// StallTolerance is how long a node or the network may stall before anything is fenced, stopped
// or demoted. It is 0 if the file's silence key selects the timing without a suspicion phase, in
// which a node is lost after Totem.Token at the latest.
func (c *Config) StallTolerance() time.Duration {
	t := c.Totem
	switch {
	case c.Engine == "corosync": // it does not know our keys
		return c.corosyncTolerance()
	case t.Tolerance > 0:
		return t.Tolerance
	case t.SilenceSet || t.Measured:
		return 0
	}
	return c.corosyncTolerance()
}

// corosyncTolerance is how long Corosync takes to drop a silent node with the same file: the
// token timeout and then the consensus timeout.
func (c *Config) corosyncTolerance() time.Duration {
	t := c.Totem
	beyondTwo := time.Duration(max(len(c.Nodes)-2, 0))
	token, coefficient := corosyncToken, corosyncCoefficient
	if t.TokenSet {
		token = t.Token - beyondTwo*t.TokenCoefficient
	}
	if t.CoefficientSet || t.TokenCoefficient > 0 {
		coefficient = t.TokenCoefficient
	}
	token += beyondTwo * coefficient
	return token + cmp.Or(t.Consensus, token*6/5)
}

// SurvivedStall is the longest stall that is always harmless, under either kind of timing.
func (c *Config) SurvivedStall() time.Duration {
	// Without a suspicion phase, a quarter of the token may have passed since the last heartbeat.
	return cmp.Or(c.StallTolerance(), c.Totem.ToleratedPause(), c.Totem.Token*3/4)
}

// LossTimeout is about how long a node that hangs stays a member.
func (c *Config) LossTimeout() time.Duration { return cmp.Or(c.StallTolerance(), c.Totem.Token) }

// SuspicionMargin is how late a heartbeat may be before its sender is suspected.
func (t Totem) SuspicionMargin() time.Duration { return cmp.Or(t.SilenceMargin, defaultMargin) }

// ShortToleranceWarning returns the consequence of a short stall tolerance and the command that
// raises it. Both are empty if the tolerance is long enough.
func ShortToleranceWarning(survived time.Duration) (consequence, remedy string) {
	if survived >= ShortStallTolerance {
		return "", ""
	}
	return fmt.Sprintf("a node or network pause of more than %v can cause fencing or restart resources", survived),
		`run "mainstay cluster tolerance 8s"`
}

// SetStallTolerance returns the text of a configuration file with another stall tolerance; 0
// selects the default. The silence key is removed, and everything else stays as it is.
func SetStallTolerance(text []byte, tolerance time.Duration) ([]byte, error) {
	if tolerance != 0 && (tolerance < MinStallTolerance || tolerance > MaxStallTolerance) {
		return nil, fmt.Errorf("a stall tolerance of %v is out of range: use %v to %v", tolerance, MinStallTolerance, MaxStallTolerance)
	}
	lines := without(strings.Split(string(text), "\n"), "totem.silence", "totem.stall_tolerance")
	if tolerance != 0 {
		lines = into(lines, "totem", indentOf(lines)+"stall_tolerance: "+ms(tolerance))
	}
	return []byte(strings.Join(lines, "\n")), nil
}

// indentOf is the indentation of a file's first key.
func indentOf(lines []string) string {
	for _, raw := range lines {
		if kind, _ := lineOf(raw); kind == sets {
			return raw[:len(raw)-len(strings.TrimLeft(raw, " \t"))]
		}
	}
	return "    "
}

// toleranceKeys are the keys of the totem section that govern failure detection.
func toleranceKeys() []spec[Totem] {
	return []spec[Totem]{
		{name: "stall_tolerance", kind: millis, lo: int(MinStallTolerance.Milliseconds()), hi: int(MaxStallTolerance.Milliseconds()),
			what: "time in ms for which a node or the network can stall before anything is fenced, stopped or demoted",
			set:  func(t *Totem, v value) { t.Tolerance = v.d },
			get: func(t *Totem) (string, string) {
				if t.effectiveTolerance == 0 {
					return "", ""
				}
				return ms(t.effectiveTolerance), "Corosync's token + consensus"
			}},
		{name: "silence", kind: word, words: []string{"token", "measured"},
			what: "disables the stall tolerance. An unresponsive node is then declared lost after the token timeout. If the value is measured and token is not set, the node is declared lost as early as the measured latency allows",
			set:  func(t *Totem, v value) { t.Measured, t.SilenceSet = v.text == "measured", true },
			get:  func(t *Totem) (string, string) { return t.silenceValue(), "" }},
		{name: "silence_margin", kind: millis, lo: 100, hi: 1000,
			what: "time in ms by which a node's heartbeat can be late before the node is suspected of having failed; with \"silence: measured\", the node is declared lost instead",
			set:  func(t *Totem, v value) { t.SilenceMargin = v.d },
			get:  func(t *Totem) (string, string) { return orDefault(t.SilenceMargin, defaultMargin, "") }},
	}
}

// silenceValue is the value of the silence key, "" if the file has none.
func (t Totem) silenceValue() string {
	switch {
	case t.Measured:
		return "measured"
	case t.SilenceSet:
		return "token"
	}
	return ""
}

// checkTolerance reports failure-detection keys that have no effect, and a short tolerance.
func (b *builder) checkTolerance() {
	t := &b.c.Totem
	t.effectiveTolerance = b.c.StallTolerance()
	say := func(key string, level Severity, remedy, message string) {
		b.say(b.lines["totem."+key], level, "totem."+key, remedy, "%s", message)
	}
	if b.c.Engine == "corosync" {
		if t.Tolerance > 0 {
			say("stall_tolerance", Warning, "set token instead", "Corosync detects node failures in this cluster, so this key has no effect")
		}
		return
	}
	switch {
	case t.SilenceSet && t.Tolerance > 0:
		say("silence", Warning, "remove it", "stall_tolerance is set, so this key has no effect")
	case t.Measured && t.TokenSet:
		say("silence", Info, "remove either token or this key", "token is set, so a node is declared lost after the token timeout, regardless of the measured latency")
	}
	if t.SilenceMargin != 0 && t.effectiveTolerance == 0 && !t.MeasuresSilence() {
		say("silence_margin", Info, "remove either this key or the silence key", "a node is declared lost after the token timeout, so this key has no effect")
	}
	if consequence, remedy := ShortToleranceWarning(b.c.SurvivedStall()); consequence != "" {
		for _, key := range []string{"stall_tolerance", "silence", "token"} {
			if b.lines["totem."+key] != 0 {
				say(key, Warning, remedy, consequence)
				return
			}
		}
	}
}
