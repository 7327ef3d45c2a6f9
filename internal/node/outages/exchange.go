package outages

import (
	"encoding/json"
	"slices"
	"time"

	"mainstay/availability"
	"mainstay/internal/node/bus"
	"mainstay/member"
)

// A node asks one member after the other for the intervals that its log still lacks, so that it
// receives each record about once. Older releases ignore the request.
const (
	spansPerMessage = 500
	replyTimeout    = 10 * time.Second
	maxMessages     = 256 // that wait for the worker
	// repeats is how often the members are asked again after observation resumes. A resource that
	// awaits its probe leaves a gap later than the first request.
	repeats = 3
)

// message is a request if Gaps is set, and a part of a reply otherwise.
type message struct {
	Gaps []availability.Interval `json:"gaps,omitempty"`
	Log  availability.Log        `json:"log,omitempty"`
	Last bool                    `json:"last,omitempty"`

	from    member.NodeID
	encoded []byte // until the worker decodes it
}

type exchange struct {
	members []member.NodeID
	toAsk   []member.NodeID
	asked   member.NodeID
	timeout <-chan time.Time // nil if no reply is awaited
	repeats int
}

const topicName = "availability"

func (s *Service) queueMessage(from member.NodeID, text json.RawMessage) {
	s.enqueue(s.latest) // the reply must reach up to the present
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.messages) < maxMessages {
		s.messages = append(s.messages, message{from: from, encoded: text})
	}
	s.notify()
}

func (w *worker) handle(m message) {
	if err := json.Unmarshal(m.encoded, &m); err != nil {
		w.cfg.Log.Warn("ignoring an invalid availability message", "from", m.from, "error", err)
		return
	}
	if m.Gaps != nil {
		for _, part := range w.recorder.Extract(m.Gaps).Split(spansPerMessage) {
			w.send(m.from, message{Log: part})
		}
		w.send(m.from, message{Last: true})
		return
	}
	w.recorder.Fill(m.Log)
	if m.Last && m.from == w.exchange.asked {
		w.exchange.timeout = nil
	}
}

func (w *worker) send(to member.NodeID, m message) { w.topic.SendTo(to, bus.Encode(m)) }

// planExchange schedules requests to the members that have joined, or to all if observation resumes.
func (w *worker) planExchange(members []member.NodeID, resumed bool) {
	e := &w.exchange
	for _, id := range members {
		if id != w.cfg.Self && (resumed || !slices.Contains(e.members, id)) && !slices.Contains(e.toAsk, id) {
			e.toAsk = append(e.toAsk, id)
		}
	}
	e.toAsk = slices.DeleteFunc(e.toAsk, func(id member.NodeID) bool { return !slices.Contains(members, id) })
	if e.members = members; resumed {
		e.repeats = repeats
	}
	if !slices.Contains(members, e.asked) {
		e.timeout = nil
	}
}

func (w *worker) repeatExchange() {
	if e := &w.exchange; e.repeats > 0 {
		e.repeats--
		e.toAsk = slices.DeleteFunc(slices.Clone(e.members), func(id member.NodeID) bool { return id == w.cfg.Self })
	}
}

func (w *worker) askNextMember() {
	e := &w.exchange
	if e.timeout = nil; len(e.toAsk) == 0 {
		return
	}
	e.asked, e.toAsk = e.toAsk[0], e.toAsk[1:]
	if gaps := w.recorder.Gaps(w.cfg.Now()); len(gaps) > 0 {
		e.timeout = time.After(replyTimeout)
		w.send(e.asked, message{Gaps: gaps})
	}
}
