package crmtools

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"strings"
	"time"

	"mainstay/internal/face"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/pure/fenceloop"
	"mainstay/ops"
)

// heldCopyLifetime is how long after its last write the agent of a held resource reads its own values.
const heldCopyLifetime = time.Minute

// isolateIfHeld makes a tool work on a copy of the CIB if the agent of a held resource calls it.
// A former primary that was started by hand would otherwise take the promotion scores of the healthy
// nodes away. Refusing is not enough: agents wait until they can read back what they wrote.
func isolateIfHeld(tool face.Tool) face.Tool {
	return func(ctx context.Context, env *face.Env, args []string) face.Code {
		if env.CIBFile() == "" && isCallerHeld(ctx, env) {
			name := filepath.Join(cmp.Or(env.Getenv("HA_RSCTMP"), "/run/resource-agents"),
				"mainstay-held-"+env.Getenv("OCF_RESOURCE_INSTANCE")+".xml")
			if err := refreshHeldCopy(ctx, env, name); err != nil {
				return say(env, err)
			}
			env.UseCIBFile(name)
		}
		return tool(ctx, env, args)
	}
}

// isDiscarded reports whether the agent of a held resource is changing a score or another node's attribute.
func isDiscarded(ctx context.Context, env *face.Env, change ops.SetAttribute) bool {
	isOwn := strings.EqualFold(change.Node, env.Getenv("OCF_RESKEY_CRM_meta_on_node"))
	return (!isOwn || strings.HasPrefix(change.Name, "master-")) && isCallerHeld(ctx, env)
}

func isCallerHeld(ctx context.Context, env *face.Env) bool {
	if env.Getenv("OCF_RESKEY_"+fenceloop.HeldParameter) == "" {
		return false
	}
	if ms := atoi(env.Getenv("OCF_RESKEY_CRM_meta_interval")); ms == 0 || ms == fenceloop.WatchInterval {
		return true
	}
	// The configured monitor of an unmanaged resource can outlast the hold.
	key := fenceloop.Key{Node: env.Getenv("OCF_RESKEY_CRM_meta_on_node"), Resource: env.Getenv("OCF_RESOURCE_INSTANCE")}
	root, err := env.Settings(ctx)
	return err != nil || fenceloop.Find(fenceloop.List(root), key).IsHeld()
}

func refreshHeldCopy(ctx context.Context, env *face.Env, name string) error {
	if info, err := os.Stat(name); err == nil && env.Now().Sub(info.ModTime()) < heldCopyLifetime {
		return nil
	}
	root, err := env.Settings(ctx)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil { // a remote node may lack it
		return err
	}
	return hostfs.WriteFileMode(name, root.AppendXML(nil, true), 0o600)
}
