package cloudkeys

import (
	"context"

	"mainstay/blueprint"
)

const passwordChangeName = "passwords"

// PasswordChange returns the unfinished change of passwords, which is zero if there is none.
func (n Node) PasswordChange() (blueprint.PasswordChange, error) {
	var change blueprint.PasswordChange
	err := n.readJSON(passwordChangeName, &change)
	return change, err
}

// SetPasswordChange stores the progress of a change. The zero value ends it, and erases its passwords.
func (n Node) SetPasswordChange(ctx context.Context, change blueprint.PasswordChange) error {
	return n.writeJSON(ctx, passwordChangeName, change)
}
