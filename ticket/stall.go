package ticket

import (
	"fmt"
	"time"
)

// While a site's cluster waits for a silent node, which takes up to the stall tolerance T, it can
// neither record a renewal nor stop a service. The owner therefore gives a ticket up T earlier,
// and renews it T + 3 × timeout before that. If the lease is too short for both, stopping in time
// comes first, but takes no more than half of it: otherwise the ticket could not be used at all.

// usable is the part of a lease during which services may run. The rest covers clocks that
// differ, a stall, and the time that services need to stop, as far as acquire-after does not.
func (s *Settings) usable(lease, tolerance time.Duration) time.Duration {
	use := lease*9/10 - s.stopping()
	return use - max(min(tolerance, use/2), 0)
}

// renewAfter is when a lease with that usable part is renewed.
func (s *Settings) renewAfter(use, tolerance time.Duration) time.Duration {
	unstalled := max(use-3*s.Timeout, use/2)
	return min(s.Renewal, unstalled, max(use-3*s.Timeout-tolerance, use/2-tolerance, use/4))
}

// StallWarning says how to raise an expire that is too short for a stall tolerance, or is "".
func (s *Settings) StallWarning(tolerance time.Duration) string {
	use := s.usable(s.Expire, tolerance)
	if s.Manual || tolerance == 0 || use-s.renewAfter(use, tolerance) >= tolerance+s.Timeout {
		return ""
	}
	consequence := "stop its resources"
	if s.usable(s.Expire, 0)-use < tolerance {
		consequence = "stop its resources, or delay their stop until another site has started them"
	}
	return fmt.Sprintf("ticket %s expires after %v, so a pause shorter than %v can %s; set expire = %d or more at all sites",
		s.Name, s.Expire, tolerance, consequence, (4*tolerance+3*s.Timeout)/time.Second+1)
}
