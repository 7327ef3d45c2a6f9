package access

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"mainstay/ops"
)

// checkers are where the program is that judges local passwords for PAM. It needs no
// library in this process, and does it as PAM itself would.
var checkers = []string{"/usr/sbin/unix_chkpwd", "/sbin/unix_chkpwd"}

// Exit codes of unix_chkpwd: those of PAM.
const (
	accountExpired   = 13
	passwordOld      = 12
	passwordInactive = 27
)

// checkTime is how long it may take.
const checkTime = 10 * time.Second

// UnixPassword judges the password of a local user, and then whether the account is still
// good; without a password only that. Users of whom the machine keeps no password, those of
// a directory service, have an account that is good as long as PAM says nothing else.
func UnixPassword(ctx context.Context, user string, password *string) error {
	ctx, cancel := context.WithTimeout(ctx, checkTime)
	defer cancel()
	if password != nil {
		code, err := check(ctx, user, "nonull", *password+"\x00")
		if err != nil {
			return err
		}
		if code != 0 {
			return errWrong()
		}
	}
	if err := checkUnlocked("/etc/shadow", user); err != nil {
		return err
	}
	if !slices.ContainsFunc(checkers, func(path string) bool { _, err := os.Stat(path); return !errors.Is(err, fs.ErrNotExist) }) {
		return nil // without PAM nothing expires, and links must still work
	}
	code, err := check(ctx, user, "chkexpiry", "")
	if err != nil {
		return err
	}
	if code == accountExpired || code == passwordOld || code == passwordInactive {
		return &ops.Problem{Kind: ops.Denied, Msg: "the account or password of " + user + " has expired", Remedy: "renew it on the node with passwd, chage or usermod"}
	}
	return nil
}

// checkUnlocked refuses a user whose password was locked with "passwd -l" or "usermod -L",
// which unix_chkpwd does not report. A "!" without a hash means that no password was ever set.
func checkUnlocked(shadowFile, user string) error {
	text, err := os.ReadFile(shadowFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return ops.Problemf(ops.Unavailable, "cannot check whether user %s is locked: %v", user, err)
	}
	for line := range strings.Lines(string(text)) {
		rest, marked := strings.CutPrefix(line, user+":!")
		if hash, _, _ := strings.Cut(rest, ":"); marked && strings.Trim(hash, "!*") != "" {
			return &ops.Problem{Kind: ops.Denied, Msg: "user " + user + " is locked", Remedy: "run \"usermod -U " + user + "\" on the node"}
		}
	}
	return nil
}

// check runs the program and returns its verdict.
func check(ctx context.Context, user, what, input string) (int, error) {
	for _, path := range checkers {
		c := exec.CommandContext(ctx, path, user, what)
		c.Stdin, c.Env = bytes.NewReader([]byte(input)), []string{}
		err := c.Run()
		var exit *exec.ExitError
		switch {
		case errors.Is(err, fs.ErrNotExist):
			continue
		case errors.As(err, &exit) && exit.ExitCode() >= 0:
			return exit.ExitCode(), nil
		case err != nil:
			return 0, ops.Problemf(ops.Unavailable, "cannot run %s for user %s: %v", path, user, err)
		}
		return 0, nil
	}
	return 0, &ops.Problem{Kind: ops.Unavailable, Msg: "this node cannot check passwords: unix_chkpwd is not installed", Remedy: "install libpam-modules-bin, or get a login link with: mainstay console open"}
}
