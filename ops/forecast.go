package ops

import (
	"slices"
	"time"
)

// Confidence says how far it is known that a resource can be recovered on a node.
type Confidence string

// The grades of confidence.
const (
	ConfidenceProven  Confidence = "proven"  // it served a client there, and nothing relevant has changed since
	ConfidenceChecked Confidence = "checked" // the node's checks found nothing that it lacks
	ConfidenceUnknown Confidence = "unknown"
)

// Confidences lists the grades, the best first.
func Confidences() []Confidence {
	return []Confidence{ConfidenceProven, ConfidenceChecked, ConfidenceUnknown}
}

// Weakest returns the lower of two grades. The empty grade yields to any other.
func (c Confidence) Weakest(other Confidence) Confidence {
	if slices.Index(Confidences(), other) > slices.Index(Confidences(), c) {
		return other
	}
	return c
}

// Evidence is the basis of the forecast that a resource recovers.
type Evidence struct {
	Node       string     `json:"node" doc:"node that would take over the resource"`
	Confidence Confidence `json:"confidence" enum:"proven,checked,unknown" doc:"proven if the resource has served a client probe on that node and nothing relevant has changed, checked if the node's checks found nothing that it lacks"`
	ProvenAt   *time.Time `json:"proven_at,omitempty" doc:"time at which the resource last served a client probe on that node"`
	Caveat     string     `json:"caveat,omitempty" doc:"part of the recovery that could not be checked"`
}

// Forecast is the predicted recovery of a resource from the failure of its node.
type Forecast struct {
	Resource string   `json:"resource"`
	Node     string   `json:"node" doc:"node whose failure would interrupt the resource"`
	Evidence Evidence `json:"evidence"`
}

// Proof records when a primitive last took a role on a node and then passed a monitor. A time is
// absent if its configuration or what it needs on the host has changed since, or if it has failed there.
// A recovery is proven only if a client was served too.
type Proof struct {
	Started  int64 `json:"started,omitempty" doc:"Unix time of the start"`
	Promoted int64 `json:"promoted,omitempty" doc:"Unix time of the promotion"`
}

// Served records that a resource answered a client probe after a procedure had moved it to a node.
type Served struct {
	Resource string    `json:"resource"`
	Node     string    `json:"node"`
	At       time.Time `json:"at"`
}

// AlertProblem is an alert that a node cannot deliver.
type AlertProblem struct {
	Alert  string `json:"alert" doc:"ID of the alert"`
	Detail string `json:"detail"`

	Receiver bool `json:"receiver,omitempty" doc:"it is a receiver of notifications, not an alert agent"`
}
