package unpack

import (
	"strconv"

	"mainstay/cib"
)

// No cluster has use for more instances of a clone; a number without sense must not keep the
// scheduler from planning for the rest.
const maxInstances = 1000

// atMost limits a number of copies and says so.
func (p *Unpacker) atMost(id, name string, n, limit int) int {
	if n > limit {
		p.Warn(id, name+" is "+cib.FormatScore(n)+": "+strconv.Itoa(limit)+" is used instead", "set "+name+" to the number that is actually needed")
		return limit
	}
	return n
}
