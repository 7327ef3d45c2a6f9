package crmtools

import (
	"errors"
	"strings"

	"mainstay/internal/face"
	"mainstay/ops"
)

// classifyFencingError gives unsuccessful fencing Pacemaker's exit code. The daemon reports it
// as an internal error, with the reason in the message.
func classifyFencingError(err error) error {
	var p *ops.Problem
	switch {
	case !errors.As(err, &p) || p.Kind != ops.Internal || !strings.HasPrefix(p.Msg, "fencing "):
		return err
	case strings.Contains(p.Msg, "no fence device"):
		return face.Failf(face.NoSuch, "%s", p.Msg)
	}
	return face.Failf(face.Error, "%s", p.Msg)
}
