package pcs

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/cib"
)

// dateFields are the fields of a date-spec, with their lowest and highest values.
var dateFields = map[string][2]int{"seconds": {0, 59}, "minutes": {0, 59}, "hours": {0, 23}, "monthdays": {1, 31}, "weekdays": {1, 7}, "yeardays": {1, 366},
	"months": {1, 12}, "weeks": {1, 53}, "years": {0, 9999}, "weekyears": {0, 9999}, "moon": {0, 7}}

// checkValues refuses values with which an expression could never be true.
func (x *expr) checkValues() error {
	for _, part := range x.parts {
		if err := part.checkValues(); err != nil {
			return err
		}
	}
	e := x.leaf
	if _, err := strconv.ParseFloat(e.Get("value"), 64); e.Name() == "expression" && (e.Get("type") == "integer" || e.Get("type") == "number") && err != nil {
		return fmt.Errorf("'%s' is not a valid %s attribute value", e.Get("value"), e.Get("type"))
	}
	var dates []time.Time
	for _, p := range attrPairs(e, "start", "end") {
		date, err := cib.ParseTime(p.value, time.UTC)
		if err != nil {
			return fmt.Errorf("'%s' is not a valid date value, use ISO 8601 date", p.value)
		}
		dates = append(dates, date)
	}
	if len(dates) == 2 && !dates[0].Before(dates[1]) {
		return fmt.Errorf("Since '%s' is not sooner than until '%s'", e.Get("start"), e.Get("end"))
	}
	for _, a := range e.Child("date_spec").Attrs() {
		if err := checkDateField(a.Name, a.Value); err != nil {
			return err
		}
	}
	for _, a := range e.Child("duration").Attrs() {
		if _, known := dateFields[a.Name]; !known && a.Name != "days" || !isInteger(a.Value) {
			return fmt.Errorf("invalid duration option '%s=%s', use years, months, weeks, days, hours, minutes or seconds with an integer", a.Name, a.Value)
		}
	}
	return nil
}

func checkDateField(name, text string) error {
	limits, known := dateFields[name]
	if !known {
		return fmt.Errorf("invalid datespec option '%s', allowed options are: %s", name, quote(slices.Sorted(maps.Keys(dateFields))))
	}
	for _, bound := range strings.SplitN(text, "-", 2) {
		if n, err := strconv.Atoi(bound); err != nil || n < limits[0] || n > limits[1] {
			return fmt.Errorf("'%s' is not a valid %s value, use a number or a range within %d..%d", text, name, limits[0], limits[1])
		}
	}
	return nil
}
