package control

import (
	"time"

	"mainstay/cib"
	"mainstay/sched"
)

// Forecast is an input: a plan that was made for a CIB before there was that CIB. The control
// uses it only in place of the same question to the scheduler, so a wrong guess does no harm.
type Forecast struct {
	question sched.Input
	answer   *sched.Result
}

func (Forecast) input() {}

// forecastTime is how long a forecast holds. The plan's RecheckAt does not cover all that
// depends on the time: interval-origin, for one.
const forecastTime = 5 * time.Second

// Foresee plans for a CIB that a view with quorum is likely to have soon.
func Foresee(root *cib.Elem, now time.Time) Forecast {
	in := sched.Input{CIB: sched.Unreached(BanFormerPrimaries(root)), Now: now}
	return Forecast{in, withReconnections(in, sched.Schedule(in))}
}

// answers tells whether the forecast is the plan for a question.
func (f Forecast) answers(in sched.Input) bool {
	if age := in.Now.Sub(f.question.Now); f.answer == nil || age < 0 || age > forecastTime {
		return false
	}
	if due := f.answer.RecheckAt; !due.IsZero() && !in.Now.Before(due) {
		return false
	}
	return in.Unproven == f.question.Unproven && in.CIB.Equal(f.question.CIB)
}

// takeForecast returns the forecast's plan if the job would compute the same, else nil.
func (c *Control) takeForecast(j *job) *sched.Result {
	f := c.forecast
	if c.forecast = (Forecast{}); f.answer != nil && f.answers(j.question()) {
		return f.answer
	}
	return nil
}
