// Package display fetches and formats the cluster status for "mainstay status" and crm_mon.
package display

import (
	"context"
	"strings"

	"mainstay/cib"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/view"
)

// Upgrade converts a CIB to a schema version that the scheduler understands. A CIB that cannot be
// converted is returned unchanged.
func Upgrade(root *cib.Elem) *cib.Elem {
	if strings.HasPrefix(root.Get("validate-with"), "pacemaker-3.") {
		return root
	}
	now, err := cib.UpgradeTo(root, "pacemaker-3.9")
	if err != nil {
		return root
	}
	return now
}

// Frame fetches what a display of the cluster's state shows with some options: from
// the file that $CIB_file names, else from the node daemon.
func Frame(ctx context.Context, env *face.Env, opt view.Options) (*view.Frame, error) {
	if env.CIBFile() != "" {
		root, err := env.CIB(ctx)
		if err != nil {
			return nil, err
		}
		root = Upgrade(root)
		return &view.Frame{Cluster: sched.Unpack(sched.Input{CIB: root, Now: env.Now()}), CIB: root, Now: env.Now()}, nil
	}
	s, err := client.Do[ops.Status](ctx, env.Client(), ops.ReadStatus{CIB: true, NoHistory: !opt.NeedsHistory()})
	if err != nil {
		return nil, err
	}
	return apiserver.Frame(s, env.Now()), nil
}

// Render writes a frame in one of the formats: text, xml, json or html. Request is
// the command line that XML answers repeat, page the head of HTML.
func Render(f *view.Frame, format, request string, opt view.Options, page view.Page) (string, error) {
	switch format {
	case "text":
		return view.Text(f, opt), nil
	case "xml":
		return view.XML(f, opt, view.Reply{Request: request, Message: "OK"}), nil
	case "json":
		return view.JSON(f), nil
	case "html":
		return view.HTML(f, opt, page), nil
	}
	return "", face.Failf(face.Usage, "invalid output format %q: expected text, xml, json or html", format)
}
