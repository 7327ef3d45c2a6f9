package crmtools

import (
	"context"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/internal/face"
)

// changeElement sets or deletes an XML attribute of a resource, such as its description.
func (o *resourceOptions) changeElement(ctx context.Context, w *world, p *cib.Place) error {
	allowed := []string{"description"} // not the ID: constraints and the operation history refer to it
	if p.Elem.Name() == "primitive" {
		allowed = append(allowed, "class", "provider", "type", "template")
	}
	if o.arg == "id" || o.command == "set-parameter" && !slices.Contains(allowed, o.arg) {
		return refuse(face.BadConfig, "Cannot change attribute '%s' of '%s': expected %s", o.arg, p.Elem.ID(), strings.Join(allowed, ", "))
	}
	changed, report := p.Elem.Without(o.arg), "Deleted attribute: "+o.arg
	if o.command == "set-parameter" {
		changed, report = p.Elem.With(o.arg, o.value), "Set attribute: name="+o.arg+" value="+o.value
	}
	if !changed.Equal(p.Elem) {
		if err := o.env.Edit(ctx, w.root, []cib.Edit{{Op: cib.OpReplace, XPath: p.Path(), Elem: changed}}); err != nil {
			return o.invalid(err)
		}
	}
	o.tell("%s\n", report)
	return nil
}
