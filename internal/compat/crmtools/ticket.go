package crmtools

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/view"
)

// ticketOptions are crm_ticket's.
type ticketOptions struct {
	out           *reply
	env           *face.Env
	command, arg  string
	ticket, def   string
	force         bool
	hasDefalt     bool
	changes       []string // -g, -r, -s, -a in order
	names, values []string // of -S and -v: the first value is the first name's
	unset         []string // of -D
}

// crmTicket is crm_ticket: look at site tickets and change them.
func crmTicket(ctx context.Context, env *face.Env, args []string) face.Code {
	f := newFlags(env, "perform tasks related to cluster tickets")
	o := &ticketOptions{out: f.withOutput(args), env: env}
	for _, c := range [][4]string{
		{"info", "l", "", "show tickets"}, {"details", "L", "", "show tickets with their attributes"},
		{"raw", "w", "", "list ticket IDs"}, {"query-xml", "q", "", "print the state of tickets as XML"},
		{"constraints", "c", "", "print the constraints that depend on tickets"},
		{"get-attr", "G", "=", "print an attribute"}, {"set-attr", "S", "=", "set an attribute (-v)"},
		{"delete-attr", "D", "=", "delete an attribute"}, {"cleanup", "C", "", "delete all state of a ticket at this site"},
	} {
		f.command(c, func(v string) {
			switch c[0] {
			case "set-attr":
				o.names = append(o.names, v)
			case "delete-attr":
				o.unset = append(o.unset, v)
			}
			o.choose(c[0], v)
		})
	}
	for _, c := range [][4]string{{"grant", "g", "", "grant a ticket to this site"}, {"revoke", "r", "", "revoke a ticket from this site"},
		{"standby", "s", "", "put a ticket in standby at this site"}, {"activate", "a", "", "activate a ticket at this site"}} {
		f.command(c, func(string) { o.choose("change", ""); o.changes = append(o.changes, c[0]) })
	}
	f.StringArrayVarP(&o.values, "attr-value", "v", nil, "value to set (with -S); both options may be repeated")
	f.StringVarP(&o.def, "default", "d", "", "value to print if the attribute is not set (with -G)")
	f.BoolVarP(&o.force, "force", "f", false, "override safety checks")
	f.StringVarP(&o.ticket, "ticket", "t", "", "ticket")
	f.StringP("set-name", "n", "", "")
	f.StringP("nvpair", "i", "", "")
	file := f.StringP("xml-file", "x", "", "")
	f.BoolP("quiet", "Q", false, "")
	f.hide("set-name", "nvpair", "quiet", "xml-file")
	if code, done := f.parse(args); done {
		return code
	}
	if *file != "" {
		env.UseCIBFile(*file)
	}
	o.hasDefalt = f.Changed("default")
	if o.command == "" {
		return f.usage("Must supply a command")
	}
	err := o.out.again(ctx, func() error {
		o.env = o.out.env
		root, err := o.env.CIB(ctx)
		if err != nil {
			return err
		}
		return o.run(ctx, root)
	})
	if err != nil && !silent(err) {
		o.out.note("%s: %s", env.Name, message(err))
	}
	return o.out.end(face.Silent(face.CodeOf(err)))
}

// choose notes a command. The last one counts, but beside a question nothing is changed.
func (o *ticketOptions) choose(command, arg string) {
	changes := []string{"", "change", "set-attr", "delete-attr"}
	if slices.Contains(changes, o.command) || !slices.Contains(changes, command) {
		o.command, o.arg = command, arg
	}
}

// silent tells whether an error was told already.
func silent(err error) bool { return face.Describe(err) == "" }

// tickets lists the state of all tickets, or of one.
func (o *ticketOptions) tickets(root *cib.Elem) []*cib.Elem {
	all := slices.Collect(root.Path("status", "tickets").Named("ticket_state"))
	all = slices.DeleteFunc(all, func(e *cib.Elem) bool { return o.ticket != "" && e.ID() != o.ticket })
	return view.Hashed(all, (*cib.Elem).ID)
}

