// Package words formats parts of English messages.
package words

import "fmt"

// Plural formats a count with a regular noun: "1 file", "2 files".
func Plural(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}
