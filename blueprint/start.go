package blueprint

import (
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
)

// pacedStart is the start operation of an ocf:openstack agent. The agent waits for its turn, and gives
// up after unloaded-timeout, which does not count the time spent waiting for a CPU.
const pacedStart = "op start timeout=1800s op_meta unloaded-timeout=300s"

// novaStartTimeout raises systemd's limit of 90 s for those of Nova's units that report when they are ready.
func novaStartTimeout() BundleFile {
	return BundleFile{Path: UnitOverrides + "nova-.service.d/openstack-start.conf", Owner: "root:root", Mode: 0o644,
		Text: "[Service]\nTimeoutStartSec=1800\n", Then: reloadUnits()}
}

// withPacedStart replaces the start operation of version 0.1.0, unless the operator has changed it.
func withPacedStart(e, want *cib.Elem) *cib.Elem {
	have := e.Child("operations")
	for op := range want.Child("operations").Named("op") {
		old, meta := have.ChildID("op", op.ID()), op.Child("meta_attributes")
		if op.Get("name") == "start" && meta != nil && old.Get("timeout") == "300s" && len(old.Kids()) == 0 {
			return e.Put(have.Put(old.With("timeout", op.Get("timeout")).Append(meta)))
		}
	}
	return e
}

// withPriority lets an address of version 0.1.0 pass the paced starts, unless the operator has chosen a priority.
func withPriority(e, want *cib.Elem, existing *resolve.Config) *cib.Elem {
	const set, name = "meta_attributes", string(option.Priority)
	r := existing.Resource(e.ID())
	for pair := range want.Child(set).Named("nvpair") {
		if pair.Get("name") == name && e.Child(set) != nil && r != nil && r.Meta()[name] == "" {
			return e.Put(e.Child(set).Append(pair))
		}
	}
	return e
}

// orderComputesAfterAPIs delays what resumes or rebuilds instances after a power failure. An instance
// ends in ERROR if one of these APIs is still waiting for its turn to start.
func (w *writer) orderComputesAfterAPIs() {
	ids := []string{w.c.resource("nova-scheduler")}
	for _, name := range []string{"glance", "neutron", "nova", "cinder"} {
		for _, d := range findService(name).daemons {
			if w.c.Has(name) && d.ProbePath != "" {
				ids = append(ids, w.c.resource(d.Agent))
			}
		}
	}
	w.line("order compute-after-apis Optional: ( %s ) ( %s %s ) symmetrical=false",
		strings.Join(ids, " "), ComputeResource, Evacuator)
}
