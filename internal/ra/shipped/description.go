package shipped

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/cib"
)

// description is what an agent's metadata says.
type description struct {
	title, about string // about defaults to the title

	params               []param
	renamed              map[string]string // parameters that this agent has other names for
	required, reloadable []string

	actions     []action
	modeActions []action // that only some configurations have; they set no default timeout
}

// action is an operation with its advised timeout and interval, in seconds.
type action struct {
	name              string
	timeout, interval int
	role              string
}

// timing has the advised timeouts of an agent and the intervals of its monitors, in seconds.
type timing struct {
	start, stop, monitor int
	interval             int
	promotedInterval     int // 0 unless the promoted role has its own monitor
}

// listActions returns the operations that every agent has, and then more.
func (t timing) listActions(more ...action) []action {
	all := []action{{name: "start", timeout: t.start}, {name: "stop", timeout: t.stop}, {name: "monitor", timeout: t.monitor, interval: t.interval}}
	if t.promotedInterval != 0 {
		all = append(all, action{name: "monitor", timeout: t.monitor, interval: t.promotedInterval, role: "Promoted"})
	}
	all = append(all, action{name: "status", timeout: t.monitor}, action{name: "validate-all", timeout: 10}, action{name: "meta-data", timeout: 5})
	return append(all, more...)
}

// advised is the timeout of an operation where nobody set one.
func (d description) advised(op string) time.Duration {
	for _, a := range d.actions {
		if a.name == op {
			return time.Duration(a.timeout) * time.Second
		}
	}
	return time.Minute
}

func (d description) takes(name string) bool {
	return slices.ContainsFunc(d.params, func(p param) bool { return p.name == name })
}

// initial is the default of a parameter, "" if the agent does not take it.
func (d description) initial(name string) string {
	for _, p := range d.params {
		if p.name == name {
			return p.initial
		}
	}
	return ""
}

// called is the name that the agent has for a parameter.
func (d description) called(name string) string { return cmp.Or(d.renamed[name], name) }

// text is a description in metadata.
func text(name, text string) *cib.Elem {
	return cib.New(name, cib.Attr{Name: "lang", Value: "en"}).WithText(text)
}

// described are the parameters as metadata has them.
func (d description) described() *cib.Elem {
	list := cib.New("parameters")
	for _, p := range d.params {
		content := cib.New("content", cib.Attr{Name: "type", Value: p.kind})
		if p.initial != "" {
			content = content.With("default", p.initial)
		}
		short, _, _ := strings.Cut(p.about, ".")
		required := "0"
		if slices.Contains(d.required, p.name) {
			required = "1"
		}
		e := cib.New("parameter", cib.Attr{Name: "name", Value: d.called(p.name)}, cib.Attr{Name: "required", Value: required}, cib.Attr{Name: "unique", Value: "0"})
		if slices.Contains(d.reloadable, p.name) {
			e = e.With("reloadable", "1")
		}
		list = list.Append(e.Append(text("longdesc", p.about), text("shortdesc", short), content))
	}
	return list
}

// metadata describes the agent of a type (OCF Resource Agent API 1.1, section 5).
func (d description) metadata(kind string) []byte {
	actions := cib.New("actions")
	for _, a := range slices.Concat(d.actions, d.modeActions) {
		e := cib.New("action", cib.Attr{Name: "name", Value: a.name}, cib.Attr{Name: "timeout", Value: strconv.Itoa(a.timeout) + "s"})
		if a.interval != 0 {
			e = e.With("interval", strconv.Itoa(a.interval)+"s")
		}
		if a.role != "" {
			e = e.With("role", a.role)
		}
		actions = actions.Append(e)
	}
	root := cib.New("resource-agent", cib.Attr{Name: "name", Value: kind}, cib.Attr{Name: "version", Value: "1.0"}).Append(
		cib.New("version").WithText("1.1"), text("longdesc", cmp.Or(d.about, d.title+".")), text("shortdesc", d.title), d.described(), actions)
	return root.AppendXML([]byte("<?xml version=\"1.0\"?>\n<!DOCTYPE resource-agent SYSTEM \"ra-api-1.dtd\">\n"), true)
}
