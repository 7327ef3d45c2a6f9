package crmtools

import (
	"context"

	"mainstay/cib"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/face"
	"mainstay/ops"
	"mainstay/view"
)

// checkAccessOptions refuses --show-access with an unknown marking, or without a user.
func (o *cibOptions) checkAccessOptions(f *flags) error {
	switch view.Marking(o.marking) {
	case view.ByText, view.ByColor, view.ByNamespace, "auto":
	default:
		f.env.Errorf("Unrecognized value for --show-access: \"%s\"\n%s", o.marking, f.helpText())
		return face.Silent(face.Usage)
	}
	if f.env.User == "" {
		return face.Failf(face.Usage, "The supplied command requires -U user specified.")
	}
	return nil
}

// showAccess is --query with --show-access: the CIB, marked with the rights of --user.
func (o *cibOptions) showAccess(ctx context.Context, f *flags) error {
	how, user := view.Marking(o.marking), f.env.User
	if how == "auto" {
		if how = view.ByText; f.env.Terminal {
			how = view.ByColor
		}
	}
	if user == "root" || user == "hacluster" {
		return face.Failf(face.BadConfig, "Could not evaluate access per request (%s, error: Already in requested state)\n"+
			"  ACLs do not apply to root and hacluster; specify another user", user)
	}
	caller := *f.env
	caller.User = "" // the caller reads with their own rights, to see what the user is denied
	root, err := caller.CIB(ctx)
	if err != nil {
		return err
	}
	path := o.selection()
	parts, err := cib.FindPlaces(root, path)
	if err != nil {
		return err
	}
	if len(parts) == 0 {
		return ops.Problemf(ops.NotFound, "no element matches %s", path)
	}
	f.env.Printf("%s", view.Access(root, parts, apiserver.AccountOf(user), how, o.noChildren))
	return nil
}

// selection is what --xpath or --scope select, as an XPath.
func (o *cibOptions) selection() string {
	switch {
	case o.xpath != "":
		return o.xpath
	case o.scope != "" && o.scope != "all" && cib.IsSection(o.scope):
		return "//" + o.scope
	}
	return "/cib"
}
