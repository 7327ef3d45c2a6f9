package crmshell

import (
	"cmp"
	"context"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/shell/crm"
)

// reportOptions are those of "crm report". Their long names are crm_report's, which earlier
// builds accepted here.
type reportOptions struct {
	from, to                 string
	sshOptions, excludedLogs []string
}

// passedToReport are the flags that crm_report gets as they are. "=" marks those with a value.
var passedToReport = [][3]string{
	{"as-directory", "d", "create a directory instead of an archive"},
	{"single-node", "S", "collect from this node only"},
	{"nodes=", "n", "nodes to collect from"},
	{"user=", "u", "user for ssh"},
	{"sanitize=", "p", "also redact the values of names that match this pattern"},
	{"extra-log=", "E", "additional log file"},
	{"logfile=", "l"}, {"no-search", "M"}, {"analysis=", "L"}, {"rsh="}, {"dest="},
}

func (o *reportOptions) flags() *pflag.FlagSet {
	f := newFlagSet("report")
	f.StringVarP(&o.from, "from", "f", "", "start of the period: a time, or an age such as 30M, 12H or 2d (default 12H)")
	f.StringVarP(&o.to, "to", "t", "", "end of the period (default: now)")
	f.StringArrayVarP(&o.sshOptions, "ssh-option", "X", nil, "option for ssh")
	f.StringArrayVarP(&o.excludedLogs, "exclude-log", "e", nil, "not supported")
	f.BoolP("redact", "s", false, "accepted for compatibility; passwords are always redacted")
	f.BoolP("quick", "Q", false, "accepted for compatibility")
	f.BoolP("overwrite", "Z", false, "accepted for compatibility")
	f.CountP("verbose", "v", "accepted for compatibility")
	for _, spec := range passedToReport {
		name, hasValue := strings.CutSuffix(spec[0], "=")
		if hasValue {
			f.StringArrayP(name, spec[1], nil, spec[2])
		} else {
			f.BoolP(name, spec[1], false, spec[2])
		}
		f.Lookup(name).Hidden = spec[2] == ""
	}
	return f
}

func (s *Shell) report(ctx context.Context, args crm.Arguments) error {
	var o reportOptions
	f := o.flags()
	if err := f.Parse(args["OPTION"]); err != nil {
		return face.Failf(face.Usage, "report: %v\n  remedy: see \"help report\"", err)
	}
	if len(o.excludedLogs) > 0 {
		return unsupported("-e, which excludes a log", "name the logs to collect with -M -E FILE")
	}
	argv := []string{"crm_report"}
	for _, limit := range [][2]string{{"--from=", cmp.Or(o.from, s.preference("report.from_time"))}, {"--to=", o.to}} {
		if limit[1] == "" {
			continue
		}
		t, err := parseMoment(limit[1], s.Now())
		if err != nil {
			return err
		}
		argv = append(argv, limit[0]+t.Format("2006-01-02 15:04:05 -07:00"))
	}
	if len(o.sshOptions) > 0 {
		argv = append(argv, "--rsh=ssh -T -o "+strings.Join(splitLists(o.sshOptions), " -o "))
	}
	for _, spec := range passedToReport {
		flag := f.Lookup(strings.TrimSuffix(spec[0], "="))
		if list, ok := flag.Value.(pflag.SliceValue); ok {
			for _, value := range list.GetSlice() {
				argv = append(argv, "--"+strings.Replace(spec[0], "extra-log", "logfile", 1)+value)
			}
		} else if flag.Changed {
			argv = append(argv, "--"+spec[0])
		}
	}
	if f.NArg() == 0 && !f.Changed("dest") {
		argv = append(argv, "crm_report-"+s.Now().Format("Mon-02-Jan-2006"))
	}
	return s.runTool(ctx, append(argv, f.Args()...)...)
}

// parseMoment reads a time as users of crmsh write it: an age such as "12H", a time of today,
// or a date with an optional time.
func parseMoment(text string, now time.Time) (time.Time, error) {
	if m := regexp.MustCompile(`^-?(\d{1,6})([YmdHM])$`).FindStringSubmatch(text); m != nil {
		const day = 24 * time.Hour
		n, _ := strconv.Atoi(m[1]) // six digits at most
		return now.Add(-time.Duration(n) * map[string]time.Duration{"Y": 365 * day, "m": 30 * day, "d": day, "H": time.Hour, "M": time.Minute}[m[2]]), nil
	}
	for _, date := range []string{"", "2006/1/2", "2006-1-2", "Jan 2", "Jan 2 2006", "2 Jan 2006", "2-Jan-06"} {
		for _, clock := range []string{"", "15:04", "15:04:05", "3pm", "3:04pm", "15h", "15h04m"} {
			t, err := time.Parse(strings.TrimSpace(date+" "+clock), text)
			if err != nil || text == "" {
				continue
			}
			year, month, day := t.Date()
			if date == "" {
				_, month, day = now.Date()
			}
			return time.Date(cmp.Or(year, now.Year()), month, day, t.Hour(), t.Minute(), t.Second(), 0, now.Location()), nil
		}
	}
	t, err := cib.ParseTime(text, now.Location())
	if err != nil {
		return t, face.Failf(face.Usage, "invalid time %q\n  remedy: write it like \"2026-03-01 14:30\", \"14:30\" or \"12H\"", text)
	}
	return t, nil
}
