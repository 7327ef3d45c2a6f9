package ticket

import (
	"strings"
	"testing"
	"time"
)

// Either a lease leaves room for a stall before its renewal and before its end, or there is a
// warning. The expire that the warning recommends needs none.
func TestLeaseAllowsForStall(t *testing.T) {
	for _, tolerance := range []time.Duration{2 * time.Second, 8030 * time.Millisecond, 30 * time.Second} {
		for expire := 10 * time.Second; expire <= 600*time.Second; expire += time.Second {
			s := Settings{Name: "db", Expire: expire, Renewal: expire / 2, Timeout: 2 * time.Second}
			use, warning := s.usable(expire, tolerance), s.StallWarning(tolerance)
			renewal := s.renewAfter(use, tolerance)
			switch {
			case renewal <= 0 || renewal >= use:
				t.Fatalf("expire %v, tolerance %v: renewed after %v of %v", expire, tolerance, renewal, use)
			case use+tolerance+expire/5 > expire*9/10 && !strings.Contains(warning, "another site"),
				renewal+tolerance >= use && warning == "",
				expire > 4*tolerance+3*s.Timeout && warning != "":
				t.Fatalf("expire %v, tolerance %v: usable for %v, renewed after %v, warning %q", expire, tolerance, use, renewal, warning)
			}
		}
	}
}
