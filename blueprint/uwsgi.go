package blueprint

import (
	_ "embed"
	"fmt"
)

//go:embed uwsgi_abandoned.py
var abandonedFilter string

// uwsgi configures the uWSGI servers of a service, which listen on one address.
//
// Without --need-app, a server whose application failed to load would respond with errors forever.
// Each process has one thread, because concurrent first requests would load the access policy at
// the same time and be rejected wrongly. Write errors are ignored because HAProxy closes its health
// checks early.
func (s *site) uwsgi(name string) []File {
	filter := launcherDir + name + "_abandoned.py"
	out := []File{whole(filter, "root:root", 0o644, abandonedFilter)}
	for _, d := range findService(name).daemons {
		p := d.frontend
		if p == nil || p.unit == "" {
			continue
		}
		args := fmt.Sprintf(`"--http-socket %s:%d --ini /etc/%s/%s-uwsgi.ini --need-app --ignore-write-errors --disable-write-exception --processes %d --threads 1%s`+
			` --plugins rpc --import %s --route-run rpcret:skip_abandoned"`, s.listens(), d.Port, name, d.Units[0], s.workers(), p.flags, filter)
		out = append(out, lines("/etc/default/"+p.unit, "root:root", 0o644, "=", in("", "DAEMON_ARGS", args)))
	}
	return out
}
