package alert

import (
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"mainstay/internal/check/need"
)

// TestFormatAsDate has date(1) write the same instants: every conversion, with the
// flags and widths that people use.
func TestFormatAsDate(t *testing.T) {
	var formats []string
	for _, c := range "aAbBcCdDeFgGhHIjklmMnNpPqrRsStTuUVwWxXyYzZ%" {
		for _, how := range []string{"", "-", "_", "0", "^", "#", "5", "_6", "06"} {
			if how != "" && strings.ContainsRune("zntN%", c) {
				continue // not padded by ours; %6N is below
			}
			formats = append(formats, "%"+how+string(c))
		}
	}
	formats = append(formats, "%H:%M:%S.%06N", "%Y-%m-%d,%H:%M:%S.%01N", "%3N", "%D %H:%M", "%:z", "%::z", "at %Ec or %Od", "é %%d", "%!", "%")
	need.Files(t, "tzdata", "/usr/share/zoneinfo/Europe/Berlin")
	zone, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	for _, at := range []string{"2024-02-29T23:59:59.123456789Z", "2021-01-01T00:00:00Z", "2023-12-31T12:05:09.000000004Z", "2026-07-05T10:00:00.5Z"} {
		when, err := time.Parse(time.RFC3339Nano, at)
		if err != nil {
			t.Fatal(err)
		}
		c := exec.Command("date", "-d", "@"+strconv.FormatInt(when.Unix(), 10)+"."+fraction(when), "+"+strings.Join(formats, "\x01"))
		c.Env = []string{"LC_ALL=C", "TZ=Europe/Berlin"}
		out, err := c.Output()
		if err != nil {
			t.Fatalf("date: %v", err)
		}
		want := strings.Split(strings.TrimSuffix(string(out), "\n"), "\x01")
		for i, f := range formats {
			if got := Format(f, when.In(zone)); got != want[i] {
				t.Errorf("%s as %q: %q, date says %q", at, f, got, want[i])
			}
		}
	}
}

func FuzzFormat(f *testing.F) {
	f.Add("%H:%M:%S.%06N", int64(0))
	f.Add("%99999999999999999999d%::::z%", int64(1e18))
	f.Fuzz(func(t *testing.T, format string, ns int64) {
		if out := Format(format, time.Unix(0, ns).UTC()); len(out) > 2*maxWidth*(len(format)+1) {
			t.Errorf("%q grows to %d bytes", format, len(out))
		}
	})
}

func fraction(t time.Time) string { return strconv.Itoa(1e9 + t.Nanosecond())[1:] }
