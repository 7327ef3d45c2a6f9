package crmshell

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/text/bounded"
	"mainstay/shell/crm"
)

// systemPreferences is crmsh's file for all users.
const systemPreferences = "/etc/crm/crm.conf"

// preference is an option of crmsh that Mainstay obeys.
type preference struct {
	initial string
	choices []string // nil: any text
}

var (
	yesOrNo     = []string{"yes", "no"}
	preferences = map[string]preference{
		"core.editor": {}, "core.obscure_pattern": {}, "core.force": {"no", yesOrNo}, "core.wait": {"no", yesOrNo},
		"core.no_ssh": {"no", yesOrNo}, "core.manage_children": {"ask", []string{"ask", "never", "always"}},
		"path.heartbeat_dir": {initial: "/var/lib/heartbeat"}, "path.pe_state_dir": {initial: "/var/lib/pacemaker/pengine"},
		"report.from_time": {initial: "-12H"},
	}
)

// inertPreferences are crmsh's other options by section. They are stored, and have no effect.
var inertPreferences = map[string]string{
	"core": "pager user hosts no_generating_ssh_key skill_level sort_elements check_frequency check_mode add_quotes debug ptest dotty dot " +
		"ignore_missing_metadata report_tool_options lock_timeout has_ra_advised_op has_fa_advised_op",
	"path": "sharedir cache crm_config crm_daemon_dir crm_daemon_user ocf_root crm_dtd_dir hawk_wizards",
	"color": "style error ok warn info help_keyword help_header help_topic help_block keyword identifier attr_name attr_value " +
		"resource_reference id_reference score ticket",
	"report": "compress compress_prog speed_up collect_extra_logs remove_exist_dest single_node sanitize_rule verbosity",
}

func optionForms() []form {
	out := []form{
		{"options", "set NAME VALUE", "", func(s *Shell, _ context.Context, args crm.Arguments) error {
			return s.changePreference(args.Get("NAME"), args.Get("VALUE"))
		}},
		{"options", "show|list [NAME]", "", (*Shell).showPreferences},
		{"options", "save", "", func(s *Shell, _ context.Context, _ crm.Arguments) error { return s.savePreferences() }},
		{"options", "reset", "", func(s *Shell, _ context.Context, _ crm.Arguments) error {
			clear(s.ownPreferences)
			s.applyPreference("core.wait")
			s.applyPreference("core.force")
			return s.saveIfSingleCommand()
		}},
		{"options", "colorscheme COLORS", "", func(s *Shell, _ context.Context, _ crm.Arguments) error {
			s.warnf("colorscheme has no effect in Mainstay")
			return nil
		}},
	}
	for _, usage := range []string{"editor TEXT", "pager TEXT", "user [TEXT]", "output TEXT", "wait TEXT", "skill-level|skill_level TEXT",
		"sort-elements|sort_elements TEXT", "check-frequency|check_frequency TEXT", "check-mode|check_mode TEXT",
		"add-quotes|add_quotes TEXT", "manage-children|manage_children TEXT"} {
		name := strings.Replace(form{usage: usage}.names()[0], "output", "color.style", 1)
		out = append(out, form{"options", usage, "", func(s *Shell, _ context.Context, args crm.Arguments) error {
			return s.changePreference(name, args.Get("TEXT"))
		}})
	}
	return out
}

// preferenceFile returns the user's crm.conf, or "" if there is no home directory.
func (s *Shell) preferenceFile() string {
	switch {
	case s.Getenv("CRM_CONFIG_FILE") != "":
		return s.Getenv("CRM_CONFIG_FILE")
	case s.Getenv("XDG_CONFIG_HOME") != "":
		return filepath.Join(s.Getenv("XDG_CONFIG_HOME"), "crm", "crm.conf")
	case s.Getenv("HOME") != "":
		return filepath.Join(s.Getenv("HOME"), ".config", "crm", "crm.conf")
	}
	return ""
}

// readPreferences returns the SECTION.NAME keys of a crm.conf.
func (s *Shell) readPreferences(file string) map[string]string {
	values := map[string]string{}
	if s.Sealed {
		return values
	}
	text, err := bounded.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) {
		s.warnf("%v", err)
	}
	section := ""
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		switch at := strings.IndexAny(line, "=:"); {
		case line == "" || line[0] == '#' || line[0] == ';':
		case line[0] == '[':
			section = strings.Trim(line, "[] ")
		case at > 0:
			values[section+"."+strings.TrimSpace(line[:at])] = strings.TrimSpace(line[at+1:])
		}
	}
	return values
}

