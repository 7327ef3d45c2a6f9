package blueprint

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
)

// cephCluster is the name under which a service knows the Ceph cluster. Each service has files of
// its own, so that it cannot read another's key, and /etc/ceph/ceph.conf remains the operator's.
func cephCluster(service string) string { return "openstack-" + service }

func cephConfig(service string) string { return "/etc/ceph/" + cephCluster(service) + ".conf" }

// cephClientFiles returns the keyring and the ceph.conf with which a service uses a pool.
func (s *site) cephClientFiles(service string, p Pool) []BundleFile {
	if !p.isSet() {
		return nil
	}
	access := s.secrets.Ceph.grant(p)
	// If Glance gives up on Ceph while it starts, it serves requests but refuses uploads until its
	// next restart. It must wait for longer than the cluster does, which then starts it again.
	if service == "glance" && !strings.Contains(access.Config, "\nclient_mount_timeout ") {
		access.Config += "client_mount_timeout = 600\n"
	}
	keyring := fmt.Sprintf("/etc/ceph/%s.client.%s.keyring", cephCluster(service), p.User) // os-brick derives this name
	return []BundleFile{
		{Path: keyring, Owner: "root:" + service, Mode: 0o640, Secret: true, Restart: true, Text: fmt.Sprintf("[client.%s]\nkey = %s\n", p.User, access.Key)},
		{Path: cephConfig(service), Owner: "root:" + service, Mode: 0o640, Restart: true, Text: generated + access.Config + "keyring = " + keyring + "\n"},
	}
}

// controllerCephFiles is cephClientFiles for the agent of a controller.
func (s *site) controllerCephFiles(service, agent string, p Pool) []File {
	var files []File
	for _, b := range s.cephClientFiles(service, p) {
		b.Restart = false
		files = append(files, b.toFile())
	}
	return s.readOnlyBy(files, agent)
}

// configureCephStore makes Ceph Glance's store for new images. The other stores stay enabled, so
// that their images remain readable.
func (s *site) configureCephStore(f *ini) {
	p := s.Storage.Images
	f.setListed("DEFAULT", "enabled_backends", cephBackend+":rbd", p.isSet())
	if !p.isSet() {
		if current, _ := f.get("glance_store", "default_backend"); current == cephBackend {
			f.set("glance_store", "default_backend", "images", " = ")
		}
		return
	}
	f.apply(" = ", in("glance_store", "default_backend", cephBackend),
		in(cephBackend, "rbd_store_ceph_conf", cephConfig("glance"), "rbd_store_user", p.User, "rbd_store_pool", p.Name))
	if s.Storage.Volumes.isSet() || s.Storage.Disks.isSet() { // with its location, they clone an image instead of copying it
		f.apply(" = ", unset(in("DEFAULT", "show_image_direct_url", "true")))
	}
}

// secretUUID identifies a user's key in libvirt. It is the same on all hosts, because a migrating
// instance refers to it.
func (p Pool) secretUUID() string {
	id := sha256.Sum256([]byte("mainstay " + p.FSID + " " + p.User))
	id[6], id[8] = id[6]&0x0f|0x80, id[8]&0x3f|0x80 // version 8 of RFC 9562
	return fmt.Sprintf("%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:16])
}

// libvirtSecretFiles store the keys with which QEMU opens volumes and disks. Unlike virsh, files
// also work in an image, and keep the keys out of command lines.
func (s *site) libvirtSecretFiles() (files []BundleFile) {
	for _, use := range s.listPoolUses() {
		p := *use.pool
		path := "/etc/libvirt/secrets/" + p.secretUUID()
		if use.service == "glance" || !s.Has(use.service) || len(files) > 0 && files[0].Path == path+".base64" {
			continue
		}
		definition := fmt.Sprintf("<secret ephemeral='no' private='yes'>\n  <uuid>%s</uuid>\n  <usage type='ceph'>\n    <name>mainstay client.%s %s</name>\n  </usage>\n</secret>\n",
			p.secretUUID(), p.User, p.FSID)
		files = append(files,
			BundleFile{Path: path + ".base64", Owner: "root:root", Mode: 0o600, Secret: true, Text: s.secrets.Ceph.Keys[p.User], Finally: restartLibvirt()},
			BundleFile{Path: path + ".xml", Owner: "root:root", Mode: 0o600, Secret: true, Text: definition, Finally: restartLibvirt()})
	}
	return files
}

// restartLibvirt does not affect running instances.
func restartLibvirt() []string { return []string{"systemctl", "try-restart", "libvirtd.service"} }

// diskSettings tell nova-compute where to keep the disks of instances.
func (s *site) diskSettings() []setting {
	p := s.Storage.Disks
	settings := in("libvirt", "images_type", "rbd", "images_rbd_pool", p.Name, "images_rbd_ceph_conf", cephConfig("nova"),
		"rbd_user", p.User, "rbd_secret_uuid", p.secretUUID())
	switch {
	case p.isSet():
		return slices.Concat(settings, unset(in("libvirt", "hw_disk_discard", "unmap")),
			// The directory that an evacuation leaves would keep the instance from migrating back.
			unset(in("workarounds", "ensure_libvirt_rbd_instance_dir_cleanup", "true")))
	case s.Storage.HadDisks:
		return removed(settings)
	}
	return nil
}

// LocateDisks describes where nova-compute keeps the disks of instances. read returns the text of
// a file of the host, or "".
func LocateDisks(read func(path string) string) string {
	option := func(key string) string {
		own, _ := ReadOption(read(novaComputeConf), "libvirt", key)
		common, _ := ReadOption(read(novaConf), "libvirt", key)
		return cmp.Or(own, common)
	}
	switch kind := option("images_type"); {
	case kind == "rbd":
		var access CephAccess
		_ = access.Read(read(cmp.Or(option("images_rbd_ceph_conf"), "/etc/ceph/ceph.conf"))) // the fsid is then missing
		return fmt.Sprintf("the pool %s of the Ceph cluster %s", cmp.Or(option("images_rbd_pool"), "rbd"), cmp.Or(access.fsid(), "without an fsid"))
	case !slices.Contains([]string{"", "default", "qcow2"}, kind):
		return "local storage of the type " + kind
	}
	return "local files"
}
