package crmtools

import (
	"context"
	"strings"

	"mainstay/cib"
	"mainstay/internal/face"
)

// parameters are those of -o and -e.
func (o *fencingOptions) parameters() (map[string]string, error) {
	params := map[string]string{}
	for _, x := range o.options {
		name, value, ok := strings.Cut(x, "=")
		if !ok {
			return nil, refuse(face.Usage, "Invalid option: -o %s: Operation not permitted", x)
		}
		params[name] = value
	}
	for _, name := range o.environment {
		params[name] = o.env.Getenv("OCF_RESKEY_" + name)
	}
	return params, nil
}

// registerDevice has the cluster use a device that is not in the configuration.
func (o *fencingOptions) registerDevice(ctx context.Context) error {
	params, err := o.parameters()
	if err != nil {
		return err
	}
	if o.agent == "" {
		o.warnf("Please specify an agent to query using -a,--agent [value]\n%s", o.f.helpText())
		return face.Silent(face.Usage)
	}
	set := element("instance_attributes", "id", o.arg+"-params")
	for _, p := range sortedParams(params) {
		set = set.Append(element("nvpair", "id", o.arg+"-params-"+p.Name, "name", p.Name, "value", p.Value))
	}
	return o.registration(ctx, element("primitive", "id", o.arg, "class", "stonith", "type", o.agent).Append(set))
}

// registerLevel has the cluster use a level of the topology, or not any more.
func (o *fencingOptions) registerLevel(ctx context.Context) error {
	name := "removed"
	if o.command == "register-level" {
		name = "fencing-level"
		if o.index < 1 || o.index > 9 || len(o.devices) == 0 {
			return refuse(face.Usage, "--register-level requires an --index from 1 to 9 and at least one --device")
		}
	}
	e := element(name, "index", itoa(o.index))
	attribute, value, pair := strings.Cut(o.arg, "=")
	pattern, isPattern := strings.CutPrefix(o.arg, "@")
	switch {
	case isPattern:
		e = e.With("target-pattern", pattern)
	case pair:
		e = e.With("target-attribute", attribute).With("target-value", value)
	default:
		e = e.With("target", o.arg)
	}
	if name == "fencing-level" {
		e = e.With("devices", strings.Join(o.devices, ","))
	}
	return o.registration(ctx, e)
}

// registration puts an entry among the registrations of the cluster.
func (o *fencingOptions) registration(ctx context.Context, e *cib.Elem) error {
	_, err := o.env.Client().Edit(ctx, registrationEdits(e), nil)
	return err
}

// registrationEdits put an entry in the place of one about the same device or level. They
// touch no other entry: the status has no version by which two callers could take turns.
func registrationEdits(e *cib.Elem) []cib.Edit {
	list := "/cib/status/" + cib.Registrations
	same := list + "/*"
	for _, name := range []string{"id", "index", "target", "target-pattern", "target-attribute", "target-value"} {
		if value, ok := e.Lookup(name); ok {
			quote := "'"
			if strings.Contains(value, quote) { // XPath has no escapes
				quote = `"`
			}
			same += "[@" + name + "=" + quote + value + quote + "]"
		}
	}
	return []cib.Edit{
		{Op: cib.OpModify, Scope: "status", Elem: cib.New("status").Append(cib.New(cib.Registrations))},
		{Op: cib.OpDeleteAll, XPath: same},
		// OpCreate would take two levels for the same: they have no ids.
		{Op: cib.OpPatch, Elem: element("diff", "format", "2").Append(element("change", "operation", "create", "path", list).Append(e))},
	}
}
