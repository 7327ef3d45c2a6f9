// Package errlimit limits the number and length of the messages about one input. A log file that
// is given to a parser by mistake has an error in every line.
package errlimit

import (
	"fmt"
	"strings"
)

// Max is the number of messages of one severity that are reported.
const Max = 50

// maxLength is the length in bytes above which a message is shortened.
const maxLength = 1000

// Counter counts the messages about one input by severity. The zero value is ready to use.
type Counter struct{ counts map[string]int }

// Admit counts a message, and reports whether to show it. It shortens a long message, and replaces
// the first one beyond Max with a notice. Warnings never displace errors.
func (c *Counter) Admit(severity string, message, remedy *string) bool {
	if c.counts == nil {
		c.counts = map[string]int{}
	}
	c.counts[severity]++
	switch n := c.counts[severity]; {
	case n <= Max:
		*message = Shorten(*message)
	case n == Max+1:
		*message = fmt.Sprintf("more than %d %s messages; the rest are not shown", Max, severity)
		*remedy = "check that this is the intended file"
	default:
		return false
	}
	return true
}

// Shorten removes the middle of a very long text.
func Shorten(text string) string {
	if len(text) <= maxLength {
		return text
	}
	const kept = maxLength / 5
	return strings.ToValidUTF8(text[:kept]+"…"+text[len(text)-kept:], "")
}
