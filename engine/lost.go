package engine

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/engine/internal/message"
	"mainstay/ops"
	"mainstay/replica"
)

// LostIndex is the file that lists them.
const LostIndex = "lost.json"

// BaseFile holds the configuration as it was before changes that may be superseded.
const BaseFile = "base.xml"

// LostFile and LostBase name the files of a lost configuration: what it was at the
// end, and before it went its own way.
func LostFile(name string) string { return "lost/" + name + ".xml" }

// LostBase is LostFile's counterpart.
func LostBase(name string) string { return "lost/" + name + ".base.xml" }

// LostAlarm is the kind of the alarm that changes gave way at a merge; it waits for an operator.
const LostAlarm = "changes gave way"

// DecodeLost reads LostIndex.
func DecodeLost(file []byte) ([]ops.Lost, error) {
	var out []ops.Lost
	if len(file) == 0 {
		return nil, nil
	}
	if err := json.Unmarshal(file, &out); err != nil {
		return nil, fmt.Errorf("list of superseded configurations: %w", err)
	}
	return out, nil
}

// keepLost saves a configuration that gave way and has all members do so, too.
func (e *Engine) keepLost(x replica.KeepLost) {
	news := message.Superseded{Name: x.Name, Nodes: x.Nodes, Wall: e.wall(), Quorate: x.Quorate, XML: string(replica.EncodeFile(x.Root))}
	if x.Base != nil {
		news.Base = string(replica.EncodeFile(x.Base))
	}
	if x.Tell {
		e.multicast(message.Message{Superseded: &news})
	}
	e.lostNews(news) // at once: the others may be gone before they hear of it
}

// lostNews keeps a lost configuration, or forgets it.
func (e *Engine) lostNews(n message.Superseded) {
	at := slices.IndexFunc(e.superseded, func(l ops.Lost) bool { return l.Name == n.Name })
	switch {
	case n.XML != "" && at < 0:
		e.emit(Write{Name: LostFile(n.Name), Data: []byte(n.XML)})
		if n.Base != "" {
			e.emit(Write{Name: LostBase(n.Name), Data: []byte(n.Base)})
		}
		l := ops.Lost{Name: n.Name, Nodes: n.Nodes, Since: time.Unix(n.Wall, 0).UTC(), Based: n.Base != "", Quorate: n.Quorate}
		e.superseded = append(slices.Clip(e.superseded), l)
		e.warnOfLost(l)
	case n.XML == "" && at >= 0:
		e.superseded = slices.Concat(e.superseded[:at], e.superseded[at+1:])
		e.alarms.end(LostAlarm, n.Name)
	default:
		return
	}
	text, err := json.Marshal(e.superseded)
	if err != nil {
		panic("engine: cannot encode the list of superseded configurations: " + err.Error())
	}
	e.emit(Write{Name: LostIndex, Data: text})
	e.published.outdated = true
}

func (e *Engine) warnOfLost(l ops.Lost) {
	e.alarms.raise(describeLost(l), Time{e.now.Mono, l.Since})
}

// describeLost returns the alarm for a superseded configuration. One without a base cannot be
// merged, and may have had quorum, for example before the other nodes were restored from a backup.
func describeLost(l ops.Lost) ops.Alarm {
	how, next := "", "apply those that you need manually, then add --drop to discard the copy"
	if l.Based {
		next = "add --merge to apply them or --drop to discard them"
	}
	if l.Based && !l.Quorate {
		how = " without quorum"
	}
	return ops.Alarm{Kind: LostAlarm, Source: l.Name,
		Text:   fmt.Sprintf("configuration changes made on %s%s were superseded by the quorate partition's configuration", strings.Join(l.Nodes, " and "), how),
		Remedy: fmt.Sprintf("review them with \"mainstay configure lost %s\"; %s", l.Name, next)}
}

// keepBase saves what the configuration was before changes that may have to give way.
func (e *Engine) keepBase(root *cib.Elem) {
	var data []byte
	if root != nil {
		data = replica.EncodeFile(root)
	}
	e.emit(Write{Name: BaseFile, Data: data})
}
