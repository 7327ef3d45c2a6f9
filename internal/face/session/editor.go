package session

import (
	"context"
	"os"
	"os/exec"

	"mainstay/internal/face"
)

// WriteTempFile writes text to a new temporary file for an editor, and returns its name.
func (s *Session) WriteTempFile(text string) (string, error) {
	if err := s.Outside("an editor"); err != nil {
		return "", err
	}
	f, err := os.CreateTemp(s.Getenv("TMPDIR"), "mainstay-*.crm")
	if err != nil {
		return "", &face.Failure{Code: face.CantCreate, Err: err}
	}
	if _, err := f.WriteString(text); err != nil {
		f.Close()
		return "", &face.Failure{Code: face.IOError, Err: err}
	}
	return f.Name(), f.Close()
}

// RunEditor opens a file in $VISUAL, $EDITOR or vi.
func (s *Session) RunEditor(ctx context.Context, name string) error {
	editor := s.Getenv("VISUAL")
	if editor == "" {
		editor = s.Getenv("EDITOR")
	}
	if editor == "" {
		editor = "vi"
	}
	// The variable may hold arguments, so a shell splits it.
	cmd := exec.CommandContext(ctx, "/bin/sh", "-c", editor+` "$1"`, "sh", name)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = s.Stdin, s.Stdout, s.Stderr
	if err := cmd.Run(); err != nil {
		return face.Failf(face.Error, "editor %q failed: %v; your edits are saved in %s", editor, err, name)
	}
	return nil
}
