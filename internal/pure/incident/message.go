package incident

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"mainstay/ops"
)

// The states of a notice.
const (
	stateOpen     = "open"
	stateEvent    = "event"
	stateResolved = "resolved"
)

const (
	noticesInSubject = 3
	maxSubject       = 200 // characters
	maxLine          = 600
	timeFormat       = "2006-01-02 15:04:05 UTC"
)

// Message is what a receiver gets. It is also the body of a JSON webhook, so its fields must not change.
type Message struct {
	Cluster   string       `json:"cluster"`
	Node      string       `json:"node"`
	Sent      time.Time    `json:"sent"`
	Subject   string       `json:"subject"`
	Text      string       `json:"text"`
	Incidents []ops.Notice `json:"incidents"`
}

// Compose returns the message of a delivery, with the most urgent notice first.
func (d Delivery) Compose(cluster, node string, now time.Time) Message {
	var notices []ops.Notice
	for _, x := range d.incidents {
		notices = append(notices, x.describe(x.Delivered[d.Receiver.ID]))
	}
	states, severities := []string{stateOpen, stateEvent, stateResolved}, ops.Severities()
	slices.SortStableFunc(notices, func(a, b ops.Notice) int {
		return cmp.Or(slices.Index(states, a.State)-slices.Index(states, b.State),
			slices.Index(severities, a.Severity)-slices.Index(severities, b.Severity))
	})
	latest := slices.MaxFunc(d.incidents, func(a, b Incident) int {
		return cmp.Or(a.Ended, a.Began).Compare(cmp.Or(b.Ended, b.Began))
	})
	return compose(Message{Cluster: cluster, Node: node, Sent: now.UTC(), Incidents: notices}, latest.Overview)
}

// ComposeTest returns the message of "mainstay notify test".
func ComposeTest(cluster, node string, now time.Time) Message {
	n := ops.Notice{ID: fmt.Sprint("test-", now.UnixMilli()), State: stateEvent, Kind: "test",
		Severity: ops.SeverityNote, Summary: "this is a test notification", Began: now.UTC()}
	return compose(Message{Cluster: cluster, Node: node, Sent: now.UTC(), Incidents: []ops.Notice{n}}, "")
}

// describe returns the notice for a receiver that knows the incident up to some stage.
func (x *Incident) describe(known stage) ops.Notice {
	n := ops.Notice{ID: x.ID, State: stateOpen, Kind: x.Kind, Subject: x.Subject, Severity: x.Severity,
		Summary: x.Summary, Details: x.Details, Remedy: x.Remedy, Began: x.Began}
	switch {
	case x.Event:
		n.State = stateEvent
	case x.stage() == ended:
		n.State, n.Ended, n.Remedy, n.Details = stateResolved, new(x.Ended), "", nil
		n.Summary = cmp.Or(x.Resolution, "no longer the case: "+x.Summary)
		if known == unreported {
			n.Details = append([]string{"The beginning of this incident may not have reached you: " + x.Summary},
				x.Details...)
		}
	}
	return n
}

func compose(m Message, overview string) Message {
	var text strings.Builder
	var summaries []string
	for _, n := range m.Incidents {
		summaries = append(summaries, n.Summary)
		text.WriteString(FormatNotice(n) + "\n")
	}
	if more := len(m.Incidents) - noticesInSubject; more > 0 {
		summaries = append(summaries[:noticesInSubject], fmt.Sprintf("and %d more", more))
	}
	if overview != "" {
		fmt.Fprintf(&text, "State of the cluster at that time: %s\n", overview)
	}
	fmt.Fprintf(&text, "Sent by %s of cluster %s.\n", m.Node, m.Cluster)
	subject := "[" + m.Cluster + "] " + label(m.Incidents[0]) + ": " + strings.Join(slices.Compact(summaries), "; ")
	m.Subject, m.Text = fitLine(subject, maxSubject), text.String()
	return m
}

// FormatNotice returns a notice as a paragraph.
func FormatNotice(n ops.Notice) string {
	lines := append([]string{label(n) + ": " + n.Summary}, n.Details...)
	if n.Remedy != "" {
		lines = append(lines, "What to do: "+n.Remedy)
	}
	when := "Noticed: " + n.Began.Format(timeFormat)
	if n.Ended != nil {
		when += "; ended: " + n.Ended.Format(timeFormat)
	}
	return strings.Join(append(lines, when), "\n  ") + "\n"
}

func label(n ops.Notice) string {
	if n.State == stateResolved {
		return "RESOLVED"
	}
	return strings.ToUpper(string(n.Severity))
}

// CleanLine turns the text of a user, agent or server into one printable line of limited length.
func CleanLine(text string) string { return fitLine(text, maxLine) }

func fitLine(text string, limit int) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })
	line := []rune(strings.Join(words, " "))
	if len(line) > limit {
		line = append(line[:limit-1], '…')
	}
	return string(line)
}
