package crmtools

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

// modern is a document in a vocabulary that is understood: an old one is brought up to date, one that
// cannot be stays as it is.
func modern(root *cib.Elem) *cib.Elem {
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
		root = modern(root)
		return &view.Frame{Cluster: sched.Unpack(sched.Input{CIB: root, Now: env.Now()}), CIB: root, Now: env.Now()}, nil
	}
	s, err := client.Do[ops.Status](ctx, env.Client(), ops.ReadStatus{CIB: true, NoHistory: !opt.NeedsHistory()})
	if err != nil {
		return nil, err
	}
	return apiserver.Frame(s, env.Now()), nil
}