// named adds the tickets that nothing is known of but that resources depend on them.
func (o *ticketOptions) named(root *cib.Elem, list []*cib.Elem) []*cib.Elem {
	for c := range root.Path("configuration", "constraints").Named("rsc_ticket") {
		id := c.Get("ticket")
		if (o.ticket == "" || o.ticket == id) && !slices.ContainsFunc(list, func(e *cib.Elem) bool { return e.ID() == id }) {
			list = append(list, element("ticket_state", "id", id))
		}
	}
	return view.Hashed(list, (*cib.Elem).ID)
}

func (o *ticketOptions) run(ctx context.Context, root *cib.Elem) error {
	list := o.tickets(root)
	switch o.command {
	case "info", "details", "raw":
		list = o.named(root, list)
		if len(list) == 0 && o.ticket != "" {
			return refuse(face.NoSuch, "No such ticket '%s'", o.ticket)
		}
		for _, t := range list {
			o.out.printf("%s\n", o.describe(t))
		}
		o.addTickets(list, o.ticketElem)
		return nil
	case "query-xml":
		return o.queryXML(root, list)
	case "constraints":
		return o.constraints(root)
	}
	if o.ticket == "" {
		return refuse(face.Usage, "Must supply ticket ID with -t")
	}
	var t *cib.Elem
	if len(list) > 0 {
		t = list[0]
	}
	switch o.command {
	case "get-attr":
		v, ok := t.Lookup(o.arg)
		if !ok || o.arg == "id" {
			if !o.hasDefalt {
				return face.Silent(face.NoSuch)
			}
			v = o.def
		}
		o.out.printf("%s\n", v)
		o.out.add(cib.New("tickets").Append(element("ticket", "id", o.ticket).Append(element("attribute", "name", o.arg, "value", v))))
		return nil
	case "cleanup":
		if t == nil && len(o.named(root, nil)) > 0 {
			return nil // there is nothing to clean up
		}
		return o.cleanup(ctx, t)
	}
	return o.modify(ctx, t)
}

// describe is one ticket in words.
func (o *ticketOptions) describe(t *cib.Elem) string {
	if o.command == "raw" {
		return t.ID()
	}
	on := func(name string) bool { b, err := cib.ParseBool(t.Get(name)); return err == nil && b }
	text := t.ID() + "\t" + map[bool]string{true: "granted", false: "revoked"}[on("granted")]
	if on("standby") {
		text += " [standby]"
	} else {
		text += "          "
	}
	when := func() string {
		n, err := strconv.ParseInt(t.Get("last-granted"), 10, 64)
		if err != nil || n == 0 {
			return ""
		}
		return "last-granted='" + time.Unix(n, 0).In(o.env.Now().Location()).Format("Mon Jan _2 15:04:05 2006") + "'"
	}()
	if o.command == "info" {
		if when != "" {
			text += " " + when
		}
		return text
	}
	var parts []string
	for _, a := range t.Attrs() {
		if a.Name != "id" && a.Name != "last-granted" {
			parts = append(parts, a.Name+"="+a.Value)
		}
	}
	if when != "" {
		parts = append(parts, when)
	}
	if len(parts) == 0 {
		return text
	}
	return text + " (" + strings.Join(parts, ", ") + ")"
}

func (o *ticketOptions) queryXML(root *cib.Elem, list []*cib.Elem) error {
	e := root.Path("status", "tickets")
	if o.ticket != "" {
		e = nil
		if len(list) > 0 {
			e = list[0]
		}
	}
	if e == nil {
		return refuse(face.NoSuch, "Could not query ticket XML: No such device or address")
	}
	o.addTickets(list, func(state *cib.Elem) *cib.Elem { return cib.New("ticket", state.Attrs()...) })
	o.out.printf("State XML:\n\n%s", e.AppendXML(nil, true))
	return nil
}

// constraints prints what depends on tickets.
func (o *ticketOptions) constraints(root *cib.Elem) error {
	var found []*cib.Elem
	for c := range root.Path("configuration", "constraints").Named("rsc_ticket") {
		if o.ticket == "" || c.Get("ticket") == o.ticket {
			found = append(found, c)
		}
	}
	switch {
	case len(found) == 0:
		return refuse(face.NoSuch, "Could not show ticket constraints: No such device or address")
	case len(found) == 1:
		o.out.printf("Constraints XML:\n\n%s", found[0].AppendXML(nil, true))
	default:
		o.out.printf("Constraints XML:\n\n%s", cib.New("xpath-query").WithKids(found).AppendXML(nil, true))
	}
	o.addConstraints(found)
	return nil
}

