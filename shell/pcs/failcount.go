package pcs

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
)

const infinity = 1000000

// failcountFilter selects fail counts. An empty field matches all; the interval is in milliseconds.
type failcountFilter struct{ resource, node, operation, interval string }

// parseFailcountFilter reads [RESOURCE [NODE]] [node=…] [operation=… [interval=…]].
func parseFailcountFilter(args []string) (failcountFilter, error) {
	var f failcountFilter
	fields := map[string]*string{"node": &f.node, "operation": &f.operation, "interval": &f.interval}
	for _, a := range args {
		name, v, named := strings.Cut(a, "=")
		field := fields[name]
		switch {
		case !named && f.resource == "":
			field, v = &f.resource, a
		case !named: // as pcs 0.9 has it
			field, v = &f.node, a
		}
		if field == nil || *field != "" {
			return f, unexpected(a)
		}
		*field = v
	}
	if f.interval != "" {
		d, err := cib.ParseDuration(f.interval)
		if err != nil {
			return f, fmt.Errorf("'%s' is not a valid interval value, use time interval (e.g. 1, 2s, 3m, 4h, ...)", f.interval)
		}
		f.interval = strconv.FormatInt(d.Milliseconds(), 10)
	}
	return f, nil
}

// failcount shows fail counts, with --full also their operations.
func (s resources) failcount(args []string) error {
	f, err := parseFailcountFilter(args)
	if err != nil {
		return err
	}
	matches := func(want, got string) bool { return want == "" || want == got }
	counts := map[string][]string{}
	for state := range s.root.Child("status").Named("node_state") {
		node := state.Get("uname")
		var lines []pair // by resource
		sums := map[string]int{}
		for _, p := range sorted(pairsOf(state.Child("transient_attributes"), "instance_attributes")) {
			key, ok := strings.CutPrefix(p.name, "fail-count-")
			rsc, key, _ := strings.Cut(key, "#")
			at := strings.LastIndexByte(key, '_')
			operation, interval := key[:max(at, 0)], key[at+1:]
			if !ok || !matches(f.node, node) || !matches(f.resource, rsc) || !matches(f.operation, operation) || !matches(f.interval, interval) {
				continue
			}
			count := strings.Replace(p.value, "1000000", "INFINITY", 1)
			if !s.opt.has("full") {
				n, _ := cib.ParseScore(p.value) // what is not a number counts as 0
				if sums[rsc] = min(sums[rsc]+int(n), infinity); len(lines) > 0 && lines[len(lines)-1].name == rsc {
					lines = lines[:len(lines)-1]
				}
				lines = append(lines, pair{rsc, "  " + node + ": " + strings.Replace(strconv.Itoa(sums[rsc]), "1000000", "INFINITY", 1)})
				continue
			}
			if len(lines) == 0 || lines[len(lines)-1].name != rsc {
				lines = append(lines, pair{rsc, "  " + node + ":"})
			}
			lines[len(lines)-1].value += fmt.Sprintf("\n    %s %sms: %s", operation, interval, count)
		}
		for _, l := range lines {
			counts[l.name] = append(counts[l.name], l.value)
		}
	}
	if len(counts) == 0 {
		s.print("No failcounts%s\n", f.describe())
	}
	for _, rsc := range slices.Sorted(maps.Keys(counts)) {
		slices.Sort(counts[rsc])
		s.print("Failcounts for resource '%s'\n%s\n", rsc, strings.Join(counts[rsc], "\n"))
	}
	return nil
}

// describe returns the filter as the end of a sentence.
func (f failcountFilter) describe() string {
	text := ""
	for _, p := range []pair{{"for operation", f.operation}, {"for resource", f.resource}, {"on node", f.node}} {
		if p.value != "" {
			text += " " + p.name + " '" + p.value + "'"
		}
	}
	return text
}
