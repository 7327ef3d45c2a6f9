package pcs

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
)

// WriteBooth asks to validate and write a booth configuration on this node. If KeyPath is
// set, it also asks for a new key in that file.
type WriteBooth struct{ Path, Text, KeyPath string }

func (WriteBooth) effect() {}

func boothFileCommands() []command {
	const files = "name booth-conf booth-key"
	return []command{
		{path: "booth setup", maxArgs: unlimited, options: files, usage: "sites <address> <address>... [arbitrators <address>...] [--force]", run: (*shell).setUpBooth, apart: true},
		{path: "booth config", maxArgs: 1, options: files + " request-timeout", run: (*shell).showBoothConfig, apart: true},
		{path: "booth ticket add", maxArgs: unlimited, options: files, usage: "<ticket> [<name>=<value>...]", run: (*shell).addBoothTicket, apart: true},
		{path: "booth ticket delete", maxArgs: 1, options: files, usage: "<ticket>", run: (*shell).deleteBoothTicket, apart: true},
		{path: "booth ticket remove", maxArgs: 1, options: files, usage: "<ticket>", run: (*shell).deleteBoothTicket, apart: true},
		{path: "booth ticket cleanup", maxArgs: 1, options: files, usage: "[<ticket>]", run: (*shell).cleanUpTickets},
		{path: "booth create", maxArgs: 2, options: files, usage: "ip <address>", run: (*shell).createBoothSite},
		{path: "booth delete", options: files, run: (*shell).deleteBoothSite},
		{path: "booth remove", options: files, run: (*shell).deleteBoothSite},
	}
}

func (s *shell) boothName() string { return orElse(s.opt.get("name"), "booth") }

func (s *shell) boothPath() string {
	return orElse(s.opt.get("booth-conf"), "/etc/booth/"+s.boothName()+".conf")
}

// readBoothLines returns the lines of the booth configuration.
func (s *shell) readBoothLines() ([]string, error) {
	text, err := s.c.File(s.boothPath())
	if err != nil {
		return nil, fmt.Errorf("Unable to read Booth configuration '%s': %w", s.boothPath(), err)
	}
	return strings.Split(strings.TrimRight(string(text), "\n"), "\n"), nil
}

func (s *shell) writeBoothLines(lines []string, keyPath string) error {
	if strings.Contains(s.boothName(), "/") {
		return fmt.Errorf("booth name '%s' is not valid", s.boothName())
	}
	if slices.ContainsFunc(lines, func(line string) bool { return strings.Contains(line, "\n") }) {
		return errors.New("a booth setting cannot contain a line break")
	}
	s.effect = WriteBooth{Path: s.boothPath(), Text: strings.Join(lines, "\n") + "\n", KeyPath: keyPath}
	return s.verdict()
}

func (s *shell) setUpBooth(args []string) error {
	head, parts := split(args, "sites", "arbitrators")
	if len(head) > 0 || len(parts) == 0 {
		return usageError{"booth setup"}
	}
	key := orElse(s.opt.get("booth-key"), "/etc/booth/"+s.boothName()+".key")
	lines := []string{"authfile = " + key}
	for _, p := range parts {
		for _, address := range p.words {
			lines = append(lines, strings.TrimSuffix(p.key, "s")+" = "+address)
		}
	}
	if peers := len(lines) - 1; peers%2 == 0 {
		s.fault("odd number of peers is required (entered %d peers)", peers)
	}
	for _, path := range []string{s.boothPath(), key} {
		if _, err := s.c.File(path); err == nil {
			s.doubt("Booth file '%s' already exists", path)
		}
	}
	return s.writeBoothLines(lines, key)
}

func (s *shell) showBoothConfig(args []string) error {
	if len(args) > 0 && args[0] != s.c.Local() {
		return fmt.Errorf("cannot read the file of another node, because there is no pcsd; run \"pcs booth config\" on %s", args[0])
	}
	lines, err := s.readBoothLines()
	if err == nil {
		s.print("%s\n", strings.Join(lines, "\n"))
	}
	return err
}

// parseBoothLine returns the key and the value of a setting.
func parseBoothLine(line string) (key, v string) {
	key, v, _ = strings.Cut(line, "=")
	return strings.TrimSpace(key), strings.Trim(v, " \t\"'")
}

