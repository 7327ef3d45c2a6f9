package crmshell

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// historyLimit is how many lines the history keeps.
const historyLimit = 1000

// lineHistory is the history: lines, oldest first, kept in a file if there is one.
type lineHistory struct {
	lines []string
	file  string
	quiet bool // answers to questions are not kept in the history
}

// openLineHistory reads the history of earlier shells. Without a readable file it begins anew.
func openLineHistory(file string) *lineHistory {
	p := &lineHistory{file: file}
	f, err := os.Open(file)
	if err != nil {
		return p
	}
	defer f.Close()
	for in := bufio.NewScanner(f); in.Scan(); {
		p.lines = append(p.lines, in.Text())
	}
	p.lines = p.lines[max(0, len(p.lines)-historyLimit):]
	return p
}

// Add implements term.History: no empty lines, none twice in a row.
func (p *lineHistory) Add(line string) {
	if line = strings.TrimSpace(line); line == "" || p.quiet || len(p.lines) > 0 && p.lines[len(p.lines)-1] == line {
		return
	}
	p.lines = append(p.lines, line)
	p.lines = p.lines[max(0, len(p.lines)-historyLimit):]
}

// Len implements term.History.
func (p *lineHistory) Len() int { return len(p.lines) }

// At implements term.History: 0 is the newest.
func (p *lineHistory) At(i int) string { return p.lines[len(p.lines)-1-i] }

// save writes the history for the next shell.
func (p *lineHistory) save() error {
	if p.file == "" || len(p.lines) == 0 {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(p.file), 0o700); err != nil {
		return fmt.Errorf("cannot save the command history: %w", err)
	}
	if err := os.WriteFile(p.file, []byte(strings.Join(p.lines, "\n")+"\n"), 0o600); err != nil {
		return fmt.Errorf("cannot save the command history: %w", err)
	}
	return nil
}

// historyFile is where the history is kept, by the XDG base directory specification; ""
// for a user without a home.
func (s *Shell) historyFile() string {
	state := s.Getenv("XDG_STATE_HOME")
	if home := s.Getenv("HOME"); state == "" && home != "" {
		state = filepath.Join(home, ".local", "state")
	}
	if state == "" {
		return ""
	}
	return filepath.Join(state, "mainstay", "crm_history")
}
