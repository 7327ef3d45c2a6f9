package ticket

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Port is the protocol's port, UDP and TCP.
const Port = 9929

// MaxMembers is how many members there may be.
const MaxMembers = 16

// Config is a booth.conf.
type Config struct {
	Name     string // of this set of members
	Members  []Member
	AuthFile string
	MaxSkew  time.Duration // how old a signed message may be
	Tickets  []Settings
	// Millis: lease times travel in milliseconds, because one in the file is not a whole
	// number of seconds.
	Millis bool
	// Notes tell what in the file does not do what it seems to.
	Notes []Note
}

// Member is a site, which can have tickets, or an arbitrator.
type Member struct {
	ID   ID
	Host string // as the file has it
	Addr netip.Addr
	Port uint16
	Site bool
	Line int
}

// Settings are those of one ticket.
type Settings struct {
	Name         string
	Expire       time.Duration // length of the lease
	Renewal      time.Duration
	Timeout      time.Duration
	Retries      int
	AcquireAfter time.Duration
	Handler      []string // program or directory, and arguments
	Prereqs      []Prereq
	Manual       bool
}

// Takeover is how long after the loss of its owner a ticket is with another site: the least
// if it was lost right before a renewal, the most if right after one.
func (s *Settings) Takeover() (least, most time.Duration) {
	return s.span() - s.Renewal + s.Timeout, s.span() + 2*s.Timeout
}

// Prereq is what an attribute must be for a site to take a ticket.
type Prereq struct {
	Manual bool // tested by a grant; otherwise before a ticket is taken over
	Name   string
	Equal  bool
	Value  string
}

// String is the condition as the file has it.
func (p *Prereq) String() string {
	kind, op := "auto", "ne"
	if p.Manual {
		kind = "manual"
	}
	if p.Equal {
		op = "eq"
	}
	return "attr-prereq = " + kind + " " + p.Name + " " + op + " " + p.Value
}

// Note is about one line.
type Note struct {
	Line int
	Text string
}

// ConfError says where a booth.conf is wrong and what to do about it.
type ConfError struct {
	Line        int
	Msg, Remedy string
}

// Error implements error.
func (e *ConfError) Error() string {
	message, remedy := e.Advice()
	return message + "\n  remedy: " + remedy
}

// Advice returns the message with its line number, and the remedy.
func (e *ConfError) Advice() (message, remedy string) {
	if e.Line > 0 {
		return fmt.Sprintf("line %d: %s", e.Line, e.Msg), e.Remedy
	}
	return e.Msg, e.Remedy
}

// defaultsName is the name of the ticket that holds the defaults of the others.
const defaultsName = "__defaults__"

// limits of values.
const (
	maxValue   = 64
	minRetries = 3
	maxRetries = 100
)

// confReader is a booth.conf that is being read.
type confReader struct {
	conf     *Config
	port     uint16
	line     int
	key      string
	open     *draft // the ticket whose keys come
	defaults draft
	tickets  []*draft
	signOff  bool
}

// draft is a ticket that is being read.
type draft struct {
	Settings
	line      int
	renewalAt int // 0: half of the lease
}

// ParseConf reads a booth.conf; name is its file's without ".conf".
func ParseConf(name, text string) (*Config, error) {
	r := &confReader{port: Port, conf: &Config{Name: name, MaxSkew: 600 * time.Second}}
	r.defaults.Settings = Settings{Expire: 600 * time.Second, Timeout: 5 * time.Second, Retries: 10}
	for i, l := range strings.Split(text, "\n") {
		r.line = i + 1
		key, value, err := r.split(l)
		if err == nil && key != "" {
			err = r.set(key, value)
		}
		if err != nil {
			return nil, err
		}
	}
	return r.finish()
}

func (r *confReader) errorf(remedy, format string, args ...any) error {
	return &ConfError{Line: r.line, Msg: fmt.Sprintf(format, args...), Remedy: remedy}
}

func (r *confReader) note(format string, args ...any) {
	r.conf.Notes = append(r.conf.Notes, Note{r.line, fmt.Sprintf(format, args...)})
}

// split takes a line apart; the key of a line that says nothing is "".
func (r *confReader) split(l string) (key, value string, err error) {
	l = strings.TrimSpace(l)
	if l == "" || l[0] == '#' {
		return "", "", nil
	}
	key, value, ok := strings.Cut(l, "=")
	key, value = strings.TrimSpace(key), strings.TrimSpace(value)
	if !ok || key == "" {
		return "", "", r.errorf("use KEY = VALUE", "cannot parse %q as a setting", l)
	}
	if value != "" && (value[0] == '"' || value[0] == '\'') {
		inside, rest, closed := strings.Cut(value[1:], value[:1])
		if rest = strings.TrimSpace(rest); !closed || rest != "" && rest[0] != '#' {
			return "", "", r.errorf("end the value with a matching quote", "%s: unterminated quote, or text after the closing quote", key)
		}
		value = inside
	} else if strings.Contains(value, " #") {
		return "", "", r.errorf("move the comment to its own line, or quote the value", "%s: a comment after an unquoted value is treated as part of the value", key)
	}
	if value == "" {
		return "", "", r.errorf("specify a value, or remove the line", "%s has no value", key)
	}
	if len(value) > maxValue {
		return "", "", r.errorf("shorten it: booth does not accept longer values", "%s: the value has %d characters; the limit is %d", key, len(value), maxValue)
	}
	return key, value, nil
}

