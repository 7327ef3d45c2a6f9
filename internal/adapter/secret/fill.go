package secret

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"time"

	"mainstay/internal/host"
)

// Fill puts a resource's secrets in the place of their marks, in the environment and
// the standard input of an agent's command.
func (s Store) Fill(c host.Cmd, resource string, parameters []string) (host.Cmd, error) {
	return FillFrom(s, c, resource, parameters)
}

// FillFrom is Fill for any Reader.
func FillFrom(s Reader, c host.Cmd, resource string, parameters []string) (host.Cmd, error) {
	c.Env = slices.Clone(c.Env)
	for _, name := range parameters {
		x, err := readSettled(s, Base(resource), name)
		if err != nil {
			return c, err
		}
		value := strings.ReplaceAll(string(x.Value), "\x00", "")
		c.Secrets = append(c.Secrets, value)
		for _, variable := range []string{"OCF_RESKEY_" + name, name} { // the latter for cluster-glue's plug-ins
			if i := slices.Index(c.Env, variable+"="+Mark); i >= 0 {
				c.Env[i] = variable + "=" + value
			}
		}
		lines := bytes.SplitAfter(c.Stdin, []byte("\n"))
		if i := slices.IndexFunc(lines, func(l []byte) bool { return string(l) == name+"="+Mark+"\n" }); i >= 0 {
			lines[i] = []byte(name + "=" + strings.ReplaceAll(value, "\n", " ") + "\n")
			c.Stdin = bytes.Join(lines, nil)
		}
	}
	return c, nil
}

// Value and sum are two files, so who reads while another writes can find them at odds.
const (
	settleTries = 5
	settlePause = 20 * time.Millisecond
)

func readSettled(s Reader, resource, parameter string) (Secret, error) {
	for try := 1; ; try++ {
		x, err := s.Get(resource, parameter)
		if try == settleTries || !errors.Is(err, ErrMismatch) && !errors.Is(err, ErrUnsigned) {
			return x, err
		}
		time.Sleep(settlePause)
	}
}
