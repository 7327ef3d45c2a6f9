package sched

// interrupted unwinds the recursion of a plan that was cancelled. It never leaves this package.
type interrupted struct{}

// ScheduleUnless is Schedule, but polls cancelled and returns nil once that reports true.
// The Planner remains usable.
func (s *Planner) ScheduleUnless(in Input, cancelled func() bool) *Result {
	s.memory.cancelled = cancelled
	defer func() {
		s.memory.cancelled = nil
		switch p := recover().(type) {
		case nil:
		case interrupted:
			*s = Planner{} // its caches may be half updated
		default:
			panic(p)
		}
	}()
	return s.Schedule(in)
}

func (m *memory) checkpoint() {
	if m.cancelled != nil && m.cancelled() {
		panic(interrupted{})
	}
}
