package pcsshell

import (
	"fmt"

	"mainstay/internal/workflow/provision"
)

// showFile prints the configuration file of the membership layer.
func (s *shell) showFile(name string) error {
	if f, err := s.Client().ConfigFile(s.ctx); err == nil {
		s.Printf("%s", f.Text)
		return nil
	}
	if name != "" {
		return fmt.Errorf("cannot query %s: the local node daemon is not running", name)
	}
	text, _, err := provision.ReadConfig("")
	if err != nil {
		return err
	}
	s.Printf("%s", text)
	return nil
}
