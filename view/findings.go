package view

import "fmt"

// findingsShown keeps the status short; the JSON has all findings.
const findingsShown = 10

// findings is the block on readiness for failover.
func (s *screen) findings() {
	list := s.f.Findings
	if len(list) == 0 {
		return
	}
	s.out.gap()
	s.out.open("Failover Readiness")
	defer s.out.close()
	for _, f := range list[:min(len(list), findingsShown)] {
		s.out.item(string(f.Severity) + ": " + f.Summary)
	}
	if more := len(list) - findingsShown; more > 0 {
		s.out.item(fmt.Sprintf("and %d more", more))
	}
	s.out.item(`run "mainstay doctor" for consequences and fixes`)
}
