package sim

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	"mainstay/cib"
)

// levels has a second device reach every node, and says in which order the devices are
// tried, or that both must do it, as for a machine with two power supplies.
func (d *drawer) levels(root *cib.Elem) *cib.Elem {
	doc := string(root.AppendXML(nil, false))
	var out strings.Builder
	out.WriteString("<fencing-topology>")
	for _, n := range d.nodes {
		first := "fence-" + n
		if !strings.Contains(doc, `id="`+first+`"`) {
			first = "switch"
		}
		level := func(index int, devices string) {
			fmt.Fprintf(&out, `<fencing-level id="fl-%s-%d" target="%s" index="%d" devices="%s"/>`, n, index, n, index, devices)
		}
		switch d.rng.IntN(4) {
		case 0: // this node has none
		case 1:
			level(1, first+",spare")
		case 2:
			level(1, "spare")
			level(4, first)
		default:
			level(1, first)
			level(2, "spare")
		}
	}
	doc = strings.Replace(doc, "<resources>", "<resources>"+device("spare", strings.Join(d.nodes, " ")), 1)
	return parse(strings.Replace(doc, "</configuration>", out.String()+"</fencing-topology></configuration>", 1))
}

// devices are the fence devices of a drawn configuration.
var devices = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`<primitive id="[^"]*" class="stonith".*?</primitive>`)
})

// watchdogs has the machines' watchdogs reset who is lost, beside the fence devices or,
// where more than two nodes can tell who has quorum, in their place.
func (d *drawer) watchdogs(root *cib.Elem, token time.Duration) *cib.Elem {
	doc := string(root.AppendXML(nil, false))
	if len(d.nodes) > 2 && d.rng.IntN(2) == 0 {
		doc = devices().ReplaceAllString(doc, "")
	}
	wait := fmt.Sprintf(`<nvpair id="watchdog" name="stonith-watchdog-timeout" value="%ds"/>`, int((7*token + 3*time.Second).Seconds()))
	return parse(strings.Replace(doc, `</cluster_property_set>`, wait+`</cluster_property_set>`, 1))
}

// liars adds devices that report running machines as off, for the choices 0 and 1.
func (d *drawer) liars(root *cib.Elem, choice int) *cib.Elem {
	switch choice {
	case 0:
		return withHypervisors(root)
	case 1:
		return withForeignDevice(root, d.nodes...)
	}
	return root
}