// globalKeys and ticketKeys are all keys, for suggestions and to tell them apart.
var (
	globalKeys = []string{"site", "arbitrator", "port", "transport", "authfile", "maxtimeskew", "name", "debug",
		"site-user", "site-group", "arbitrator-user", "arbitrator-group", "enable-authfile"}
	ticketKeys = []string{"expire", "renewal-freq", "timeout", "retries", "acquire-after", "weights", "before-acquire-handler", "attr-prereq", "mode"}
)

func (r *confReader) set(key, value string) error {
	r.key = key
	switch {
	case key == "ticket":
		return r.ticket(value)
	case slices.Contains(globalKeys, key):
		return r.global(value)
	case !slices.Contains(ticketKeys, key):
		return r.errorf("valid keys are "+strings.Join(append(append([]string{"ticket"}, globalKeys...), ticketKeys...), ", "), "unknown key %q", key)
	case r.open == nil:
		return r.errorf("move it below a \"ticket = NAME\" line, or below \"ticket = "+defaultsName+"\" to apply it to all tickets", "%s is only valid in a ticket section", key)
	}
	return r.ofTicket(value)
}

func (r *confReader) global(value string) error {
	var err error
	switch r.key {
	case "site", "arbitrator":
		m := Member{Host: value, Port: r.port, Site: r.key == "site", Line: r.line}
		if a, err := netip.ParseAddr(value); err == nil {
			m.Addr, m.ID = a, IDOf(a)
		}
		r.conf.Members = append(r.conf.Members, m)
	case "port":
		n, err := r.number(value, 1, 65535)
		if err != nil {
			return err
		}
		r.port = uint16(n)
		if len(r.conf.Members) > 0 {
			r.note("the port key applies only to the sites and arbitrators listed after it")
		}
	case "transport":
		if !strings.EqualFold(value, "udp") {
			r.note("transport %s is not supported by Mainstay or booth; using UDP", value)
		}
	case "authfile":
		r.conf.AuthFile = value
	case "maxtimeskew":
		r.conf.MaxSkew, err = r.duration(value)
	case "name":
		r.conf.Name = value
	case "enable-authfile":
		if r.signOff = !slices.Contains([]string{"yes", "on", "1"}, strings.ToLower(value)); r.signOff {
			r.note("enable-authfile = %s: messages are not signed", value)
		}
	case "debug":
	default: // users and groups
		r.note("%s has no effect", r.key)
	}
	return err
}

func (r *confReader) number(value string, low, high int) (int, error) {
	n, err := strconv.Atoi(value)
	if err != nil || n < low || n > high {
		return 0, r.errorf(fmt.Sprintf("use an integer from %d to %d", low, high), "%s = %s", r.key, value)
	}
	return n, nil
}

// duration reads whole seconds, or milliseconds with "ms" behind them.
func (r *confReader) duration(value string) (time.Duration, error) {
	digits, unit := value, time.Second
	if ms, ok := strings.CutSuffix(value, "ms"); ok {
		digits, unit = strings.TrimSpace(ms), time.Millisecond
	}
	n, err := strconv.ParseUint(digits, 10, 31)
	if err != nil {
		return 0, r.errorf("use whole seconds, such as 600, or milliseconds, such as 1500ms", "%s = %s is not a valid duration", r.key, value)
	}
	d := time.Duration(n) * unit
	r.conf.Millis = r.conf.Millis || d%time.Second != 0
	return d, nil
}

func (r *confReader) ticket(name string) error {
	if name == defaultsName {
		if len(r.tickets) > 0 {
			return r.errorf("move it above the first ticket", "%s must come before all other tickets", defaultsName)
		}
		r.open = &r.defaults
		return nil
	}
	odd := strings.ContainsFunc(name, func(c rune) bool {
		return !(c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '-' || c == '/')
	})
	if odd || len(name) >= nameSize {
		return r.errorf("use at most 63 letters, digits, - and /", "invalid ticket name %q", name)
	}
	if i := slices.IndexFunc(r.tickets, func(t *draft) bool { return t.Name == name }); i >= 0 {
		return r.errorf("remove one of them", "ticket %s is already defined on line %d", name, r.tickets[i].line)
	}
	t := r.defaults
	t.Prereqs = slices.Clone(t.Prereqs)
	t.Name, t.line = name, r.line
	r.open, r.tickets = &t, append(r.tickets, &t)
	return nil
}

