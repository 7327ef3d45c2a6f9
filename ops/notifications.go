package ops

import "time"

// Requests about notifications.
type (
	// ReadNotifications asks for the receivers and the open incidents.
	ReadNotifications struct{}
	// AddReceiver stores a receiver on all members, as a secret.
	AddReceiver struct {
		Receiver Receiver `json:"receiver"`
		Replace  bool     `json:"replace,omitempty" doc:"replace a receiver of that name, and keep its queue"`
	}
	// RemoveReceiver deletes a receiver and discards its queue.
	RemoveReceiver struct {
		Name string `json:"-" path:"name" doc:"receiver"`
	}
	// TestReceiver sends a test message from this node, and waits until the receiver has accepted it.
	TestReceiver struct {
		Name string `json:"-" path:"name" doc:"receiver"`
	}
)

// The kinds of receiver.
const (
	ReceiverMail    = "mail"
	ReceiverWebhook = "webhook"
	ReceiverSlack   = "slack"
)

// The ways to encrypt a connection to a mail server.
const (
	MailStartTLS    = "starttls"
	MailImplicitTLS = "implicit"
	MailNoTLS       = "none"
)

// Receiver is a destination of notifications. The API never returns one.
type Receiver struct {
	Name string `json:"name"`
	Kind string `json:"kind" enum:"mail,webhook,slack"`
	URL  string `json:"url,omitempty" doc:"of a webhook"`
	CA   string `json:"ca,omitempty" doc:"PEM certificates to trust instead of the system's"`

	To       string `json:"to,omitempty" doc:"mail address"`
	From     string `json:"from,omitempty" doc:"mail address"`
	Server   string `json:"server,omitempty" doc:"mail server, as HOST:PORT"`
	TLS      string `json:"tls,omitempty" doc:"for mail: starttls, implicit or none"`
	User     string `json:"user,omitempty" doc:"login at the mail server"`
	Password string `json:"password,omitempty"`
}

// Notifications is what one node knows about notifications. Lists are never null.
type Notifications struct {
	Sender    string           `json:"sender" doc:"node that watches for incidents and sends first; may be empty"`
	Receivers []ReceiverStatus `json:"receivers"`
	Open      []Notice         `json:"open" doc:"incidents that have not ended"`
}

// ReceiverStatus describes a receiver without its secrets.
type ReceiverStatus struct {
	Name    string `json:"name"`
	Kind    string `json:"kind" enum:"mail,webhook,slack"`
	Target  string `json:"target" doc:"mail address, or the host of the URL"`
	Waiting int    `json:"waiting" doc:"incidents whose beginning or end has not been delivered"`
	Error   string `json:"error" doc:"why they could not be delivered; empty if no attempt has failed"`
}

// Notice reports the beginning or the end of an incident.
type Notice struct {
	ID       string     `json:"id" doc:"the same for the beginning and the end"`
	State    string     `json:"state" enum:"open,resolved,event" doc:"an event is already over, and has no second notice"`
	Kind     string     `json:"kind" enum:"quorum,resource,node,procedure,finding,alarm,drbd,test"`
	Subject  string     `json:"subject" doc:"affected resource or node, ID of the finding, or kind of the alarm"`
	Severity Severity   `json:"severity" enum:"note,warning,critical"`
	Summary  string     `json:"summary"`
	Details  []string   `json:"details,omitempty"`
	Remedy   string     `json:"remedy,omitempty"`
	Began    time.Time  `json:"began"`
	Ended    *time.Time `json:"ended,omitempty"`
}
