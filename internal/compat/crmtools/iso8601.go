package crmtools

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/internal/face"
)

// isoOptions are iso8601's.
type isoOptions struct {
	env                                  *face.Env
	seconds, epoch, local, ordinal, week bool
}

// iso8601 is iso8601: read and show dates, durations and periods.
func iso8601(_ context.Context, env *face.Env, args []string) face.Code {
	o := isoOptions{env: env}
	var now bool
	var date, period, duration, expected string
	f := newFlags(env, "parse and display ISO 8601 dates and times")
	out := f.withOutput(args)
	f.BoolVarP(&now, "now", "n", false, "show the current date and time")
	f.StringVarP(&date, "date", "d", "", "a date")
	f.StringVarP(&period, "period", "p", "", "parse a period: start/end, start/duration or duration/end")
	f.StringVarP(&duration, "duration", "D", "", "a duration")
	f.StringVarP(&expected, "expected", "E", "", "fail unless the result equals this text")
	f.BoolVarP(&o.seconds, "seconds", "s", false, "show the result in seconds since year 0")
	f.BoolVarP(&o.epoch, "epoch", "S", false, "show the result in seconds since 1970")
	f.BoolVarP(&o.local, "local", "L", false, "show the result with its original UTC offset, or in local time")
	f.BoolVarP(&o.ordinal, "ordinal", "O", false, "show the result as an ordinal date (day of the year)")
	f.BoolVarP(&o.week, "week", "W", false, "show the result as a week date")
	if code, done := f.parse(args); done {
		return code
	}
	bad := func(what, text string) face.Code {
		out.note("%s: Invalid %s specified: %s", env.Name, what, text)
		return out.end(face.Silent(face.BadParam))
	}
	show := func(label, tag, text string) {
		out.printf("%s: %s\n", label, text)
		out.add(named(tag, "", text))
	}
	var at time.Time
	switch {
	case now || date == "now":
		at = env.Now()
		show("Current date/time", "date", o.show(at))
	case f.Changed("date"):
		var ok bool
		if at, ok = o.parse(date); !ok {
			return bad("date/time", date)
		}
		show("Date", "date", o.show(at))
	}
	if f.Changed("duration") {
		span, err := parseSpan(duration)
		if err != nil {
			return bad("duration", duration)
		}
		show("Duration", "duration", span.String())
		if !at.IsZero() {
			at = span.after(at)
			there := o
			there.local = true
			show("Duration ends at", "duration_ends", there.show(at))
		}
	}
	if f.Changed("period") {
		from, to, ok := o.period(period)
		if !ok {
			return bad("interval", period)
		}
		out.printf("Period: %s to %s\n", o.show(from), o.show(to))
		out.add(cib.New("period").Append(named("start", "", o.show(from)), named("end", "", o.show(to))))
	}
	if expected != "" && !at.IsZero() && o.show(at) != expected {
		return out.end(face.Silent(face.Error))
	}
	return out.end(nil)
}

// parse reads a date, or a time of today.
func (o isoOptions) parse(text string) (time.Time, bool) {
	now := o.env.Now()
	text = strings.TrimPrefix(text, "T")
	if !sound(text) {
		return now, false
	}
	if day, _, _ := strings.Cut(text, ":"); strings.Contains(text, ":") && !strings.ContainsAny(day, "-T ") && len(day) <= 2 {
		text = now.Format("2006-01-02 ") + text
	}
	at, err := cib.ParseTime(text, now.Location())
	return at, err == nil
}

// sound tells whether the parts of a time are in their bounds: 24:00 ends a day, nothing is
// later, the same holds for a UTC offset, and only a leap year has a day 366.
func sound(text string) bool {
	if m := regexp.MustCompile(`(\d\d):(\d\d)(?::(\d\d))?`).FindStringSubmatch(text); m != nil && (m[1] == "24" && (m[2] != "00" || m[3] > "00") || m[3] > "59") {
		return false
	}
	if m := regexp.MustCompile(`[T ].*[+-](\d\d):?(\d\d)?\s*$`).FindStringSubmatch(text); m != nil && (m[1]+m[2] > "2400" || m[2] > "59") {
		return false
	}
	m := regexp.MustCompile(`^(\d{4})-366\b`).FindStringSubmatch(text)
	return m == nil || time.Date(atoi(m[1]), 12, 31, 0, 0, 0, 0, time.UTC).YearDay() == 366
}

// show writes a time as the options ask.
func (o isoOptions) show(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	zone := "Z"
	if o.local {
		if _, off := at.Zone(); off != 0 {
			zone = at.Format(" -07:00")
		}
	} else {
		at = at.UTC()
	}
	switch {
	case o.seconds:
		return fmt.Sprint(at.Unix() + sinceYearZero)
	case o.epoch:
		return fmt.Sprint(at.Unix())
	case o.ordinal && !o.week:
		return fmt.Sprintf("%04d-%03d %s%s", at.Year(), at.YearDay(), at.Format("15:04:05"), zone)
	case o.week:
		year, week := at.ISOWeek()
		return fmt.Sprintf("%04d-W%02d-%d %s%s", year, week, (int(at.Weekday())+6)%7+1, at.Format("15:04:05"), zone)
	}
	return at.Format("2006-01-02 15:04:05") + zone
}

