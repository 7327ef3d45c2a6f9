package disruption

import (
	"maps"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/ops"
)

// An acknowledgement is a cluster property. Its name is AcknowledgementPrefix and the ID of a finding.
// Its value is the expiry time or Indefinite, followed by the reason.
const (
	AcknowledgementPrefix = "acknowledged."
	Indefinite            = "indefinite"
)

// ListAcknowledgements returns those in force, by ID.
func ListAcknowledgements(root *cib.Elem, now time.Time) []ops.Acknowledgement {
	out := []ops.Acknowledgement{}
	options := cib.Options(root, now)
	for _, name := range slices.Sorted(maps.Keys(options)) {
		id, ok := strings.CutPrefix(name, AcknowledgementPrefix)
		if !ok {
			continue
		}
		expiry, reason, _ := strings.Cut(options[name], " ")
		a := ops.Acknowledgement{ID: id, Reason: reason}
		if expiry != Indefinite {
			until, err := time.Parse(time.RFC3339, expiry)
			if err != nil || !until.After(now) {
				continue
			}
			a.Until = &until
		}
		out = append(out, a)
	}
	return out
}
