package blueprint

import (
	"slices"
	"strings"

	"mainstay/conf"
)

// serverGroups are the sections that mariadbd reads.
var serverGroups = []string{"server", "mysqld", "mariadb", "mariadbd", "galera"}

// placed is a setting with its place; the last one counts, in whichever file.
type placed struct {
	value string
	at    Source
	line  int
}

// database checks MariaDB's files together, in the order in which the server reads them.
func (c *checker) database(files []Source) {
	set := map[string]placed{}
	for _, at := range files {
		f := readINI(at.Text)
		for i, l := range f.lines {
			if l.kind == entry && slices.Contains(serverGroups, strings.ToLower(l.section)) {
				set[l.key] = placed{strings.Trim(f.value(i), `"'`), at, i + 1}
			}
		}
	}
	cluster, ok := set["wsrep_cluster_address"]
	if !ok {
		return // a server by itself
	}
	say := func(key string, sev conf.Severity, remedy, does string) {
		s := set[key]
		if s.at.Path == "" {
			s = cluster
		}
		c.say(s.at, s.line, sev, key, remedy, "%s", does)
	}
	c.members(cluster)
	if on := set["wsrep_on"].value; !slices.Contains([]string{"on", "1", "true"}, strings.ToLower(on)) {
		say("wsrep_on", conf.Error, "set wsrep_on = ON", "the server does not join the Galera cluster")
	}
	if p := set["wsrep_provider"].value; p == "" || p == "none" {
		say("wsrep_provider", conf.Error, "set wsrep_provider = /usr/lib/galera/libgalera_smm.so", "replication is disabled without a provider")
	}
	switch at := set["bind_address"].value; at {
	case "127.0.0.1", "localhost", "::1":
		say("bind_address", conf.Error, "set bind-address to this node's own address", "the server is reachable only from this node")
	case "", "*", "0.0.0.0", "::":
		if b := c.bound(3306); b != nil {
			say("bind_address", conf.Error, "set bind-address to this node's own address", "MariaDB listens on all addresses and HAProxy on "+b.address+":3306, so whichever starts second fails")
		}
	}
	if v, ok := set["binlog_format"]; ok && !strings.EqualFold(v.value, "row") {
		say("binlog_format", conf.Error, "set binlog_format = ROW", "Galera supports only row-based replication")
	}
	if v, ok := set["innodb_autoinc_lock_mode"]; !ok || v.value != "2" {
		say("innodb_autoinc_lock_mode", conf.Warning, "set innodb_autoinc_lock_mode = 2", "inserts on different Galera nodes can deadlock")
	}
	if v := set["wsrep_sst_method"].value; strings.HasPrefix(v, "xtrabackup") || v == "mysqldump" {
		say("wsrep_sst_method", conf.Error, "use rsync, or mariabackup (package mariadb-backup)", v+" does not work with this version of MariaDB, so a node that was offline cannot rejoin")
	}
}

// members judges the list of the cluster's servers.
func (c *checker) members(at placed) {
	list, ok := strings.CutPrefix(at.value, "gcomm://")
	list, _, _ = strings.Cut(list, "?")
	const key = "wsrep_cluster_address"
	switch {
	case !ok:
		c.say(at.at, at.line, conf.Error, key, "use gcomm://ADDRESS1,ADDRESS2,ADDRESS3", "invalid cluster address %q", at.value)
		return
	case strings.Trim(list, ", ") == "":
		c.say(at.at, at.line, conf.Error, key, "list all Galera nodes: gcomm://ADDRESS1,ADDRESS2,ADDRESS3", "an empty list bootstraps a new cluster at every start, so the data diverges from the other nodes")
		return
	}
	have := map[string]bool{}
	for _, m := range strings.Split(list, ",") {
		host, _ := cutPort(strings.TrimSpace(m))
		have[host] = true
	}
	var missing []string
	for _, s := range c.servers {
		if !have[s] && !slices.Contains(missing, s) {
			missing = append(missing, s)
		}
	}
	if len(missing) > 0 {
		c.say(at.at, at.line, conf.Error, key, "list all Galera nodes, and use the same list on every node", "the list omits %s, which HAProxy uses; this server cannot join the cluster if only an omitted server is running", strings.Join(missing, " and "))
	} else if len(have) == 1 {
		c.say(at.at, at.line, conf.Warning, key, "list all Galera nodes, and use the same list on every node", "the server can join the cluster only while %s is up", strings.Trim(list, ", "))
	}
}