// sinceYearZero is how many seconds the peer counts from its beginning to 1970.
const sinceYearZero = 63930852672 - 1795255872

// period reads start/end, start/duration or duration/end.
func (o isoOptions) period(text string) (from, to time.Time, ok bool) {
	a, b, both := strings.Cut(text, "/")
	if !both && strings.HasPrefix(a, "P") { // from now on
		s, err := parseSpan(a)
		return o.env.Now(), s.after(o.env.Now()), err == nil
	}
	if !both {
		return from, to, false
	}
	switch {
	case strings.HasPrefix(a, "P"):
		s, err := parseSpan(a)
		to, ok = o.parse(b)
		return s.before(to), to, ok && err == nil
	case strings.HasPrefix(b, "P"):
		s, err := parseSpan(b)
		from, ok = o.parse(a)
		return from, s.after(from), ok && err == nil
	}
	from, ok1 := o.parse(a)
	to, ok2 := o.parse(b)
	return from, to, ok1 && ok2
}

// span is an ISO 8601 duration by its parts.
type span struct{ years, months, days, seconds int }

// parseSpan reads a duration such as P1Y2M3DT4H5M6S or P2W.
func parseSpan(text string) (span, error) {
	var s span
	rest, clock, parts := text, false, 0
	if !strings.HasPrefix(rest, "P") {
		return s, fmt.Errorf("%q does not begin with P", text)
	}
	for rest = rest[1:]; rest != ""; {
		if rest[0] == 'T' && !clock {
			clock, rest = true, rest[1:]
			continue
		}
		n, i, sign := 0, 0, 1
		if rest[0] == '-' {
			sign = -1
		}
		if rest[0] == '-' || rest[0] == '+' {
			rest = rest[1:]
		}
		for ; i < len(rest) && rest[i] >= '0' && rest[i] <= '9' && i < 9; i++ {
			n = n*10 + int(rest[i]-'0')
		}
		if i == 0 || i == len(rest) || !s.add(sign*n, rest[i], clock) {
			return s, fmt.Errorf("invalid duration %q: expected a number and a unit at %q", text, rest)
		}
		rest, parts = rest[i+1:], parts+1
	}
	if parts == 0 && !clock {
		return s, fmt.Errorf("%q is empty", text)
	}
	return s, nil
}

// add takes in one number with its unit.
func (s *span) add(n int, unit byte, clock bool) bool {
	switch {
	case unit == 'Y' && !clock:
		s.years += n
	case unit == 'M' && !clock:
		s.months += n
	case unit == 'W' && !clock:
		s.days += 7 * n
	case unit == 'D' && !clock:
		s.days += n
	case unit == 'H':
		s.seconds += 3600 * n
	case unit == 'M':
		s.seconds += 60 * n
	case unit == 'S':
		s.seconds += n
	default:
		return false
	}
	return true
}

// after is the time that lies a span after another; a day that the month does not
// have becomes its last.
func (s span) after(t time.Time) time.Time { return s.shift(t, 1) }

// before is the time that lies a span before another.
func (s span) before(t time.Time) time.Time { return s.shift(t, -1) }

func (s span) shift(t time.Time, sign int) time.Time {
	first := time.Date(t.Year()+sign*s.years, t.Month()+time.Month(sign*s.months), 1, t.Hour(), t.Minute(), t.Second(), 0, t.Location())
	last := first.AddDate(0, 1, -1).Day()
	at := first.AddDate(0, 0, min(t.Day(), last)-1)
	return at.AddDate(0, 0, sign*s.days).Add(time.Duration(sign*s.seconds) * time.Second)
}

// String writes the parts in words.
func (s span) String() string {
	var b strings.Builder
	if s == (span{}) {
		return "0 seconds"
	}
	part := func(n int, unit string, width int) {
		if n != 0 {
			fmt.Fprintf(&b, "%*d %s%s ", width, n, unit, plural(n))
		}
	}
	part(s.years, "year", 4)
	part(s.months, "month", 2)
	part(s.days, "day", 2)
	if s.seconds == 0 {
		return b.String()
	}
	fmt.Fprintf(&b, "%d second%s", s.seconds, plural(s.seconds))
	var words []string
	whole := max(s.seconds, -s.seconds)
	for _, u := range []struct {
		n    int
		unit string
	}{{whole / 3600, "hour"}, {whole / 60 % 60, "minute"}, {whole % 60, "second"}} {
		if u.n != 0 && whole >= 60 {
			words = append(words, fmt.Sprintf("%d %s%s", u.n, u.unit, plural(u.n)))
		}
	}
	if len(words) > 0 {
		b.WriteString(" (" + strings.Join(words, " ") + ")")
	}
	return b.String()
}
