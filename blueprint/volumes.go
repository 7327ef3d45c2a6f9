package blueprint

import (
	"slices"
	"strings"

	"mainstay/conf"
)

// configureBackends enables the description's volume backends next to the operator's own. Each has
// the same host name on all controllers, so that its volumes follow cinder-volume.
func (s *site) configureBackends(f *ini) {
	pool, export := s.Storage.Volumes, s.Storage.NFS
	f.setListed("DEFAULT", "enabled_backends", cephBackend, pool.isSet())
	f.setListed("DEFAULT", "enabled_backends", nfsBackend, export != "")
	if !pool.isSet() && export == "" {
		return
	}
	if hasPlaceholderBackend(f, s.machine) {
		f.setListed("DEFAULT", "enabled_backends", "lvm", false)
	}
	f.apply(" = ", s.client("nova", "nova")) // Nova accepts the event about an extended volume only from a service
	if pool.isSet() {
		f.apply(" = ", in(cephBackend, "volume_driver", "cinder.volume.drivers.rbd.RBDDriver", "backend_host", commonHost,
			"rbd_cluster_name", cephCluster("cinder"), "rbd_ceph_conf", cephConfig("cinder"), "rbd_pool", pool.Name,
			"rbd_user", pool.User, "rbd_secret_uuid", pool.secretUUID()),
			unset(in(cephBackend, "volume_backend_name", "ceph", "report_discard_supported", "true")))
	}
	if host, path, found := strings.Cut(export, ":"); found {
		f.apply(" = ", in(nfsBackend, "volume_driver", "cinder.volume.drivers.nfs.NfsDriver", "backend_host", commonHost, "nas_host", host, "nas_share_path", path),
			// The IDs of the users cinder and libvirt-qemu differ between Debian hosts.
			unset(in(nfsBackend, "volume_backend_name", "nfs", "nas_secure_file_operations", "false", "nas_secure_file_permissions", "false")))
	}
}

// hasPlaceholderBackend reports whether the backend "lvm" is still as Debian's package left it, on
// a machine without a volume group.
func hasPlaceholderBackend(f *ini, m Machine) bool {
	driver, _ := f.get("lvm", "volume_driver")
	group, _ := f.get("lvm", "volume_group")
	return strings.HasSuffix(driver, ".LVMVolumeDriver") && (group == "" || group == "pkgosvg0" && !m.CinderVolumeGroup)
}

// ReviewBackends warns if Cinder could not create a volume. config is the text of its files, in the
// order in which it reads them.
func (c *Cloud) ReviewBackends(config string, m Machine) []conf.Problem {
	f := readINI(config)
	enabled, _ := f.get("DEFAULT", "enabled_backends")
	if !c.Has("cinder") || slices.ContainsFunc(splitList(enabled), func(name string) bool { return name != "lvm" || !hasPlaceholderBackend(f, m) }) {
		return nil
	}
	return []conf.Problem{c.problemAt(conf.Warning, "volumes", "add \"volumes: ceph\" or \"volumes: nfs HOST:/EXPORT\", configure a backend in "+cinderConf+", or omit cinder from the services",
		"Cinder has no storage backend, so it cannot create volumes")}
}
