package fence

import (
	"strings"
	"testing"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/member"
)

func TestWrongDisks(t *testing.T) {
	for _, d := range [][3]string{{"external/sbd", "sbd_device", "/d"}, {"fence_sbd", "devices", "/d"}, {"external/sbd", "sbd_device", ""}} {
		for _, x := range []struct {
			watched, written string
			ok               bool
		}{{"a", "b", false}, {"a b", "b c", true}, {"", "b", true}, {"a", "", true}} {
			var executor Arming
			executor.Disks.AddWritten(d[2], x.written)
			reports := map[string]Arming{"n1": executor, "n2": {Disks: DiskIDs{Watched: x.watched}}}
			m := New(Config{Self: 1, Arming: func(n string) Arming { return reports[n] }})
			device := Device{ID: "s", Agent: agent.Name{Type: d[0]}, Params: []cib.Attr{{Name: d[1], Value: d[2]}}}
			m.setup = Setup{Enabled: true, Nodes: []Node{{ID: 1, Name: "n1"}, {ID: 2, Name: "n2"}}, Devices: []Device{device}}
			m.members = []member.NodeID{1, 2}
			m.runs = []*run{{id: "r", target: "n2", op: "off", stage: acting, tag: 1, step: step{device: device, action: "off"}}}
			m.done(0, Done{Tag: 1, Result: agent.Result{Status: agent.Done}})
			got := m.out[0].(Announce).Message.(Attempted)
			if alarm := m.Unarmed("n2", 0); got.OK != x.ok || (alarm == "") != x.ok {
				t.Errorf("%v, %+v: %+v, alarm %q", d, x, got, alarm)
			}
		}
	}
}

func TestDisabledDeviceIsNamed(t *testing.T) {
	m := New(Config{Self: 1})
	m.setup.Devices = []Device{{ID: "pdu", Disabled: true}}
	if why := m.noDevice(&Request{Target: "n2"}); !strings.Contains(why, "pdu is disabled") {
		t.Error(why)
	}
}
