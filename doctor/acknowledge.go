package doctor

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/ops"
)

// Acknowledgements are pairs in a property set of their own, which older releases and Pacemaker
// ignore. The value is the expiry time or "indefinite", followed by the reason.
const (
	acknowledgementSet    = "mainstay-doctor"
	acknowledgementPrefix = "acknowledged."
	indefinite            = "indefinite"
)

// Acknowledgements lists those in force, by ID.
func Acknowledgements(root *cib.Elem, now time.Time) []ops.Acknowledgement {
	out := []ops.Acknowledgement{}
	options := cib.Options(root, now)
	for _, name := range slices.Sorted(maps.Keys(options)) {
		id, ok := strings.CutPrefix(name, acknowledgementPrefix)
		if !ok {
			continue
		}
		expiry, reason, _ := strings.Cut(options[name], " ")
		a := ops.Acknowledgement{ID: id, Reason: reason}
		if expiry != indefinite {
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

// Acknowledge returns the edits that store an acknowledgement, replacing one with the same ID.
func Acknowledge(root *cib.Elem, a ops.Acknowledgement) []cib.Edit {
	expiry := indefinite
	if a.Until != nil {
		expiry = a.Until.UTC().Format(time.RFC3339)
	}
	set, name, value := acknowledgementsIn(root), acknowledgementPrefix+a.ID, strings.TrimSpace(expiry+" "+a.Reason)
	if _, exists := set.Get(name); exists {
		return set.Set(name, value).Edits
	}
	sum := sha256.Sum256([]byte(a.ID)) // the IDs of findings are not valid XML IDs
	return set.Add(fmt.Sprintf("%s-%x", acknowledgementSet, sum[:6]), name, value).Edits
}

// Unacknowledge returns the edits that remove an acknowledgement, and whether there is one.
func Unacknowledge(root *cib.Elem, id string) ([]cib.Edit, bool) {
	pair, exists := acknowledgementsIn(root).Unset(acknowledgementPrefix + id)
	return pair.Edits, exists
}

func acknowledgementsIn(root *cib.Elem) intent.Holder {
	return intent.OfSection(root, intent.Options).In(acknowledgementSet)
}