func (s *Shell) loadPreferences() {
	s.systemPreferences, s.ownPreferences = s.readPreferences(systemPreferences), s.readPreferences(s.preferenceFile())
	s.force = s.prefers("core.force")
	if s.prefers("core.wait") {
		s.applyPreference("core.wait")
	}
}

func (s *Shell) preference(name string) string {
	return cmp.Or(s.ownPreferences[name], s.systemPreferences[name], preferences[name].initial)
}

func (s *Shell) prefers(name string) bool {
	on, err := cib.ParseBool(s.preference(name))
	return on && err == nil
}

// applyPreference updates the fields that mirror a preference.
func (s *Shell) applyPreference(name string) {
	switch name {
	case "core.force": // it answers questions; only -F also permits changes without quorum
		s.force = s.prefers(name)
	case "core.wait":
		s.Wait, s.Timeout = s.prefers(name), session.DefaultTimeout
	}
}

// setPreference changes a preference for this session. A name without a section is in "core".
func (s *Shell) setPreference(name, value string) error {
	if name = strings.ReplaceAll(name, "-", "_"); !strings.Contains(name, ".") {
		name = "core." + name
	}
	section, key, _ := strings.Cut(name, ".")
	p, obeyed := preferences[name]
	if on, err := cib.ParseBool(value); err == nil && slices.Equal(p.choices, yesOrNo) {
		value = map[bool]string{true: "yes", false: "no"}[on]
	}
	switch {
	case !obeyed && !slices.Contains(strings.Fields(inertPreferences[section]), key):
		return face.Failf(face.Usage, "unknown option %s\n  remedy: list the options with \"options show all\"", name)
	case strings.ContainsAny(value, "\r\n") || p.choices != nil && !slices.Contains(p.choices, value):
		return face.Failf(face.Usage, "invalid value %s for %s: expected %s", strconv.Quote(value), name, cmp.Or(strings.Join(p.choices, ", "), "one line"))
	case !obeyed:
		s.warnf("%s has no effect in Mainstay", name)
	}
	s.ownPreferences[name] = value
	s.applyPreference(name)
	return nil
}

func (s *Shell) changePreference(name, value string) error {
	if err := s.setPreference(name, value); err != nil {
		return err
	}
	return s.saveIfSingleCommand()
}

// saveIfSingleCommand keeps a change that would otherwise end with the program.
func (s *Shell) saveIfSingleCommand() error {
	if s.singleCommand {
		return s.savePreferences()
	}
	return nil
}

func (s *Shell) savePreferences() error {
	file := s.preferenceFile()
	if err := s.Outside("file " + file); err != nil {
		return err
	}
	if file == "" {
		return face.Failf(face.CantCreate, "cannot save the options: HOME is not set")
	}
	var b strings.Builder
	previous := ""
	for _, name := range slices.Sorted(maps.Keys(s.ownPreferences)) {
		section, key, _ := strings.Cut(name, ".")
		if section != previous {
			b.WriteString("[" + section + "]\n")
		}
		b.WriteString(key + " = " + s.ownPreferences[name] + "\n")
		previous = section
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return &face.Failure{Code: face.CantCreate, Err: err}
	}
	return hostfs.Save(file, []byte(b.String()), 0o644)
}

func (s *Shell) showPreferences(_ context.Context, args crm.Arguments) error {
	names := slices.AppendSeq(slices.Collect(maps.Keys(s.ownPreferences)), maps.Keys(s.systemPreferences))
	wanted := strings.ReplaceAll(args.Get("NAME"), "-", "_")
	if wanted != "" {
		names = slices.AppendSeq(names, maps.Keys(preferences))
	}
	for _, name := range tidy(names, "") {
		if wanted == "all" || strings.HasPrefix(name, wanted) || strings.HasSuffix(name, wanted) {
			s.Printf("%s = %s\n", name, s.preference(name))
		}
	}
	return nil
}

// runEditor opens a file in core.editor, or else in the editor that the environment names.
func (s *Shell) runEditor(ctx context.Context, name string) error {
	if editor := s.preference("core.editor"); editor != "" {
		return s.withVariable("VISUAL", editor).RunEditor(ctx, name)
	}
	return s.RunEditor(ctx, name)
}

// withVariable returns a copy of the session in which an environment variable has another value.
func (s *Shell) withVariable(name, value string) *session.Session {
	env, copied, old := *s.Env, *s.Session, s.Getenv
	env.Getenv = func(v string) string {
		if v == name {
			return value
		}
		return old(v)
	}
	copied.Env = &env
	return &copied
}
