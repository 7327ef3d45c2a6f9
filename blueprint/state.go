package blueprint

// State is data that a component stores on the controllers, and that a backup contains. Messages,
// caches and the tenants' images, volumes and objects are not state in this sense.
type State struct {
	Kind StateKind
	Name string
}

// StateKind says how state is saved and restored, and what its name means.
type StateKind int

// The kinds of state.
const (
	SQLDatabase StateKind = iota // a database of MariaDB
	OVNDatabase                  // "nb" or "sb"
	NodeFiles                    // a file or directory of which each controller may have its own
)

// ListState returns the names of the cloud's state of one kind.
func (c *Cloud) ListState(kind StateKind) (names []string) {
	for _, component := range c.Components() {
		for _, s := range component.State {
			if s.Kind == kind {
				names = append(names, s.Name)
			}
		}
	}
	return names
}

func declareState(kind StateKind, names ...string) (out []State) {
	for _, name := range names {
		out = append(out, State{kind, name})
	}
	return out
}

func (s service) listState(*Cloud) []State {
	paths := append([]string{"/etc/" + s.name}, s.otherState...)
	return append(declareState(SQLDatabase, s.databases...), declareState(NodeFiles, paths...)...)
}

// listOVNState includes the southbound database, although ovn-northd could rebuild it. It would
// choose other tunnel keys than those with which the compute nodes still forward traffic.
func listOVNState() []State {
	return append(declareState(OVNDatabase, "sb", "nb"), State{NodeFiles, chassisID})
}
