package workload

import (
	"cmp"
	"path"
)

// Watch identifies the server of a resource, whose exit brings the next monitor forward.
type Watch struct {
	Programs []string // empty if the server is not watched
	Argument string   // distinguishes it from tools that use the same program
	Dir      string   // its working directory, if that distinguishes instances
	// PIDFile is left behind only by a crash. Without one, each exit is handled with a delay. That
	// suits members of a group, whose peers should notice their loss before they return.
	PIDFile string
}

// FindWatch returns how the server of an agent is watched. Give an agent a watch only after checking
// in its source that a monitor, stop and start are safe immediately after a crash.
func FindWatch(agent string, param func(name string) string) Watch {
	_, a := Find(agent)
	if a.watch == nil {
		return Watch{}
	}
	w := a.watch(param)
	w.Programs = Processes(agent)
	return w
}

func watchPostgres(param func(string) string) Watch {
	dir := path.Clean(cmp.Or(param("datadir"), param("pgdata"), "/var/lib/pgsql/data"))
	return Watch{Dir: dir, PIDFile: dir + "/postmaster.pid"}
}

func watchMySQL(param func(string) string) Watch {
	return Watch{PIDFile: cmp.Or(param("pid"), "/var/run/mysqld/mysqld.pid")}
}

func watchRedis(param func(string) string) Watch {
	dir := cmp.Or(param("rundir"), "/var/run/redis")
	return Watch{PIDFile: path.Join(dir, cmp.Or(param("pidfile_name"), "redis-server.pid"))}
}

func watchNginx(func(string) string) Watch { return Watch{PIDFile: "/run/nginx.pid"} }

func watchGalera(func(string) string) Watch { return Watch{} }

func watchRabbitMQ(func(string) string) Watch { return Watch{Argument: "boot"} }
