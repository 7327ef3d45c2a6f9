package sim

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	"mainstay/cib"
)

// FenceMethod is how a generated cluster fences lost nodes.
type FenceMethod string

// The fencing methods. Clusters with watchdogs may have fence devices as well.
const (
	ByAnyMethod FenceMethod = ""          // the seed chooses devices or watchdogs
	ByDevices   FenceMethod = "devices"   // no watchdogs
	ByWatchdogs FenceMethod = "watchdogs" // stonith-watchdog-timeout is set
	BySBD       FenceMethod = "sbd"       // diskless SBD: each node also has its own SBD_WATCHDOG_TIMEOUT
)

// fenceMethod applies the profile's fencing method. Where that leaves a choice, 0 adds fencing
// levels and 1 adds watchdogs.
func (d *drawer) fenceMethod(o *Options, choice int) {
	wait := watchdogWait(o.Token)
	switch method := d.profile.Fencing; {
	case method == BySBD:
		if !predates(o.Features, sinceSBDTimeout) {
			wait = pick(d, wait, "-1")
		}
		o.CIB = d.watchdogs(o.CIB, wait)
		o.SBDTimeouts = map[string]time.Duration{}
		for _, n := range d.nodes {
			o.SBDTimeouts[n] = pick(d, 5*time.Second, 15*time.Second, 30*time.Second)
		}
	case method == ByWatchdogs, method == ByAnyMethod && choice == 1:
		o.CIB = d.watchdogs(o.CIB, wait)
	case choice == 0:
		o.CIB = d.levels(o.CIB)
	}
}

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

// watchdogWait returns a stonith-watchdog-timeout that suits a token timeout.
func watchdogWait(token time.Duration) string {
	return fmt.Sprintf("%ds", int((7*token + 3*time.Second).Seconds()))
}

// watchdogs has the machines' watchdogs reset who is lost, beside the fence devices or,
// where more than two nodes can tell who has quorum, in their place.
func (d *drawer) watchdogs(root *cib.Elem, wait string) *cib.Elem {
	doc := string(root.AppendXML(nil, false))
	if len(d.nodes) > 2 && d.rng.IntN(2) == 0 {
		doc = devices().ReplaceAllString(doc, "")
	}
	property := `<nvpair id="watchdog" name="stonith-watchdog-timeout" value="` + wait + `"/>`
	return parse(strings.Replace(doc, `</cluster_property_set>`, property+`</cluster_property_set>`, 1))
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
