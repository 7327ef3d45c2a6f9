package crmshell

import (
	"context"
	"strings"

	"github.com/spf13/pflag"

	"mainstay/internal/face"
	"mainstay/internal/face/session"
)

// options is what stands before the level.
type options struct {
	file, cib, history, profile, scriptDir string
	settings                               []string
	force, no, wait, version, help         bool
}

// parseOptions reads the options of crmsh, up to the first word of a command. Long options
// may be abbreviated.
func parseOptions(args []string) (options, []string, error) {
	var o options
	f := newFlagSet("crm")
	f.SetInterspersed(false)
	f.StringVarP(&o.file, "file", "f", "", "")
	f.StringVarP(&o.cib, "cib", "c", "", "")
	f.StringVarP(&o.history, "history", "H", "live", "")
	f.StringVarP(&o.profile, "profile", "X", "", "")
	f.StringVar(&o.scriptDir, "scriptdir", "", "")
	f.StringArrayVarP(&o.settings, "opt", "o", nil, "")
	f.BoolVarP(&o.force, "force", "F", false, "")
	f.BoolVarP(&o.no, "no", "n", false, "")
	f.BoolVarP(&o.wait, "wait", "w", false, "")
	f.BoolVarP(&o.help, "help", "h", false, "")
	f.BoolVar(&o.version, "version", false, "")
	// Colours and traces are not written anyway.
	f.StringP("display", "D", "", "")
	f.BoolP("debug", "d", false, "")
	f.BoolP("regression-tests", "R", false, "")
	var names []string
	f.VisitAll(func(flag *pflag.Flag) { names = append(names, flag.Name) })
	f.SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		if candidates := tidy(append([]string(nil), names...), name); len(candidates) == 1 {
			name = candidates[0]
		}
		return pflag.NormalizedName(name)
	})
	if err := f.Parse(args); err != nil {
		return o, nil, face.Failf(face.Usage, "crm: %v\n  remedy: see \"mainstay crm --help\"", err)
	}
	return o, f.Args(), nil
}

// applyOptions sets up the shell from the preference files and the options, which override them.
func (s *Shell) applyOptions(ctx context.Context, o options) error {
	s.loadPreferences()
	for _, setting := range o.settings {
		name, value, ok := strings.Cut(setting, "=")
		if !ok {
			return face.Failf(face.Usage, "crm: -o expects SECTION.NAME=VALUE, found %q", setting)
		}
		if err := s.setPreference(name, value); err != nil {
			return err
		}
	}
	s.force, s.Force, s.answerNo = o.force || s.force && !o.no, o.force, o.no
	if o.wait {
		s.Wait, s.Timeout = true, session.DefaultTimeout
	}
	if o.profile != "" || o.scriptDir != "" {
		s.warnf("-X and --scriptdir have no effect in Mainstay")
	}
	if o.history != "live" {
		return errForeignHistory()
	}
	if o.cib != "" {
		return s.use(ctx, o.cib)
	}
	return nil
}
