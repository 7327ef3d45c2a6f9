package control

import (
	"slices"
	"testing"
	"time"

	"mainstay/cib"
)

func TestForecastAnswersOnlyItsQuestion(t *testing.T) {
	for name, c := range map[string]struct {
		meanwhile func(*stage)
		unproven  bool
		want      bool
	}{
		"nothing happens":       {meanwhile: func(s *stage) { s.now += 300 * time.Millisecond }, want: true},
		"another CIB":           {meanwhile: func(s *stage) { s.root = s.root.With("dc-uuid", "2") }},
		"too old":               {meanwhile: func(s *stage) { s.now += forecastTime + 1 }},
		"the clock is set back": {meanwhile: func(s *stage) { s.ahead = -time.Second }},
		"quorum was never had":  {meanwhile: func(*stage) {}, unproven: true},
	} {
		s := newStage(t, "", "")
		if c.unproven {
			s.root = s.root.With("have-quorum", "0")
		}
		s.step(Foresee(s.root, s.at().Wall))
		c.meanwhile(s)
		if s.sync(c.unproven, 1, 2); s.foreseen() != c.want {
			t.Errorf("%s: the forecast is used: %t", name, !c.want)
		}
	}
}

func TestForecastEndsWhenARuleIsDue(t *testing.T) {
	for after, want := range map[time.Duration]bool{0: true, forecastTime: false} {
		s := newStage(t, "", "")
		ban, err := cib.ParseString(`<constraints><rsc_location id="l" rsc="db"><rule id="r" score="-INFINITY">` +
			`<date_expression id="d" operation="in_range" start="` + s.at().Wall.Add(time.Second).Format(time.RFC3339) + `"/></rule></rsc_location></constraints>`)
		if err != nil {
			t.Fatal(err)
		}
		s.root = s.root.Put(s.root.Child("configuration").Put(ban))
		s.step(Foresee(s.root, s.at().Wall))
		s.now += after
		if s.sync(false, 1, 2); s.foreseen() != want {
			t.Errorf("after %v the forecast is used: %t", after, !want)
		}
	}
}

// foreseen tells whether the first plan was a forecast.
func (s *stage) foreseen() bool {
	s.t.Helper()
	i := slices.IndexFunc(s.out, func(e Effect) bool { _, ok := e.(Planned); return ok })
	if i < 0 {
		s.t.Fatal("nothing was planned")
	}
	return s.out[i].(Planned).Foreseen
}
