package corotools

import (
	"context"
	"strings"

	"mainstay/internal/face"
)

const objUsage = `usage:  corosync-objctl [-b] OBJECT...   print the keys of these objects
        corosync-objctl [-b] -a          print all keys
        corosync-objctl -h               show this help

To change a key, edit the configuration file and run corosync-cfgtool -R.
`

// Corosync 1 keeps the members below the protocol's object.
const (
	protocolObject = "runtime.totem.pg.mrp.srp."
	membersObject  = protocolObject + "members"
)

// ObjCtl is the read side of corosync-objctl(8), which Corosync 2 replaced with corosync-cmapctl.
func ObjCtl(ctx context.Context, env *face.Env, args []string) face.Code {
	opts, ok := getopt(env, args, "hawncdtpb")
	if !ok {
		env.Errorf("%s", objUsage)
		return failed
	}
	var objects []string
	for _, o := range opts {
		switch o.name {
		case 'h':
			env.Printf("%s", objUsage)
			return face.OK
		case 0:
			objects = append(objects, strings.TrimSuffix(o.arg, "."))
		case 'a':
			objects = append(objects, "")
		case 'b':
		case 't':
			ourWord(env, "-t is not supported; track keys with corosync-cmapctl -T")
			return failed
		default:
			ourWord(env, "-%c is not supported; edit the configuration file, then run corosync-cfgtool -R to reload it on all nodes", o.name)
			return failed
		}
	}
	code := face.OK
	entries, ok := mapOf(ctx, env, "icmap")
	if !ok {
		return failed
	}
	for _, object := range orAll(objects) {
		found := false
		for _, e := range entries {
			name := strings.Replace(e.Name, "runtime.members", membersObject, 1)
			if object != "" && name != object && !strings.HasPrefix(name, object+".") {
				continue
			}
			if found = true; object == membersObject { // the original omits the last part of this name
				name = protocolObject + strings.TrimPrefix(name, membersObject+".")
			}
			env.Printf("%s=%s\n", name, strings.TrimSpace(e.Value))
		}
		if !found {
			ourWord(env, "object %q not found", object)
			code = failed
		}
	}
	return code
}
