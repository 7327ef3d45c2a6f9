package command

import (
	"io"
	"os"

	"golang.org/x/term"
)

// TerminalSize returns the size of the terminal that w writes to, or 0, 0 if it is unknown.
func TerminalSize(w io.Writer) (width, height int) {
	f, ok := w.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return 0, 0
	}
	width, height, err := term.GetSize(int(f.Fd()))
	if err != nil {
		return 0, 0
	}
	return width, height
}
