package crm

import (
	"strings"

	"mainstay/cib"
	"mainstay/editdist"
)

// guessObject returns the object that a misspelt name may mean, or "". The command may be "delete",
// so a name that differs in most of its letters is no safe guess.
func guessObject(name string, objects []string) string {
	near := cib.Nearest(name, objects)
	half := max(len(name), len(near)) / 2
	if editdist.Distance(strings.ToLower(name), strings.ToLower(near), half+1) > half {
		return ""
	}
	return near
}
