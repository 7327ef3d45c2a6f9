package insight

import (
	"slices"

	"mainstay/cib"
	"mainstay/drbd"
	"mainstay/ops"
)

// mirrors tells the state of DRBD, by the rules that "mainstay drbd mend" follows.
func mirrors(root *cib.Elem) []ops.MirrorShown {
	out := []ops.MirrorShown{}
	for _, m := range drbd.Mirrors(root) {
		x := ops.MirrorShown{Name: m.Name, Level: mirrorLevel(m), Verdict: m.Verdict(), Split: m.Split()}
		for _, s := range m.Sides {
			side := ops.MirrorSide{Node: s.Node, Role: s.Role, Disk: s.Disk, Connection: s.Connection, Suspended: s.Suspended, Discarding: m.Yields(s)}
			if s.Syncing {
				side.InSync = &s.Done
			}
			if x.Split {
				side.Loss = s.Loss()
				if _, err := m.Discard(s.Node); err != nil {
					side.Refused = err.Error()
				}
			}
			x.Sides = append(x.Sides, side)
		}
		out = append(out, x)
	}
	return out
}

func mirrorLevel(m drbd.Mirror) ops.Level {
	switch {
	case m.Split():
		return ops.LevelDown
	case m.Whole():
		return ops.LevelOK
	case m.Alone():
		return ops.LevelUnknown
	case slices.ContainsFunc(m.Sides, func(s drbd.Side) bool { return s.Syncing }):
		return ops.LevelBusy
	}
	return ops.LevelWarn
}

// mirrorsAt names the mirrors that are at one of some levels.
func mirrorsAt(o *ops.Overview, levels ...ops.Level) []string {
	var out []string
	for _, m := range o.Mirrors {
		if slices.Contains(levels, m.Level) {
			out = append(out, m.Name)
		}
	}
	return out
}
