//go:build e2e

package shells

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"
)

// call is one call of the resource agent, or of the fence agent with the target as Node.
type call struct {
	Node, Resource, Action, RC string
	Env                        map[string]string
}

// interval is the interval of the operation in milliseconds.
func (c call) interval() string {
	if ms := c.Env["OCF_RESKEY_CRM_meta_interval"]; ms != "" {
		return ms
	}
	return "0"
}

func (c call) recurs() bool { return c.Action == "monitor" && c.interval() != "0" }

// key identifies an operation on a node.
func (c call) key() string {
	return fmt.Sprintf("%s on %s: %s/%s", c.Resource, c.Node, c.Action, c.interval())
}

// callLog follows the file to which the agents append their calls.
type callLog struct {
	path    string
	offset  int64
	calls   []call          // since takeCalls, without the repetitions of monitors
	current map[string]call // the monitors that are presumed to recur, by key
	watched map[string]call // the monitors that ran since watchMonitors began
}

// read takes in the new calls, and reports whether any was more than a repeated monitor.
func (l *callLog) read() (changed bool, err error) {
	f, err := os.Open(l.path)
	if err != nil {
		return false, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.NewSectionReader(f, l.offset, 1<<30))
	if err != nil {
		return false, err
	}
	if l.current == nil {
		l.current, l.watched = map[string]call{}, map[string]call{}
	}
	for text := string(data); ; {
		entry, rest, complete := strings.Cut(text, "\nend\n")
		if !complete {
			return changed, nil
		}
		l.offset, text = l.offset+int64(len(text)-len(rest)), rest
		c, err := parseCall(entry)
		if err != nil {
			return changed, err
		}
		changed = l.add(c) || changed
	}
}

// add records a call, and reports whether it is more than a repeated monitor.
func (l *callLog) add(c call) bool {
	if c.recurs() {
		before, known := l.current[c.key()]
		l.current[c.key()], l.watched[c.key()] = c, c
		if known && before.RC == c.RC {
			return false
		}
	} else if c.Action != "notify" && c.Action != "monitor" {
		maps.DeleteFunc(l.current, func(_ string, m call) bool {
			return m.Node == c.Node && (m.Resource == c.Resource || c.Resource == "fencing")
		})
	}
	l.calls = append(l.calls, c)
	return true
}

func parseCall(entry string) (call, error) {
	head, env, _ := strings.Cut(entry, "\n")
	words := strings.Fields(head)
	if len(words) != 5 || words[0] != "call" {
		return call{}, fmt.Errorf("invalid entry in the log of calls: %q", entry)
	}
	c := call{Node: words[1], Resource: words[2], Action: words[3], RC: words[4], Env: map[string]string{}}
	for line := range strings.Lines(env) {
		name, value, _ := strings.Cut(strings.TrimPrefix(strings.TrimSpace(line), "export "), "=")
		if c.Resource == "fencing" || strings.HasPrefix(name, "OCF_") {
			c.Env[name] = strings.Trim(value, "'")
		}
	}
	return c, nil
}

func (l *callLog) takeCalls() []call {
	calls := l.calls
	l.calls = nil
	return calls
}

// watchMonitors returns the monitors that recur. It gives up, with quiet false, at any other call.
func (l *callLog) watchMonitors(ctx context.Context) (monitors []call, quiet bool, err error) {
	if changed, err := l.read(); changed || err != nil {
		return nil, false, err
	}
	clear(l.watched)
	for waited := time.Duration(0); waited < quietPeriod || waited < monitorGrace && len(l.watched) < len(l.current); waited += pollInterval {
		if err := pause(ctx, pollInterval); err != nil {
			return nil, false, fmt.Errorf("the cluster did not stay idle: %w", err)
		}
		if changed, err := l.read(); changed || err != nil {
			return nil, false, err
		}
	}
	l.current = maps.Clone(l.watched)
	return slices.Collect(maps.Values(l.watched)), true, nil
}
