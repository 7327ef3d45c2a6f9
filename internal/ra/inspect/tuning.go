package inspect

import (
	"slices"
	"strings"

	"mainstay/doctor/inspection"
)

// isTuning selects the settings that change how fast a service works. Limits on memory, files and
// database connections are not among them, because too low a value makes it fail.
func isTuning(name string) bool {
	return slices.Contains([]string{
		// nginx, Apache and HAProxy
		"worker_processes", "worker_connections", "worker_cpu_affinity", "worker_priority", "startservers",
		"minsparethreads", "maxsparethreads", "minspareservers", "maxspareservers", "threadsperchild",
		"maxrequestworkers", "nbthread", "cpu_map",
		// PostgreSQL
		"random_page_cost", "seq_page_cost", "effective_io_concurrency", "max_parallel_workers", "wal_buffers",
		"max_parallel_workers_per_gather", "checkpoint_completion_target", "recovery_min_apply_delay",
		// MariaDB, MySQL and Redis
		"innodb_io_capacity", "innodb_io_capacity_max", "innodb_read_io_threads", "innodb_write_io_threads",
		"thread_cache_size", "key_buffer_size", "slave_parallel_threads", "wsrep_slave_threads", "io_threads", "hz",
		// systemd
		"nice", "cpuweight", "ioweight", "cpuquota",
	}, name)
}

// digestUntuned returns inspection.Trait.Untuned for a file's settings, which are one to a line.
func (e *exam) digestUntuned(settings string) string {
	var rest strings.Builder
	hasOthers := false
	for line := range strings.Lines(settings) {
		name, _, _ := strings.Cut(line, " ")
		if !isTuning(settingName([]string{name})) {
			rest.WriteString(line)
			hasOthers = hasOthers || !strings.HasPrefix(line, "[")
		}
	}
	switch {
	case rest.Len() == len(settings):
		return ""
	case !hasOthers:
		return inspection.Empty
	}
	return digest(e.neutralize(rest.String()))
}
