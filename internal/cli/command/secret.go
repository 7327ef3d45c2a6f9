package command

import (
	"bufio"
	"fmt"
	"io"
	"os"

	"golang.org/x/term"

	"mainstay/internal/face"
)

// ReadSecret reads what must not be an argument, which ps and the audit log would show. On a
// terminal, the responses to all prompts must match. Otherwise it reads one line.
func (b *Base) ReadSecret(noun string, prompts ...string) (string, error) {
	in, ok := b.Stdin.(*os.File)
	if !ok || !term.IsTerminal(int(in.Fd())) {
		lines := bufio.NewScanner(b.Stdin)
		if !lines.Scan() {
			return "", face.Failf(face.Usage, "no %s on standard input\n"+
				"  remedy: pass it as one line on standard input, or run the command on a terminal", noun)
		}
		return lines.Text(), nil
	}
	// In raw mode Ctrl-C ends the read, so the terminal gets its echo back.
	old, err := term.MakeRaw(int(in.Fd()))
	if err != nil {
		return "", fmt.Errorf("cannot disable terminal echo: %w", err)
	}
	defer term.Restore(int(in.Fd()), old)
	screen := term.NewTerminal(struct {
		io.Reader
		io.Writer
	}{in, b.Stderr}, "")
	typed := make([]string, len(prompts))
	for i, prompt := range prompts {
		if typed[i], err = screen.ReadPassword(prompt); err != nil {
			return "", face.Failf(face.Usage, "no %s was entered; nothing was changed", noun)
		}
		if typed[i] != typed[0] {
			return "", face.Failf(face.Usage, "the %ss do not match; nothing was changed", noun)
		}
	}
	return typed[0], nil
}
