package model

import (
	"mainstay/cib/option"
	"mainstay/status"
)

// Kind orders the kinds of resource; some decisions prefer the larger.
type Kind int8

// The kinds.
const (
	Primitive Kind = iota
	Group
	Clone
	Bundle
)

// Role is a resource's role; a larger one is more active.
type Role int8

// The roles.
const (
	RoleUnknown Role = iota
	RoleStopped
	RoleStarted
	RoleUnpromoted
	RolePromoted
)

// Status is the role in the words of package status.
func (r Role) Status() status.Role {
	return [...]status.Role{status.Unknown, status.Stopped, status.Started, status.Unpromoted, status.Promoted}[r]
}

// ParseRole reads a role in either vocabulary.
func ParseRole(s string) Role {
	switch option.ParseRole(s) {
	case option.Stopped:
		return RoleStopped
	case option.Started:
		return RoleStarted
	case option.Unpromoted:
		return RoleUnpromoted
	case option.Promoted:
		return RolePromoted
	}
	return RoleUnknown
}

// TargetRole returns the role that target-role limits the resource to.
func (r *Resource) TargetRole() (Role, bool) {
	switch r.Target {
	case RoleStopped:
		return RoleStopped, true
	case RoleUnpromoted:
		return RoleUnpromoted, r.Uber(false).Promotable
	}
	return RoleUnknown, false
}