// cleanup deletes the state of a ticket.
func (o *ticketOptions) cleanup(ctx context.Context, t *cib.Elem) error {
	if t == nil {
		if !o.force {
			return refuse(face.NoSuch, "No such ticket '%s'", o.ticket)
		}
		return nil
	}
	if !o.force && t.Get("granted") == "true" {
		o.out.printf("%s", revokeWarning(o.ticket))
		return face.Silent(face.Denied)
	}
	err := edit(ctx, o.env, []cib.Edit{{Op: cib.OpDelete, Scope: "status", XPath: ticketPath(o.ticket)}})
	if err == nil {
		o.out.printf("Cleaned up %s\n", o.ticket)
	}
	return err
}

// modify grants, revokes, sets and deletes.
func (o *ticketOptions) modify(ctx context.Context, t *cib.Elem) error {
	if len(o.values) > len(o.names) {
		return refuse(face.Usage, "Must supply attribute name with -S for -v %s", o.values[len(o.values)-1])
	}
	set := map[string]string{}
	for i, name := range o.names {
		if i >= len(o.values) {
			return refuse(face.Usage, "Must supply value with -v for -S %s", name)
		}
		if name == "id" && t != nil && o.values[i] != o.ticket { // it would make another ticket
			return refuse(face.NoSuch, "Could not modify ticket: No such device or address\n  the id of ticket %s cannot be changed", o.ticket)
		}
		set[name] = o.values[i]
	}
	for _, c := range o.changes {
		switch c {
		case "grant", "revoke":
			set["granted"] = strconv.FormatBool(c == "grant")
		default:
			set["standby"] = strconv.FormatBool(c == "standby")
		}
	}
	if err := o.mayChange(set); err != nil {
		return err
	}
	var edits []cib.Edit
	if t != nil && len(o.unset) > 0 {
		for _, name := range o.unset {
			t = t.Without(name)
		}
		edits = append(edits, cib.Edit{Op: cib.OpReplace, XPath: ticketPath(o.ticket), Elem: t})
	}
	now := element("ticket_state", "id", o.ticket) // what is not named here stays as it is
	for _, name := range append([]string{"granted", "standby"}, o.names...) {
		if v, ok := set[name]; ok {
			now = now.With(name, v)
		}
	}
	was, _ := cib.ParseBool(t.Get("granted"))
	if on, _ := cib.ParseBool(set["granted"]); on && !was {
		now = now.With("last-granted", strconv.FormatInt(o.env.Now().Unix(), 10))
	}
	if len(set) > 0 {
		edits = append(edits, cib.Edit{Op: cib.OpModify, Scope: "status", Elem: cib.New("tickets").Append(now)})
	}
	return edit(ctx, o.env, edits)
}

// mayChange asks for --force where granting or revoking by hand is dangerous.
func (o *ticketOptions) mayChange(set map[string]string) error {
	v, ok := set["granted"]
	on, _ := cib.ParseBool(v) // what is no boolean revokes
	dangerous := ok || slices.Contains(o.unset, "granted")
	if !dangerous || o.force {
		return nil
	}
	o.out.note("%s: Ticket modification not allowed", o.env.Name)
	if on {
		o.out.printf("This command cannot help you verify whether '%s' has been already granted elsewhere.\n"+
			"If you really want to grant '%s' to this site now, and you know what you are doing,\nplease specify --force.\n", o.ticket, o.ticket)
	} else {
		o.out.printf("%s", revokeWarning(o.ticket))
	}
	return face.Silent(face.Denied)
}

// revokeWarning tells what revoking a ticket may do.
func revokeWarning(id string) string {
	return fmt.Sprintf("Revoking '%s' can trigger the specified 'loss-policy'(s) relating to '%s'.\n\nYou can check that with:\n"+
		"crm_ticket --ticket %s --constraints\n\nOtherwise before revoking '%s', you may want to make '%s' standby with:\n"+
		"crm_ticket --ticket %s --standby\n\nIf you really want to revoke '%s' from this site now, and you know what you are doing,\n"+
		"please specify --force.\n", id, id, id, id, id, id, id)
}

// ticketPath is where the state of a ticket is.
func ticketPath(id string) string { return "/cib/status/tickets/ticket_state[@id='" + id + "']" }
