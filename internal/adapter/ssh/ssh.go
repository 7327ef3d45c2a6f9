// Package ssh runs commands on nodes through the operator's own ssh program, so that the
// operator's configuration, keys, agent and known hosts apply. It never prompts.
package ssh

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path"
	"slices"
	"strings"
	"time"
)

// ProgramVariable names the environment variable that replaces the ssh command, for example
// with "ssh -l admin -i /home/admin/key". Its value is split at white space.
const ProgramVariable = "MAINSTAY_SSH"

// DefaultTimeout limits a command unless the client has its own limit.
const DefaultTimeout = 2 * time.Minute

// asRoot runs its arguments as root. It avoids "!" and newlines, which csh does not accept in quotes.
const asRoot = `if [ "$(id -u)" = 0 ]; then exec "$@"; else exec sudo -n -- "$@"; fi`

// Client runs commands on nodes. The zero value uses "ssh" for every node. A Client may be used
// concurrently.
type Client struct {
	// Program is the remote shell and its options. The default is "ssh -T".
	Program []string
	// User is the login name. The default comes from the ssh configuration.
	User string
	// Local is the name of this node, on which commands run without ssh.
	Local string
	// Timeout limits each command, including the login. The default is DefaultTimeout.
	Timeout time.Duration
	// Unprivileged runs commands as the login user. By default they run as root, through sudo if
	// the login user is not root.
	Unprivileged bool
}

// New returns a client for the node named local that honours ProgramVariable.
func New(getenv func(string) string, local string) Client {
	return Client{Program: strings.Fields(getenv(ProgramVariable)), Local: local}
}

// Run runs a program on a node and returns its standard output, also if it fails. The node is a
// host name, an address, or USER@HOST. The arguments reach the program unchanged. Secrets belong in
// stdin, which may be nil, because other users can read a command line.
//
// A failure is an *Error. After a timeout or a lost connection, the program may still be running.
func (c Client) Run(ctx context.Context, node string, stdin io.Reader, argv ...string) ([]byte, error) {
	if len(argv) == 0 {
		return nil, &Error{Node: node, Code: -1, Err: errors.New("no command to run")}
	}
	if node == "" || strings.HasPrefix(node, "-") || strings.ContainsAny(node, " \t\r\n'\"`$;&|<>(){}\\") {
		return nil, &Error{Node: node, Code: -1, Err: errors.New("not a valid host name")}
	}
	timeout := cmp.Or(c.Timeout, DefaultTimeout)
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	line := c.commandLine(node, argv)
	cmd := exec.CommandContext(limited, line[0], line[1:]...)
	var stdout, stderr bytes.Buffer
	cmd.Stdin, cmd.Stdout, cmd.Stderr = stdin, &stdout, &stderr
	// A ControlPersist master, or a daemon that the command started, may keep the pipes open.
	cmd.WaitDelay = 2 * time.Second
	err := cmd.Run()
	if err == nil || errors.Is(err, exec.ErrWaitDelay) {
		return stdout.Bytes(), nil
	}
	failure := &Error{Node: node, Program: argv[0], Code: -1, Stderr: strings.TrimSpace(stderr.String()), Err: err, remote: node != c.Local}
	var exit *exec.ExitError
	switch {
	case ctx.Err() != nil:
		failure.Err = ctx.Err()
	case limited.Err() != nil:
		failure.Err = fmt.Errorf("no result after %s: %w", timeout, limited.Err())
	case errors.As(err, &exit):
		failure.Code = exit.ExitCode()
	}
	return stdout.Bytes(), failure
}

// Check verifies that commands can run on a node.
func (c Client) Check(ctx context.Context, node string) error {
	_, err := c.Run(ctx, node, nil, "true")
	return err
}

// commandLine returns the local command that runs argv on a node.
func (c Client) commandLine(node string, argv []string) []string {
	if !c.Unprivileged {
		argv = slices.Concat([]string{"sh", "-c", asRoot, "sh"}, argv)
	}
	if node == c.Local {
		return argv
	}
	line := slices.Clone(c.Program)
	if len(line) == 0 {
		line = []string{"ssh", "-T"}
	}
	if path.Base(line[0]) == "ssh" {
		// ssh uses the first value of an option, so those in Program win.
		line = append(line, "-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "-o", "ServerAliveInterval=15")
		if c.User != "" {
			line = append(line, "-l", c.User)
		}
	}
	return append(line, node, Quote(argv...))
}

// Quote joins words into a command line from which a POSIX shell recovers exactly these words.
func Quote(words ...string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./:,+@"
	quoted := make([]string, len(words))
	for i, word := range words {
		if word == "" || strings.Trim(word, plain) != "" {
			word = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
		quoted[i] = word
	}
	return strings.Join(quoted, " ")
}
