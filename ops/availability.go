package ops

import "time"

// Requests for evidence about the past.
type (
	// ReadAvailability requests the measured uptime and the incidents of a period.
	ReadAvailability struct {
		From     string `json:"-" query:"from" doc:"start of the period, RFC 3339; default: 30 days before its end"`
		To       string `json:"-" query:"to" doc:"end of the period, RFC 3339; default: now"`
		Resource string `json:"-" query:"resource" doc:"report only this resource"`
	}
	// CollectReport requests a member's part of a support report.
	CollectReport struct {
		Node     string    `json:"-" path:"name" doc:"node"`
		From     time.Time `json:"from"`
		To       time.Time `json:"to"`
		Sanitize []string  `json:"sanitize,omitempty" doc:"patterns of additional parameter names whose values are redacted"`
		NoLogs   bool      `json:"no_logs,omitempty"`
	}
)

// Availability is what the cluster measured in a period.
type Availability struct {
	From      time.Time              `json:"from" doc:"start of the period; never earlier than the oldest record"`
	To        time.Time              `json:"to"`
	Resources []ResourceAvailability `json:"resources"`
	Incidents []Incident             `json:"incidents" doc:"incidents that overlap the period, at their full length, oldest first"`
}

// ResourceAvailability divides a period into four parts for one resource.
type ResourceAvailability struct {
	Resource            string   `json:"resource"`
	UptimeSeconds       float64  `json:"uptime_seconds"`
	UnplannedSeconds    float64  `json:"unplanned_seconds"`
	PlannedSeconds      float64  `json:"planned_seconds"`
	UnobservedSeconds   float64  `json:"unobserved_seconds" doc:"time during which the state of the resource was unknown, or the resource did not exist"`
	UptimePercent       float64  `json:"uptime_percent" doc:"uptime as a percentage of the whole period"`
	AvailabilityPercent *float64 `json:"availability_percent" doc:"uptime as a percentage of uptime plus unplanned downtime; null if both are zero"`
	UnplannedIncidents  int      `json:"unplanned_incidents"`
	PlannedIncidents    int      `json:"planned_incidents"`
	Timeline            []Period `json:"timeline" doc:"states of the resource, covering the period without gaps"`
}

// Period is a part of a timeline.
type Period struct {
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
	State string    `json:"state" enum:"up,unplanned,planned,unobserved"`
}

// Incident is a measured outage of one resource.
type Incident struct {
	Resource   string    `json:"resource"`
	Earliest   time.Time `json:"earliest" doc:"the outage began between this time and start"`
	Start      time.Time `json:"start"`
	End        time.Time `json:"end" doc:"the last time at which the resource was known to be down"`
	Seconds    float64   `json:"seconds" doc:"observed downtime"`
	MaxSeconds float64   `json:"max_seconds" doc:"longest possible downtime, including the unobserved time before, during and after the incident"`
	Ongoing    bool      `json:"ongoing"`
	Recovered  bool      `json:"recovered" doc:"the next known state of the resource is up"`
	Planned    bool      `json:"planned"`
	Cause      string    `json:"cause" enum:"node-lost,failure,dependency,rescheduled,ticket,found-stopped,disabled,standby,shutdown,configuration"`
	Node       string    `json:"node,omitempty" doc:"node on which the cause occurred"`
	Detail     string    `json:"detail,omitempty"`
	Phases     []Phase   `json:"phases,omitempty" doc:"phases of the recovery from a node failure"`
}
