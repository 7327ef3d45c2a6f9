package inspect

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"mainstay/doctor/inspection"
	"mainstay/internal/host/sandbox"
	"mainstay/internal/text/directive"
)

// differsAmongReplicas selects the settings that identify a replica, follow its role, or are sized
// for its machine. Lines that only open a section go with them.
func differsAmongReplicas(words []string) bool {
	name := settingName(words)
	return strings.HasPrefix(name, "[") || slices.Contains([]string{
		// PostgreSQL
		"primary_conninfo", "primary_slot_name", "cluster_name", "listen_addresses", "synchronous_standby_names", "restore_command", "archive_command",
		"archive_cleanup_command", "recovery_target_timeline", "recovery_end_command", "hot_standby_feedback", "external_pid_file", "include", "include_if_exists",
		"shared_buffers", "effective_cache_size", "work_mem", "maintenance_work_mem",
		// MariaDB and MySQL
		"server_id", "gtid_domain_id", "report_host", "bind_address", "log_basename", "relay_log", "relay_log_index", "read_only", "auto_increment_offset",
		"wsrep_node_name", "wsrep_node_address", "wsrep_node_incoming_address", "wsrep_sst_receive_address", "wsrep_sst_donor", "wsrep_cluster_address",
		"wsrep_provider_options", "innodb_buffer_pool_size",
		// Redis, which also appends the last three when it rewrites its file
		"replicaof", "slaveof", "bind", "replica_announce_ip", "slave_announce_ip", "replica_priority", "slave_priority", "user", "save", "latency_tracking_info_percentiles",
	}, name)
}

// examineDebianPostgres takes the arguments of pg_ctlcluster.
func (e *exam) examineDebianPostgres(args []string) {
	args = slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return strings.HasPrefix(arg, "-") })
	version, name, _ := strings.Cut(strings.Join(args[:max(len(args)-1, 0)], "-"), "-")
	dir := filepath.Join("/etc/postgresql", version, name)
	// The program runs the server as the owner of its files.
	if f := e.needFile(dir + "/postgresql.conf"); f.isFile() && e.runAs(e.findOwner(f)) {
		e.examinePostgres("/usr/lib/postgresql/"+version+"/bin", dir, "", "")
	} else {
		e.result.Partial = true
	}
}

func (e *exam) findOwner(f found) string {
	for _, fields := range e.readDatabase("passwd") {
		if uid := f.info.Sys().(*syscall.Stat_t).Uid; uid != 0 && (entry{fields: fields}).number(2) == int(uid) {
			return fields[0]
		}
	}
	return "postgres"
}

