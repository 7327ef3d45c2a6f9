package view

import (
	"slices"

	"mainstay/status"
)

// bundle writes a bundle, one line for each replica, or all parts of each if
// details are wanted.
func (s *screen) bundle(r *status.Resource) {
	if len(r.Children) > 0 && !slices.ContainsFunc(r.Children, s.visible) {
		return
	}
	title := "Container bundle"
	if len(r.Children) > 1 {
		title += " set"
	}
	var f []string
	if r.Unique {
		f = append(f, "unique")
	}
	if r.Disabled && s.opt.has(Notes) { // the replicas below say so themselves
		f = append(f, "disabled")
	}
	s.out.open(title + ": " + r.ID + " [" + r.Image + "]" + bracketed(append(f, s.unmanaged(r)...)) + s.description(r))
	defer s.out.close()
	for i, k := range r.Children {
		if !s.picked(k) || !s.visible(k) {
			continue
		}
		if s.opt.Detail || !s.whole(k) {
			s.replicaParts(k, i, len(r.Children) > 1)
			continue
		}
		s.replica(k)
	}
}

// replica writes one line: the connection's name and address, the inner
// resource's condition, and the container's place.
func (s *screen) replica(r *status.Resource) {
	inner, container, remote := part(r, status.PartInner), part(r, status.PartContainer), part(r, status.PartRemote)
	subject, name := inner, r.ID
	if subject == nil {
		subject = container
	}
	if subject == nil {
		return
	}
	switch {
	case remote != nil:
		name = remote.ID
	case container != nil:
		name = container.ID
	}
	if r.IP != "" {
		name += " (" + r.IP + ")"
	}
	at := ""
	if container != nil && len(container.Places) > 0 {
		at = container.Places[0].Node
	}
	if len(subject.Places) > 1 {
		s.out.classed(s.look(subject), s.line(subject, name, "", false)+several(subject))
		return
	}
	s.out.classed(s.look(subject), s.line(subject, name, at, !s.opt.NoPlaces))
}

// replicaParts writes every primitive of a replica.
func (s *screen) replicaParts(r *status.Resource, number int, many bool) {
	title := "Replica[" + itoa(number) + "]"
	switch {
	case s.simulated() && many:
		s.out.open(title)
		defer s.out.close()
	case !s.simulated() && (many || s.out.page == nil): // in text the peer moves them to the right also where there is no title
		s.out.into(title, many)
		defer s.out.close()
	}
	for _, p := range []status.Part{status.PartIP, status.PartInner, status.PartContainer, status.PartRemote} {
		if k := part(r, p); k != nil && s.whole(k) {
			s.primitive(k)
		}
	}
}

// part finds a primitive of a replica.
func part(r *status.Resource, p status.Part) *status.Resource {
	for _, k := range r.Children {
		if k.Part == p {
			return k
		}
	}
	return nil
}