func (r *confReader) ofTicket(value string) error {
	t, err := r.open, error(nil)
	if t == &r.defaults && slices.Contains([]string{"renewal-freq", "acquire-after", "before-acquire-handler", "attr-prereq"}, r.key) {
		r.note("Mainstay applies %s to all tickets, but booth ignores it in the %s section", r.key, defaultsName)
	}
	switch r.key {
	case "expire":
		t.Expire, err = r.duration(value)
	case "renewal-freq":
		t.Renewal, err = r.duration(value)
		t.renewalAt = r.line
	case "timeout":
		t.Timeout, err = r.duration(value)
	case "acquire-after":
		t.AcquireAfter, err = r.duration(value)
	case "retries":
		t.Retries, err = r.number(value, minRetries, maxRetries)
	case "weights":
		r.note("weights have no effect")
	case "before-acquire-handler":
		t.Handler = strings.Fields(value)
	case "attr-prereq":
		f := strings.Fields(value)
		if len(f) != 4 || f[0] != "auto" && f[0] != "manual" || f[2] != "eq" && f[2] != "ne" {
			return r.errorf("use the form: auto|manual NAME eq|ne VALUE", "attr-prereq = %s", value)
		}
		t.Prereqs = append(t.Prereqs, Prereq{Manual: f[0] == "manual", Name: f[1], Equal: f[2] == "eq", Value: f[3]})
	case "mode":
		if t.Manual = strings.EqualFold(value, "manual"); !t.Manual && !strings.EqualFold(value, "automatic") && !strings.EqualFold(value, "auto") {
			r.note("mode = %s is treated as automatic; the only other mode is \"manual\"", value)
		}
	}
	return err
}

// finish checks what only the whole file tells.
func (r *confReader) finish() (*Config, error) {
	c := r.conf
	if r.signOff {
		c.AuthFile = ""
	}
	for _, t := range r.tickets {
		if r.line = t.line; t.renewalAt == 0 {
			t.Renewal = t.Expire / 2
		}
		if t.Timeout <= 0 || t.Expire <= 0 {
			return nil, r.errorf("use a value greater than 0", "ticket %s: expire and timeout must not be 0", t.Name)
		}
		if tries := t.Timeout * time.Duration(t.Retries+1); !t.Manual && tries >= t.Renewal {
			return nil, r.errorf("increase expire or renewal-freq, or decrease timeout or retries",
				"ticket %s: %d attempts of %v each take %v, but the lease must be renewed every %v", t.Name, t.Retries+1, t.Timeout, tries, t.Renewal)
		}
		if !t.Manual && t.Renewal >= t.Expire {
			return nil, r.errorf("remove renewal-freq; its default is half of the expire time", "ticket %s: the renewal interval (%v) must be shorter than the lease (%v)", t.Name, t.Renewal, t.Expire)
		}
		c.Tickets = append(c.Tickets, t.Settings)
	}
	r.line = 0
	sites := 0
	for _, m := range c.Members {
		if m.Site {
			sites++
		}
	}
	switch {
	case sites == 0:
		return nil, r.errorf("add a line \"site = ADDRESS\" for each cluster", "no site is configured")
	case len(c.Members) > MaxMembers:
		return nil, r.errorf("remove some sites or arbitrators", "%d sites and arbitrators are configured; the limit is %d", len(c.Members), MaxMembers)
	}
	return c, c.distinct()
}

// Locate puts in the addresses of members that the file names by host name.
func (c *Config) Locate(host string, a netip.Addr) error {
	for i := range c.Members {
		if m := &c.Members[i]; m.Host == host {
			m.Addr, m.ID = a, IDOf(a)
		}
	}
	return c.distinct()
}

// distinct refuses two members that would be one on the wire.
func (c *Config) distinct() error {
	for i, m := range c.Members {
		for _, o := range c.Members[:i] {
			if m.Addr.IsValid() && o.Addr.IsValid() && m.ID == o.ID {
				return &ConfError{Line: m.Line, Msg: fmt.Sprintf("%s has the same member ID as %s on line %d", m.Host, o.Host, o.Line), Remedy: "give each site and arbitrator a unique address"}
			}
		}
	}
	return nil
}

// Member finds a member by its ID, nil if there is none.
func (c *Config) Member(id ID) *Member {
	for i := range c.Members {
		if c.Members[i].ID == id && c.Members[i].Addr.IsValid() {
			return &c.Members[i]
		}
	}
	return nil
}

// Ticket finds the settings of a ticket, nil if there are none.
func (c *Config) Ticket(name string) *Settings {
	for i := range c.Tickets {
		if c.Tickets[i].Name == name {
			return &c.Tickets[i]
		}
	}
	return nil
}
