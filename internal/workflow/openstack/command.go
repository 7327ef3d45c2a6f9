package openstack

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"time"
)

const (
	// commandTimeout ends a system command that hangs, such as systemctl when D-Bus is stuck.
	commandTimeout = 2 * time.Minute
	// stopTimeout allows for units that use up their own stop timeouts.
	stopTimeout = 10 * time.Minute
)

// runCommand returns the combined output of a program. After a timeout, the error is a
// context.DeadlineExceeded.
func runCommand(ctx context.Context, timeout time.Duration, input string, argv ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("no result within %v: %w", timeout, context.DeadlineExceeded))
	defer cancel()
	c := exec.CommandContext(ctx, argv[0], argv[1:]...)
	c.Stdin, c.WaitDelay = strings.NewReader(input), time.Second
	out, err := c.CombinedOutput()
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return out, err
}
