package blueprint

import (
	"slices"
	"strings"

	"mainstay/conf"
)

// The name of Glance's store in the cloud's Swift, and the file with its credentials. Glance saves
// the name with each image.
const (
	swiftStore      = "objects"
	swiftStoreLogin = "/etc/glance/swift-store.conf"
)

const (
	glancePort    = 9292
	glanceConf    = "/etc/glance/glance-api.conf"
	defaultImages = "/var/lib/glance/images"
)

func glanceService() service {
	api := program{"glance", glanceConf}.api("glance-api", "Glance, the image service", glancePort, "/healthcheck", "/v2/images?limit=1",
		frontend{name: "glance", quick: true, bulk: true})
	return service{name: "glance", databases: []string{"glance"}, kind: "image", daemons: []Daemon{api}, files: glance,
		credentials: usualCredentials("glance", glanceConf),
		steps: func(*site) []Step {
			return []Step{
				stepAs("glance", "migrate the glance database", "glance-manage", "db_sync").migrating("glance"),
			}
		}}
}

// readImages reads "DIRECTORY", "swift [DIRECTORY]" or "ceph [POOL] [client.USER] [DIRECTORY]".
func (r *reader) readImages(p conf.Pair) {
	words := splitList(p.Value)
	if len(words) > 0 && isBackend(words[0], "ceph") {
		if last := words[len(words)-1]; strings.HasPrefix(last, "/") {
			r.cloud.Images, words = r.path(conf.Pair{Name: p.Name, Value: last, Line: p.Line}), words[:len(words)-1]
		}
		r.cloud.Storage.Images = r.readPool(p, words[1:], "images")
		return
	}
	if len(words) > 0 && strings.EqualFold(words[0], "swift") {
		r.cloud.SwiftImages, p.Value = true, strings.Join(words[1:], " ")
		if p.Value == "" {
			return
		}
	}
	r.cloud.Images = r.path(p)
}

// HasImageDirectory reports whether the description names a directory for images.
func (c *Cloud) HasImageDirectory() bool { return c.Images != defaultImages }

func glance(s *site) []File {
	directory := in("images", "filesystem_store_datadir", s.Images)
	if (s.SwiftImages || s.Storage.Images.isSet()) && s.Images == defaultImages { // earlier images stay where they are
		directory = unset(directory)
	}
	config := lines(glanceConf, "root:glance", 0o640, " = ",
		in("DEFAULT", "bind_host", s.listens()), s.processes("DEFAULT", "workers"), s.bus(),
		unset(in("DEFAULT", "enabled_backends", "images:file")),
		unset(in("glance_store", "default_backend", "images")), directory,
		s.sql("database", "glance", "glance"), s.tokens("glance"), s.optionalClients(), s.importSettings(),
		in("paste_deploy", "flavor", "keystone"),
		in("oslo_middleware", "enable_proxy_headers_parsing", "true"))
	files := s.controllerCephFiles("glance", "glance-api", s.Storage.Images)
	if !s.Has("swift") {
		return append(files, amend(config, s.selectStore))
	}
	// The store is enabled even while it is not the default, so that its images stay readable.
	login := lines(swiftStoreLogin, "root:glance", 0o640, " = ", in(swiftStore, "auth_version", "3", "auth_address", s.inner(keystonePort)+"/v3",
		"user", "service:"+s.ActingUser("glance"),
		"key", escapePercent(s.secrets.Of("glance")), "user_domain_id", "default", "project_domain_id", "default"))
	login.Secret = true
	return append(files, login, amend(amend(config, s.enableSwiftStore), s.selectStore))
}

// importSettings let a controller forward an image's import to the one that has staged its data.
func (s *site) importSettings() []setting {
	if s.release() < Epoxy {
		return nil
	}
	return in("DEFAULT", "worker_self_reference_url", formatURL(false, s.listens(), glancePort))
}

func (s *site) enableSwiftStore(f *ini) {
	stores, _ := f.get("DEFAULT", "enabled_backends")
	if !slices.Contains(splitList(stores), swiftStore+":swift") {
		f.set("DEFAULT", "enabled_backends", strings.TrimPrefix(stores+", "+swiftStore+":swift", ", "), " = ")
	}
	for _, option := range in(swiftStore, "swift_store_config_file", swiftStoreLogin, "default_swift_reference", swiftStore,
		"swift_store_endpoint_type", "internalURL", "swift_store_region", s.Region, "swift_store_create_container_on_put", "true",
		// Swift finds an image's segments in the container's listing, which is incomplete on a node
		// that was down during the upload. With a container per image, that node has no listing at
		// all, and the proxy asks another one.
		"swift_store_multiple_containers_seed", "32") {
		f.set(option.section, option.key, option.value, " = ")
	}
}

// selectStore sets the store for new images. Unless the description names one, an operator's own choice stays.
func (s *site) selectStore(f *ini) {
	current, _ := f.get("glance_store", "default_backend")
	login, _ := f.get(current, "swift_store_config_file")
	if s.SwiftImages {
		f.set("glance_store", "default_backend", swiftStore, " = ")
	} else if login == swiftStoreLogin {
		f.set("glance_store", "default_backend", "images", " = ")
	}
	s.configureCephStore(f)
}
