// Package logging makes loggers that never block their callers. A daemon that waited for a frozen
// log file system or a stalled journald would miss its heartbeats and be fenced.
package logging

import (
	"bytes"
	"io"
	"log/slog"
	"sync"
	"time"
)

// queueBytes bounds what waits for one sink. Further lines are dropped and counted.
const queueBytes = 4 << 20

// ExitWait is how long a daemon that ends waits for its log.
const ExitWait = time.Second

// Sink is a destination of log lines.
type Sink struct {
	Writer  io.Writer // gets one line per call
	JSON    bool      // otherwise key=value
	Options *slog.HandlerOptions
}

func (s Sink) handler(w io.Writer) slog.Handler {
	if s.JSON {
		return slog.NewJSONHandler(w, s.Options)
	}
	return slog.NewTextHandler(w, s.Options)
}

// queuedHandler lets Flush find a logger's queues.
type queuedHandler struct {
	slog.Handler
	queues []*queue
}

// New returns a logger with a queue for each sink, so that a stalled sink holds up no other.
func New(sinks ...Sink) *slog.Logger {
	var queues []*queue
	var handlers []slog.Handler
	for _, s := range sinks {
		q := &queue{sink: s}
		queues, handlers = append(queues, q), append(handlers, s.handler(q))
	}
	return slog.New(queuedHandler{slog.NewMultiHandler(handlers...), queues})
}

// Flush waits until a logger that New returned has written its lines, or for the timeout.
func Flush(log *slog.Logger, timeout time.Duration) {
	h, _ := log.Handler().(queuedHandler)
	expired := time.After(timeout)
	for _, q := range h.queues {
		q.mu.Lock()
		drained := q.drained
		q.mu.Unlock()
		if drained == nil {
			continue
		}
		select {
		case <-drained:
		case <-expired:
			return
		}
	}
}

// queue holds the lines for one sink. It has a goroutine only while there are some.
type queue struct {
	sink    Sink
	mu      sync.Mutex
	lines   [][]byte
	size    int
	dropped int
	drained chan struct{} // closed when that goroutine ends; nil if there is none
}

// Write implements io.Writer.
func (q *queue) Write(line []byte) (int, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.size >= queueBytes {
		q.dropped++
		return len(line), nil
	}
	q.lines, q.size = append(q.lines, bytes.Clone(line)), q.size+len(line)
	if q.drained == nil {
		q.drained = make(chan struct{})
		go q.drain()
	}
	return len(line), nil
}

func (q *queue) drain() {
	for lines, dropped := q.take(); lines != nil; lines, dropped = q.take() {
		for _, line := range lines {
			_, _ = q.sink.Writer.Write(line) // there is nowhere to report a log that fails
		}
		if dropped > 0 {
			slog.New(q.sink.handler(q.sink.Writer)).Warn("log lines were dropped because writing to the log was blocked", "event", "log", "dropped", dropped)
		}
	}
}

// take empties the queue. If it was empty, the caller must end.
func (q *queue) take() (lines [][]byte, dropped int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	lines, dropped = q.lines, q.dropped
	q.lines, q.size, q.dropped = nil, 0, 0
	if lines == nil {
		close(q.drained)
		q.drained = nil
	}
	return lines, dropped
}
