package colo

import (
	"slices"
	"strconv"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/intent"
	"mainstay/ops"
)

// The property sets of pairs. Requests have their own, so that an ACL can let somebody ask
// for a switch-over who may not touch a record.
const (
	recordSet  = "colo-pairs"
	requestSet = "colo-failover"
)

// pairName names the cluster property with the Record, and the attribute with a host's Word.
func pairName(resource string) string { return "colo-" + resource }

func scoreName(resource string) string { return "master-" + resource }

func requestName(resource string) string { return "failover-" + resource }

// Presence is what the cluster knows of a host.
type Presence int

// The presences.
const (
	Lost Presence = iota // it vanished and is not fenced: it may do anything
	Up                   // it is a member, and has every change that was acknowledged
	Off                  // it was fenced, or left in good order
)

// Host is a node, as far as a pair is concerned.
type Host struct {
	Name     string
	Presence Presence
	Leaving  bool // it is in standby, or shuts down
	Word     Word
	Score    string
}

// View is what the cluster agrees on. The zero value is that of a host without quorum.
type View struct {
	Quorate bool
	Record  Record
	Hosts   []Host
	Stopped bool   // the operator wants the guest to run nowhere
	Yield   uint64 // the primary is asked to give way to the secondary of this offer
}

// Host finds a host. One that is no longer configured cannot come back, and counts as off.
func (v View) Host(name string) Host {
	if i := slices.IndexFunc(v.Hosts, func(h Host) bool { return h.Name == name }); i >= 0 {
		return v.Hosts[i]
	}
	return Host{Name: name, Presence: Off}
}

// Heir tells whether the recorded secondary can go on where the primary is.
func (v View) Heir() bool {
	w := v.Host(v.Record.Secondary).Word
	return v.Record.InStep && w.Part == Secondary && w.Offer == v.Record.Offer
}

// Fences tells whether a cluster fences. One that does not never knows a vanished host to be off.
func Fences(root *cib.Elem) bool {
	return option.FencingEnabled.Get(cib.OptionsAsWritten(root))
}

// Read makes the view of a CIB that was read with quorum.
func Read(root *cib.Elem, resource string) (View, error) {
	text, _ := properties(root, recordSet).Get(pairName(resource))
	record, err := ParseRecord(text.Value)
	if err != nil {
		return View{}, err
	}
	request, _ := properties(root, requestSet).Get(requestName(resource))
	v := View{Quorate: true, Record: record, Yield: number(request.Value)}
	v.Stopped = resolve.AsWritten(root).Resource(resource).Disabled()
	for _, name := range intent.Nodes(root) {
		v.Hosts = append(v.Hosts, readHost(root, resource, name))
	}
	return v, nil
}

func readHost(root *cib.Elem, resource, name string) Host {
	h, state := Host{Name: name}, cib.NodeState(root, name)
	if state.Get("in_ccm") != "true" {
		if state.Get("expected") == "down" && Fences(root) {
			h.Presence = Off
		}
		return h
	}
	said := func(name string) string {
		value, _ := cib.Transient(state, "", name)
		return value
	}
	standby, _ := intent.GetNode(intent.Node(root, name), intent.Params, "standby")
	h.Presence, h.Word, h.Score = Up, ParseWord(said(pairName(resource))), said(scoreName(resource))
	h.Leaving = agent.IsTrue(standby.Value) || agent.IsTrue(said("standby")) || number(said("shutdown")) > 0
	return h
}

func properties(root *cib.Elem, set string) intent.Holder {
	return intent.OfSection(root, intent.Options).In(set)
}

// Edit carries a Write out on a CIB. It is not ok if the record is no longer the one that the
// decider saw.
func (w Write) Edit(root *cib.Elem, resource string) (edit ops.Edit, ok bool) {
	records, version := properties(root, recordSet), cib.VersionOf(root)
	now, _ := records.Get(pairName(resource))
	edits := records.Set(pairName(resource), w.New.String()).Edits
	if edits == nil { // it stands there, but may not be on every disk yet
		edits = []cib.Edit{{Op: cib.OpBump}}
	}
	return ops.Edit{Edits: edits, Base: &version}, now.Value == w.Old.String()
}

// Attributes carry a Say out; the zero value deletes them. The word goes first, so that a
// host is not promoted for a score whose reason the others cannot see.
func (s Say) Attributes(resource string) []ops.SetAttribute {
	return []ops.SetAttribute{
		{Name: pairName(resource), Value: s.Word.String(), Delete: s.Word == Word{}, Sync: true},
		{Name: scoreName(resource), Value: s.Score, Delete: s.Score == "", Sync: true},
	}
}

// Failover asks the primary of a record to give way. The request names the secondary's
// offer, so it is void as soon as this pair has parted, and nobody has to take it back.
func Failover(root *cib.Elem, resource string, r Record) []cib.Edit {
	return properties(root, requestSet).Set(requestName(resource), strconv.FormatUint(r.Offer, 10)).Edits
}

// Forget removes records and requests of resources that are no longer configured, if their
// names begin with a prefix.
func Forget(root *cib.Elem, prefix string) (edits []cib.Edit) {
	for set := range root.Path("configuration", "crm_config").Named("cluster_property_set") {
		if set.ID() != recordSet && set.ID() != requestSet {
			continue
		}
		for p := range set.Named("nvpair") {
			_, resource, _ := strings.Cut(p.Get("name"), "-")
			if strings.HasPrefix(resource, prefix) && intent.Resource(root, resource) == nil {
				edits = append(edits, cib.Edit{Op: cib.OpDelete, Scope: "crm_config", Elem: cib.New("nvpair", cib.Attr{Name: "id", Value: p.ID()})})
			}
		}
	}
	return edits
}
