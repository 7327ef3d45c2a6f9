package face

import (
	"errors"
	"io"
	"io/fs"
	"os"
)

// Complete runs a command and makes sure that its output went where it was sent: a backup
// that a full disk cut off must not look good. A terminal is left as it is, so that the
// programs that a command calls, as editors, have it.
func (e *Env) Complete(run func() Code) Code {
	if e.Terminal {
		return run()
	}
	out := &output{to: e.Stdout}
	e.Stdout = out
	code := run()
	e.Stdout = out.to
	if out.err == nil || code == IOError { // which was told
		return code
	}
	why := out.err
	if path := (&fs.PathError{}); errors.As(why, &path) {
		why = path.Err
	}
	e.Errorf("%s: cannot write output: %v\n", e.Name, why)
	return IOError
}

// output is a writer that remembers its first error, and writes nothing behind a gap.
type output struct {
	to  io.Writer
	err error
}

// Write implements io.Writer.
func (o *output) Write(text []byte) (int, error) {
	if o.err != nil {
		return 0, o.err
	}
	n, err := o.to.Write(text)
	o.err = err
	return n, err
}

// RestrictOutput makes standard output private to its owner, if it is a regular file.
func (e *Env) RestrictOutput() error {
	to := e.Stdout
	if o, ok := to.(*output); ok {
		to = o.to
	}
	f, ok := to.(*os.File)
	if !ok {
		return nil
	}
	info, err := f.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return err
	}
	return f.Chmod(0o600)
}
