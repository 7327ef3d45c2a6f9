package doctor

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/pure/disruption"
	"mainstay/ops"
)

// Acknowledgements are pairs in a property set of their own, which older releases and Pacemaker
// ignore. The value is the expiry time or "indefinite", followed by the reason.
const (
	acknowledgementSet    = "mainstay-doctor"
	acknowledgementPrefix = disruption.AcknowledgementPrefix
	indefinite            = disruption.Indefinite
)

// Acknowledgements lists those in force, by ID.
func Acknowledgements(root *cib.Elem, now time.Time) []ops.Acknowledgement {
	return disruption.ListAcknowledgements(root, now)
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
