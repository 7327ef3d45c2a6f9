package qemu

import (
	"context"

	"mainstay/internal/adapter/qmp"
)

// object is a JSON object of QMP.
type object = qmp.Object

// command is a QMP command with its arguments.
type command struct {
	name string
	args object
}

// monitor is the QMP connection to a guest's QEMU.
type monitor struct{ *qmp.Client }

// run executes commands in order and stops at the first error.
func (m monitor) run(ctx context.Context, commands ...command) error {
	for _, c := range commands {
		if err := m.Execute(ctx, c.name, c.args, nil); err != nil {
			return err
		}
	}
	return nil
}

// query executes a command without arguments and decodes its result.
func (m monitor) query(ctx context.Context, name string, result any) error {
	return m.Execute(ctx, name, nil, result)
}

// urgent executes a command out of band, which works while QEMU's main loop waits for a peer.
func (m monitor) urgent(ctx context.Context, c command, result any) error {
	return m.ExecuteOOB(ctx, c.name, c.args, result)
}
