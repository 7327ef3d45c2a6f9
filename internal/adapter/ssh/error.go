package ssh

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"
)

// Exit codes with a fixed meaning.
const (
	codeNotFound  = 127 // from the shell
	codeSSHFailed = 255 // from ssh itself
)

// Error describes a command that failed on a node. Its text names the node and, if one is known,
// the remedy. It omits the command's arguments.
type Error struct {
	Node, Program string
	// Code is the exit code, or -1 if there is none.
	Code int
	// Stderr is the error output of ssh and the command.
	Stderr string
	Err    error

	remote bool
}

// Unreachable reports whether err says that ssh could not log in, or lost the connection. This
// says nothing about what runs on the node.
func Unreachable(err error) bool {
	var e *Error
	return errors.As(err, &e) && e.unreachable()
}

// Unresolved reports whether err says that ssh does not know the node's name.
func Unresolved(err error) bool {
	var e *Error
	return errors.As(err, &e) && e.unreachable() && strings.Contains(e.Stderr, "Could not resolve hostname")
}

func (e *Error) unreachable() bool {
	return e.remote && (e.Code == codeSSHFailed || errors.Is(e.Err, exec.ErrNotFound))
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// Error implements the error interface.
func (e *Error) Error() string {
	message, remedy := e.Advice()
	if remedy == "" {
		return message
	}
	return message + "\n  remedy: " + remedy
}

// Advice returns the message, and the remedy if one is known.
func (e *Error) Advice() (message, remedy string) {
	var text string
	switch {
	case e.Program == "":
		return fmt.Sprintf("%q: %v", e.Node, e.Err), ""
	case e.Code < 0:
		text = fmt.Sprintf("%s: cannot run %s: %v", e.Node, e.Program, e.Err)
	case e.unreachable():
		text = e.Node + ": cannot connect with ssh"
	default:
		text = fmt.Sprintf("%s: %s failed with exit code %d", e.Node, e.Program, e.Code)
	}
	if e.Stderr != "" {
		text += ": " + strings.ReplaceAll(e.Stderr, "\r", "")
	}
	return text, e.remedy()
}

func (e *Error) remedy() string {
	says := func(text string) bool { return strings.Contains(e.Stderr, text) }
	switch {
	case e.unreachable() && e.Code < 0:
		return "install the OpenSSH client on this machine"
	case e.unreachable() && says("Host key verification failed"):
		return fmt.Sprintf(`run "ssh %s true" and verify the host key`, e.Node)
	case e.unreachable() && says("Permission denied"):
		return fmt.Sprintf(`set up login without a password, for example with "ssh-copy-id %s"; ~/.ssh/config or %s can select another user or key`, e.Node, ProgramVariable)
	case e.unreachable():
		return fmt.Sprintf(`check that the node is up and that "ssh %s true" works`, e.Node)
	case says("sudo: a password is required"), says("sudo: not found"):
		return "log in as root, or let the user run sudo without a password on " + e.Node
	case e.Code == codeNotFound, says("sudo: " + e.Program + ": command not found"):
		return fmt.Sprintf("install %s on %s", e.Program, e.Node)
	}
	return ""
}
