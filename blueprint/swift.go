package blueprint

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mainstay/conf"
	"mainstay/internal/pure/exposure"
)

const (
	swiftProxyPort = 8080
	swiftRsyncPort = 6203 // not 873, which may belong to the operator's own rsync daemon
	defaultObjects = "/srv/node"
	swiftLogin     = "/etc/swift/keystone-authtoken.conf" // proxy-server.conf is world-readable
)

// swiftServer is one of Swift's three storage servers.
type swiftServer struct {
	kind    string
	port    int
	helpers []string // background daemons
	unused  []string // Debian enables these at boot, too
}

func swiftServers() []swiftServer {
	return []swiftServer{
		{"account", 6202, []string{"replicator", "auditor", "reaper"}, nil},
		{"container", 6201, []string{"replicator", "auditor", "updater"}, []string{"reconciler", "sharder", "sync"}},
		{"object", 6200, []string{"replicator", "auditor", "updater"}, []string{"reconstructor"}},
	}
}

func (s swiftServer) daemon() Daemon {
	name := "swift-" + s.kind
	d := program{"swift", "/etc/swift/" + s.kind + "-server.conf"}.daemon(name, "Swift's "+s.kind+" server")
	d.Program, d.ConfigFlag, d.Port, d.HealthPath = name+"-server", PositionalConfig, s.port, "/healthcheck"
	for _, helper := range s.helpers {
		d.Units = append(d.Units, name+"-"+helper)
	}
	for _, helper := range s.unused {
		d.otherUnits = append(d.otherUnits, name+"-"+helper)
	}
	return d
}

func swiftService() service {
	daemons := []Daemon{{Agent: "swift-rsync", Title: "The rsync daemon for Swift's replicators", Units: []string{"swift-rsync"}, generatedUnit: true,
		Program: "rsync", User: "swift", Args: []string{"--daemon", "--no-detach"}, Config: "/etc/swift/rsyncd.conf", ConfigFlag: "--config=", packages: []string{"swift"}}}
	for _, server := range swiftServers() {
		daemons = append(daemons, server.daemon())
	}
	proxy := swiftServer{kind: "proxy", port: swiftProxyPort}.daemon()
	proxy.frontend, proxy.packages = &frontend{name: "swift", bulk: true}, []string{"swift-proxy", "python3-keystonemiddleware", "python3-swiftclient"}
	return service{name: "swift", optional: true, kind: "object-store", path: "/v1/AUTH_%(project_id)s",
		credentials: []Credential{userCredential("swift", swiftLogin, "keystone_authtoken"),
			{Name: "swift.prefix", store: inStoredData}, {Name: "swift.suffix", store: inStoredData}},
		listeners: listenOn(onService, exposure.Owner{Unit: "swift-rsync"}, swiftRsyncPort),
		daemons:   append(daemons, proxy), files: swift,
		// Starting all of Swift's daemons at once can starve the node's other services.
		constraints: func(w *writer) {
			w.line("order swift-in-turn Optional: swift-account-clone swift-container-clone swift-object-clone swift-proxy-clone symmetrical=false")
		}}
}

// checkSwift validates the keys that concern Swift.
func (r *reader) checkSwift(seen map[string]int) {
	const add = "add swift to the key \"services\""
	switch c := r.cloud; {
	case c.Has("swift"):
	case c.SwiftImages:
		r.fail(seen["images"], "images", add, "the cloud has no Swift")
	case seen["objects"] > 0:
		r.fail(seen["objects"], "objects", add+", or delete this line", "not used without Swift")
	}
}

func (r *reader) readObjects(p conf.Pair) {
	r.cloud.Objects = r.path(p)
	if p.Value == "/" || strings.HasPrefix(r.cloud.Objects, "/dev/") {
		r.fail(p.Line, p.Name, "mount the disk through /etc/fstab, and specify its mount point, such as "+defaultObjects, "%s is not a directory that Swift can use", p.Value)
	}
}

func (s *site) objects() string { return cmp.Or(s.Objects, defaultObjects) }

func swift(s *site) []File {
	hashes := lines("/etc/swift/swift.conf", "root:root", 0o644, " = ", in("swift-hash",
		"swift_hash_path_prefix", escapePercent(s.secrets.Of("swift.prefix")), "swift_hash_path_suffix", escapePercent(s.secrets.Of("swift.suffix"))))
	hashes = protect(hashes, "swift-hash", []string{"swift_hash_path_prefix", "swift_hash_path_suffix"}, "changeme",
		"Swift would no longer find its objects", "put the current values in the passwords file, as swift.prefix and swift.suffix")
	out := slices.Concat([]File{hashes}, s.readOnlyBy(swiftRsync(s), "swift-rsync"), s.readOnlyBy(swiftProxy(s), "swift-proxy"))
	for _, server := range swiftServers() {
		out = append(append(out, ringFile(s, server)), s.readOnlyBy(swiftStorage(s, server), "swift-"+server.kind)...)
	}
	return out
}

