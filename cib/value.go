package cib

import (
	"time"

	"mainstay/cib/option"
)

// Infinity is the score that beats every other; scores never leave ±Infinity.
const Infinity = option.Infinity

// ParseScore reads an integer or ±INFINITY; see [option.ParseScore].
func ParseScore(s string) (int, error) { return option.ParseScore(s) }

// FormatScore writes a score as the tools print it: an integer, INFINITY or -INFINITY.
func FormatScore(n int) string { return option.FormatScore(n) }

// ParseBool reads a boolean; see [option.ParseBool].
func ParseBool(s string) (bool, error) { return option.ParseBool(s) }

// ParseDuration reads a time span; see [option.ParseDuration].
func ParseDuration(s string) (time.Duration, error) { return option.ParseDuration(s) }

// CompareVersions compares dotted version numbers part by part; a missing part counts as 0.
func CompareVersions(a, b string) int { return option.CompareVersions(a, b) }

// AddScores adds as the scheduler does: -Infinity beats everything, Infinity
// beats every finite score, and finite sums stay within the two.
func AddScores(a, b int) int {
	switch {
	case a <= -Infinity || b <= -Infinity:
		return -Infinity
	case a >= Infinity || b >= Infinity:
		return Infinity
	}
	return max(-Infinity, min(Infinity, a+b))
}
