package insight

import (
	"strconv"

	"mainstay/cib/resolve"
	"mainstay/ops"
)

// leasedElsewhere names the resources that need a ticket whose lease another site holds now.
// Without a running lease nobody is known to run them, so they count as down.
func (s Sight) leasedElsewhere() map[string]bool {
	out := map[string]bool{}
	for _, d := range resolve.New(s.CIB, s.Now).TicketDependencies() {
		t := s.CIB.Path("status", "tickets").ChildID("ticket_state", d.Ticket)
		owner, _ := strconv.ParseInt(t.Get("owner"), 10, 64)   // 0 and -1 are nobody
		until, _ := strconv.ParseInt(t.Get("expires"), 10, 64) // none is long past
		if resolve.TicketGranted(t) || owner == 0 || owner == -1 || until <= s.Now.Unix() {
			continue
		}
		out[d.Resource] = true
	}
	return out
}

// excuse marks the resources that wait for their turn at a standby site, with their members, and
// tells whether there are any.
func excuse(list []ops.ResourceShown, elsewhere map[string]bool, all bool) (some bool) {
	for i := range list {
		if r := &list[i]; (all || elsewhere[r.Configured]) && len(r.Places) == 0 && !r.Failed && r.Level == ops.LevelDown {
			excuse(r.Members, elsewhere, true)
			r.Level, r.Elsewhere, r.DownSince, some = ops.LevelOK, true, nil, true
		}
	}
	return some
}