// examinePostgres takes the directory that the server gets with -D. The other arguments are optional.
func (e *exam) examinePostgres(binDir, dir, config, port string) {
	server := filepath.Join(binDir, "postgres")
	if e.walk(server).state == present { // pg_ctl may be a wrapper
		server = e.needDaemon(server)
	} else if server = ""; strings.HasPrefix(binDir, "/usr/lib/postgresql/") {
		e.needProgram(filepath.Join(binDir, "postgres"))
	}
	config = cmp.Or(config, filepath.Join(dir, "postgresql.conf"))
	settings := map[string]string{"data_directory": dir, "port": "5432", "hba_file": filepath.Join(dir, "pg_hba.conf")}
	form := &format{split: directive.Assignments, isPerNode: differsAmongReplicas}
	form.visit = func(file string, words []string) {
		switch name, value := settingName(words), words[len(words)-1]; name {
		case "include", "include_if_exists":
			e.include(filepath.Dir(file), value, form)
		case "include_dir":
			e.include(filepath.Dir(file), value+"/*.conf", form)
		default:
			settings[name] = value
		}
	}
	if e.needFile(config).state != present {
		e.result.Partial = true
		return
	}
	e.readConfig(config, form)
	data := settings["data_directory"]
	e.readConfig(filepath.Join(data, "postgresql.auto.conf"), form)
	e.indirect = e.find(config).shared
	defer func() { e.indirect = false }()
	if f := e.needDirectory(data, unix.W_OK); f.isDir() {
		if e.needFile(filepath.Join(data, "PG_VERSION")); f.info.Mode().Perm()&0o027 != 0 {
			e.lack(data, "PostgreSQL refuses the permissions of %s (%04o)", data, f.info.Mode().Perm())
		}
	}
	e.needFile(settings["hba_file"])
	e.examineHBA(settings["hba_file"])
	e.noteModules(filepath.Join(binDir, "../lib"))
	if settings["ssl"] == "on" {
		e.noteCertificate(resolve(data, cmp.Or(settings["ssl_cert_file"], "server.crt")))
		e.needFile(resolve(data, cmp.Or(settings["ssl_key_file"], "server.key")))
	}
	for _, name := range strings.FieldsFunc(settings["shared_preload_libraries"], func(c rune) bool { return c == ',' || c == ' ' }) {
		if lib := filepath.Join(binDir, "../lib"); !strings.ContainsAny(name, `/."`) && settings["dynamic_library_path"] == "" && e.walk(lib+"/plpgsql.so").isFile() {
			e.needFile(filepath.Join(lib, name+".so"))
		}
	}
	e.needFreePort("127.0.0.1:" + cmp.Or(port, settings["port"]))
	// With -C the server reads its configuration, prints one setting and exits.
	e.testConfig(command{args: []string{server, "-C", "port", "-D", dir, "-c", "config_file=" + config}})
}

// examineHBA compares the rules for replication only by whom they admit from other hosts. Their
// addresses differ, because a replica must refuse replication from itself.
func (e *exam) examineHBA(path string) {
	isReplication := func(words []string) bool { return slices.Contains(words, "replication") }
	var users []string
	e.readConfig(path, &format{split: directive.Lines, isPerNode: isReplication, visit: func(_ string, words []string) {
		if len(words) >= 5 && isReplication(words) && strings.HasPrefix(words[0], "host") && !slices.Contains(words, "reject") &&
			!slices.Contains([]string{"127.0.0.1/32", "::1/128", "localhost", "samehost"}, words[3]) {
			users = append(users, words[2])
		}
	}})
	if slices.Sort(users); e.Promotable && !e.result.Partial && !e.indirect {
		e.addTrait(inspection.Trait{Kind: inspection.Config, Name: "the list of replication users in " + path, Value: digest(slices.Compact(users))})
	}
}

// noteModules records which libraries of extensions are installed. The server loads them only when a
// query needs them, so it starts without them.
func (e *exam) noteModules(dir string) {
	if e.walk(dir + "/plpgsql.so").isFile() {
		names, _ := e.glob(dir + "/*.so")
		e.mark(false, names)
		e.addTrait(inspection.Trait{Kind: inspection.Config, Name: dir, Value: digest(names)})
	}
}