// findBoothTicket returns the index of the line that begins a ticket, or -1.
func findBoothTicket(lines []string, name string) int {
	return slices.IndexFunc(lines, func(line string) bool {
		key, v := parseBoothLine(line)
		return key == "ticket" && v == name
	})
}

// ticketOptions are the settings of booth.conf that belong to the preceding ticket.
var ticketOptions = []string{"acquire-after", "attr-prereq", "before-acquire-handler", "expire", "mode", "renewal-freq", "retries", "timeout", "weights"}

func (s *shell) addBoothTicket(args []string) error {
	if len(args) == 0 {
		return usageError{"booth ticket add"}
	}
	ps, err := pairs(args[1:])
	if err != nil {
		return err
	}
	lines, err := s.readBoothLines()
	if err != nil {
		return err
	}
	if findBoothTicket(lines, args[0]) >= 0 {
		return fmt.Errorf("booth ticket name '%s' already exists in configuration", args[0])
	}
	lines = append(lines, `ticket = "`+args[0]+`"`)
	for _, p := range sorted(ps) {
		if !slices.Contains(ticketOptions, p.name) {
			s.fault("invalid booth ticket option '%s', allowed options are: %s", p.name, quote(ticketOptions))
		}
		lines = append(lines, "  "+p.name+" = "+p.value)
	}
	return s.writeBoothLines(lines, "")
}

func (s *shell) deleteBoothTicket(args []string) error {
	if err := need(args, 1, 1, "booth ticket delete"); err != nil {
		return err
	}
	lines, err := s.readBoothLines()
	if err != nil {
		return err
	}
	at := findBoothTicket(lines, args[0])
	if at < 0 {
		return fmt.Errorf("booth ticket name '%s' does not exist", args[0])
	}
	kept, inside := slices.Clone(lines[:at]), true
	for _, line := range lines[at+1:] {
		key, _ := parseBoothLine(line)
		if inside = inside && key != "ticket"; !inside || !slices.Contains(ticketOptions, key) {
			kept = append(kept, line)
		}
	}
	return s.writeBoothLines(kept, "")
}

// cleanUpTickets deletes the state of one ticket, or of all that the booth configuration lacks.
func (s *shell) cleanUpTickets(args []string) error {
	states := s.root.Path("status", "tickets")
	if len(args) > 0 && states.ChildID("ticket_state", args[0]) == nil {
		return fmt.Errorf("Unable to find ticket '%s' in CIB", args[0])
	}
	if len(args) == 0 {
		lines, err := s.readBoothLines()
		if err != nil {
			return err
		}
		args = slices.DeleteFunc(idsOf(states.Named("ticket_state")), func(name string) bool { return findBoothTicket(lines, name) >= 0 })
	}
	for _, name := range args {
		// Standby stops the dependent resources without applying their loss policy.
		if err := s.told("crm_ticket", "--standby", "--ticket", name); err != nil {
			return err
		}
		if !s.opt.has("f") {
			if err := s.told("crm_resource", "--wait"); err != nil {
				return err
			}
		}
		if err := s.told("crm_ticket", "--cleanup", "--force", "--ticket", name); err != nil {
			return err
		}
	}
	return nil
}

// createBoothSite creates the site's address. The node that holds it represents the site.
func (s *shell) createBoothSite(args []string) error {
	if len(args) != 2 || args[0] != "ip" {
		return usageError{"booth create"}
	}
	prefix := "booth-" + s.boothName()
	if s.exact(prefix+"-group") != nil {
		return fmt.Errorf("booth instance '%s' is already created as a cluster resource", s.boothName())
	}
	s.opt.set["group"] = prefix + "-group"
	s.warn("Note: no booth-site resource is needed: the node that holds the address represents the site")
	return building{s}.create([]string{prefix + "-ip", "ocf:heartbeat:IPaddr2", "ip=" + args[1]})
}

func (s *shell) deleteBoothSite([]string) error {
	prefix := "booth-" + s.boothName()
	ids := idsOf(slices.Values(slices.DeleteFunc(allPrimitives(s.conf("resources")), func(e *cib.Elem) bool {
		return e.ID() != prefix+"-ip" && e.ID() != prefix+"-service"
	})))
	if len(ids) == 0 {
		return fmt.Errorf("booth instance '%s' not found in cib", s.boothName())
	}
	return resources{s}.remove(ids)
}
