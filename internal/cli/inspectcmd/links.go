package inspectcmd

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"mainstay/ops"
)

// showLinks prints the links of this node to its peers.
func (a *app) showLinks(ctx context.Context, format string) error {
	n, err := a.Client().Node(ctx)
	if err != nil {
		return err
	}
	if format == "json" {
		text, err := json.MarshalIndent(n.Links, "", "  ")
		if err != nil {
			return err
		}
		a.Printf("%s\n", text)
		return nil
	}
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "node\tlink\taddress\tstate\tround trip\tloss\tmtu")
	for _, l := range n.Links {
		fmt.Fprintf(w, "%s\t%d\t%s\t%s\n", l.Node, l.Link, l.Addr, formatLink(l))
	}
	if err := w.Flush(); err != nil {
		return err
	}
	if n.Silence > 0 {
		fmt.Fprintf(&b, "\na node is declared lost after %v without traffic on any link", n.Silence)
		if n.SilenceWhy != "" {
			fmt.Fprintf(&b, ": %s", n.SilenceWhy)
		}
		fmt.Fprintln(&b)
	}
	a.Printf("%s", b.String())
	return nil
}

// formatLink is a link's state and measurements as columns.
func formatLink(l ops.Link) string {
	if !l.Up {
		return "DOWN\t-\t-\t-"
	}
	rtt, mtu := "-", "-"
	if l.RTT > 0 {
		rtt = l.RTT.Round(time.Microsecond).String()
	}
	if l.MTU > 0 {
		mtu = fmt.Sprint(l.MTU)
	}
	return fmt.Sprintf("up\t%s\t%.1f %%\t%s", rtt, 100*l.Loss, mtu)
}