// examineMySQL takes optional paths.
func (e *exam) examineMySQL(program, config, data string) {
	settings, isServer := map[string]string{"port": "3306", "datadir": "/var/lib/mysql"}, false
	form := &format{split: directive.Assignments, isPerNode: differsAmongReplicas}
	form.visit = func(_ string, words []string) {
		switch name, value := settingName(words), words[len(words)-1]; {
		case name == "!include":
			e.include("/", value, form)
		case name == "!includedir":
			e.include(value, "*.cnf", form)
		case strings.HasPrefix(name, "["):
			isServer = slices.Contains([]string{"[mysqld]", "[server]", "[mariadb]", "[mariadbd]", "[galera]"}, name)
		case isServer:
			settings[name] = value
		}
	}
	files, test := []string{"/etc/my.cnf", "/etc/mysql/my.cnf"}, []string(nil)
	if config != "" {
		e.asRoot(func() { e.needFile(config) })
		files, test = []string{config}, []string{"--defaults-file=" + config}
	}
	for _, path := range files {
		e.readConfig(path, form)
	}
	if strings.HasSuffix(program, "safe") {
		// RHEL keeps the server in the libexec beside the wrapper's directory, and not in PATH.
		libexec := filepath.Join(filepath.Dir(e.walk(program).path), "../libexec")
		program = e.needDaemon(e.firstPresent(libexec+"/mariadbd", libexec+"/mysqld",
			cmp.Or(e.lookPath("mariadbd"), "mysqld")))
	}
	if e.result.Partial {
		return
	}
	e.indirect = e.find(config).shared
	defer func() { e.indirect = false }()
	if e.Params["enable_creation"] == "" {
		e.needDirectory(cmp.Or(data, settings["datadir"]), unix.W_OK)
	}
	if provider := settings["wsrep_provider"]; filepath.IsAbs(provider) {
		e.noteProgram(provider, e.needFile(provider))
	}
	if _, offline := settings["skip_networking"]; !offline && !strings.Contains(e.Params["additional_parameters"], "--port") {
		e.needFreePort(cmp.Or(settings["bind_address"], "*") + ":" + settings["port"])
	}
	if e.Agent.Class == "ocf" && settings["wsrep_provider"] != "" { // Galera's agents pass the address
		test = append(test, "--wsrep-cluster-address=gcomm://")
	}
	// With --help the server checks its options and exits. It would also open the data directory.
	if filepath.Base(e.walk(program).path) == "mariadbd" {
		e.testConfig(command{preamble: "exec >/dev/null; ", args: slices.Concat([]string{program}, test,
			[]string{"--help", "--verbose", "--datadir=" + sandbox.TempDir, "--skip-log-error"}),
			isArtifact: func(output string) bool { return e.rejectsPluginOption(output, settings["plugin_dir"]) }})
	}
}

// rejectsPluginOption reports whether MariaDB has rejected only options that may belong to installed
// plugins. Without its data directory, it does not know which ones INSTALL PLUGIN has loaded.
func (e *exam) rejectsPluginOption(output, pluginDir string) bool {
	var plugins []string
	for _, dir := range []string{cmp.Or(pluginDir, "/usr/lib/mysql/plugin"), "/usr/lib64/mariadb/plugin"} {
		files, _ := e.glob(filepath.Join(dir, "*.so"))
		for _, file := range files {
			name := strings.TrimSuffix(filepath.Base(file), ".so")
			plugins = append(plugins, strings.TrimPrefix(strings.TrimPrefix(name, "ha_"), "auth_"))
		}
	}
	rejected := regexp.MustCompile(`unknown (?:variable '|option '--)([\w-]+)`).FindAllStringSubmatch(output, -1)
	return len(rejected) > 0 && !slices.ContainsFunc(rejected, func(m []string) bool {
		name := strings.ReplaceAll(m[1], "-", "_") + "_"
		return !slices.ContainsFunc(plugins, func(plugin string) bool { return strings.HasPrefix(name, plugin+"_") })
	})
}

// examineRedis has no test to run: Redis can check its configuration only by starting.
func (e *exam) examineRedis(config, port string) {
	settings := map[string]string{"port": "6379", "bind": "*"}
	form := &format{split: directive.Lines, isPerNode: differsAmongReplicas}
	form.visit = func(_ string, words []string) {
		switch name := settingName(words); {
		case len(words) < 2:
		case name == "include":
			e.include("/", words[1], form)
		case name == "loadmodule":
			e.needFile(words[1])
		default:
			settings[name] = words[1]
		}
	}
	e.needFile(config)
	if e.readConfig(config, form); e.result.Partial {
		return
	}
	e.indirect = e.find(config).shared
	defer func() { e.indirect = false }()
	if e.Agent.Class == "ocf" { // the agent corrects the owners
		e.user = account{name: "root"}
	}
	e.needDirectory(settings["dir"], unix.W_OK)
	e.needOutput(settings["logfile"])
	e.needFreePort(settings["bind"] + ":" + cmp.Or(port, settings["port"]))
}