// escapePercent quotes a value for Python's configparser.
func escapePercent(value string) string { return strings.ReplaceAll(value, "%", "%%") }

func swiftStorage(s *site, server swiftServer) []File {
	config := lines("/etc/swift/"+server.kind+"-server.conf", "root:root", 0o644, " = ",
		in("DEFAULT", "bind_ip", s.listens(), "bind_port", strconv.Itoa(server.port), "workers", strconv.Itoa(s.workers()), "devices", s.objects(), "mount_check", "false"),
		in(server.kind+"-replicator", "rsync_module", fmt.Sprintf("rsync://{replication_ip}:%d/swift", swiftRsyncPort)))
	config = protect(config, "DEFAULT", []string{"devices"}, "", "Swift would no longer find this node's data",
		"put the node in standby, move the data to "+s.objects()+", and set devices in the file to match")
	// A disk that fails to mount must not be replaced by a directory of the root file system.
	return []File{config, unitFile("swift-"+server.kind+".service.d/openstack.conf", fmt.Sprintf(`[Unit]
RequiresMountsFor=%[1]s

[Service]
ExecStartPre=+/usr/bin/install -d -m 750 -o swift -g swift %[1]s
`, s.objects()+"/"+ringDeviceName))}
}

func swiftRsync(s *site) []File {
	config := whole("/etc/swift/rsyncd.conf", "root:root", 0o644, fmt.Sprintf(generated+`address = %s
port = %d
use chroot = no
reverse lookup = no
hosts allow = %s

[swift]
path = %s
read only = no
`, s.listens(), swiftRsyncPort, strings.Join(s.caches(), " "), s.objects()))
	return []File{config, unitFile("swift-rsync.service", `[Unit]
Description=rsync daemon for Swift's replicators

[Service]
User=swift
Group=swift
ExecStart=/usr/bin/rsync --daemon --no-detach --config=/etc/swift/rsyncd.conf
SuccessExitStatus=20
NoNewPrivileges=yes
`)}
}

// swiftPipeline replaces Debian's, whose tempauth accepts well-known passwords.
const swiftPipeline = "catch_errors gatekeeper healthcheck proxy-logging cache listing_formats bulk tempurl ratelimit authtoken keystoneauth " +
	"copy container-quotas account-quotas slo dlo versioned_writes symlink proxy-logging proxy-server"

func swiftProxy(s *site) []File {
	config := lines("/etc/swift/proxy-server.conf", "root:root", 0o644, " = ",
		in("DEFAULT", "bind_ip", s.listens(), "bind_port", strconv.Itoa(swiftProxyPort), "workers", strconv.Itoa(s.workers())),
		in("app:proxy-server", "account_autocreate", "true"),
		// A read does not wait for a dead node. By default, a node that has returned is avoided
		// for another minute, in which a second failure would stop all writes.
		unset(in("app:proxy-server", "concurrent_gets", "true", "error_suppression_interval", "5")),
		// With a cache per node, one proxy would deny a container that another has just created.
		in("filter:cache", "memcache_servers", strings.Join(s.caches(), ":11211,")+":11211"),
		unset(in("filter:cache", "io_timeout", "0.5", "error_suppression_limit", "2")),
		in("filter:authtoken", "paste.filter_factory", "keystonemiddleware.auth_token:filter_factory", "oslo_config_project", "swift", "oslo_config_file", swiftLogin),
		in("filter:keystoneauth", "use", "egg:swift#keystoneauth"), unset(in("filter:keystoneauth", "operator_roles", "admin, member")))
	config = amend(config, func(f *ini) {
		pipeline, _ := f.get("pipeline:main", "pipeline")
		if filters := strings.Fields(pipeline); !slices.Contains(filters, "keystoneauth") || slices.Contains(filters, "tempauth") {
			f.set("pipeline:main", "pipeline", swiftPipeline, " = ")
		}
	})
	return []File{config, lines(swiftLogin, "root:swift", 0o640, " = ", s.tokens("swift"),
		// Public containers and temporary URLs need no token.
		in("keystone_authtoken", "delay_auth_decision", "true", "include_service_catalog", "false"),
		// The services share their cache of validated tokens, and Heat and Nova need the catalog in it.
		// Signed entries have keys of their own.
		in("keystone_authtoken", "memcache_security_strategy", "MAC", "memcache_secret_key", s.secrets.inFile("swift.cache")),
		s.encryptCachedTokens("swift.cache"))}
}
