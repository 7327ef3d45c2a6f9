package blueprint

import (
	"fmt"
	"slices"
)

// Instances move between hosts in two ways. A live migration uses TLS, for libvirt's connection and
// for QEMU's transfer of memory and local disks. For a cold migration or a resize, Nova runs ssh and
// scp. They reach a server of their own, which runs as the user nova and has a known host key.
const (
	sshServer    = "/usr/sbin/sshd"
	sshUnit      = "mainstay-nova-ssh"
	sshPort      = 8022
	sshDirectory = "/etc/nova/migration/"
	libvirtPort  = 16514
	qemuPKI      = "/etc/pki/qemu/migration" // AppArmor lets QEMU read below /etc/pki/qemu
)

func (s *site) migrationSettings() []setting {
	settings := in("libvirt", "live_migration_scheme", "tls", "live_migration_with_native_tls", "true", "live_migration_inbound_addr", s.node.Address.String())
	switch {
	case s.Storage.LiveMigration:
		// Without throttling, an instance that writes to memory quickly never finishes migrating.
		return append(settings, unset(in("libvirt", "live_migration_permit_auto_converge", "true"))...)
	case s.Storage.HadLiveMigration:
		return removed(settings)
	}
	return nil
}

// migrationFiles depend on no other host, so adding one changes nothing on the others.
func (s *site) migrationFiles() []BundleFile {
	const sockets = "libvirtd-tls.socket " + sshUnit + ".socket"
	unit := func(name, text string) BundleFile {
		return BundleFile{Path: "/etc/systemd/system/" + name, Owner: "root:root", Mode: 0o644, Text: generated + text, Then: []string{"systemctl", "daemon-reload"}}
	}
	listeners := unit("libvirtd.service.d/mainstay-migration.conf", "")
	if !s.Storage.LiveMigration {
		if !s.Storage.HadLiveMigration {
			return nil
		}
		// A host that was added later does not have both units.
		listeners.Finally = []string{"sh", "-c", "systemctl stop " + sockets + "; systemctl try-restart libvirtd.service"}
		return []BundleFile{listeners, sshClientConfig("")}
	}
	listeners.Text += "[Unit]\nWants=" + sockets + "\nAfter=" + sockets + "\n"
	listeners.Finally = restartLibvirt()
	listen := func(name string, port int, more string) BundleFile {
		return unit(name, fmt.Sprintf("[Socket]\nListenStream=\nListenStream=%s:%d\nFreeBind=yes\n%s", s.node.Address, port, more))
	}
	return slices.Concat(s.migrationTLSFiles(), s.migrationSSHFiles(), []BundleFile{
		listen("libvirtd-tls.socket.d/mainstay-migration.conf", libvirtPort, ""),
		listen(sshUnit+".socket", sshPort, "Accept=yes\n"),
		unit(sshUnit+"@.service", "[Unit]\nDescription=SSH session for the cold migration of an instance\nCollectMode=inactive-or-failed\n\n"+
			"[Service]\nUser=nova\nExecStart=-"+sshServer+" -i -f "+sshDirectory+"sshd_config\nStandardInput=socket\nStandardError=journal\nNoNewPrivileges=yes\n"),
		listeners})
}

func (s *site) migrationTLSFiles() []BundleFile {
	authority, certificate, key := s.secrets.issueMigrationCertificate(s.node)
	var files []BundleFile
	add := func(text, owner string, mode uint32, paths ...string) {
		for _, path := range paths {
			files = append(files, BundleFile{Path: path, Owner: owner, Mode: mode, Text: generated + text, Secret: true, Exclusive: true, Finally: restartLibvirt()})
		}
	}
	add(authority, "root:root", 0o644, "/etc/pki/CA/cacert.pem", qemuPKI+"/ca-cert.pem")
	add(certificate, "root:root", 0o644, "/etc/pki/libvirt/servercert.pem", "/etc/pki/libvirt/clientcert.pem", qemuPKI+"/server-cert.pem", qemuPKI+"/client-cert.pem")
	add(key, "root:root", 0o600, "/etc/pki/libvirt/private/serverkey.pem", "/etc/pki/libvirt/private/clientkey.pem")
	add(key, "root:libvirt-qemu", 0o640, qemuPKI+"/server-key.pem", qemuPKI+"/client-key.pem")
	qemu := bundleINI("/etc/libvirt/qemu.conf", "root:root", 0o600, in("", "migrate_tls_x509_cert_dir", `"`+qemuPKI+`"`, "migrate_tls_x509_verify", "1"),
		in("", "migration_address", `"`+s.node.Address.String()+`"`)) // by default, QEMU listens on all addresses
	qemu.Restart, qemu.Finally = false, restartLibvirt()
	return append(files, qemu)
}

func sshClientConfig(text string) BundleFile {
	return BundleFile{Path: "/etc/ssh/ssh_config.d/mainstay-nova.conf", Owner: "root:root", Mode: 0o644, Text: generated + text}
}

func (s *site) migrationSSHFiles() []BundleFile {
	hostKey, hostPublic := s.secrets.deriveSSHKey("migration.ssh.host")
	userKey, userPublic := s.secrets.deriveSSHKey("migration.ssh.user")
	file := func(path, text string, secret bool) BundleFile {
		return BundleFile{Path: path, Owner: "nova:nova", Mode: 0o600, Text: generated + text, Secret: secret, Exclusive: true}
	}
	return []BundleFile{
		file(sshDirectory+"host_key", hostKey, true),
		file(sshDirectory+"user_key", userKey, true),
		file(sshDirectory+"known_hosts", sshUnit+" "+hostPublic+"\n", false),
		file(sshDirectory+"authorized_keys", "restrict "+userPublic+"\n", false),
		file(sshDirectory+"sshd_config", fmt.Sprintf("HostKey %shost_key\nAuthorizedKeysFile %[1]sauthorized_keys\n"+
			"AuthenticationMethods publickey\nAllowUsers nova\nStrictModes no\nSubsystem sftp internal-sftp\n", sshDirectory), false),
		sshClientConfig(fmt.Sprintf("Match localuser nova\nPort %d\nIdentityFile %suser_key\nUserKnownHostsFile %[2]sknown_hosts\n"+
			"HostKeyAlias %s\nStrictHostKeyChecking yes\nUpdateHostKeys no\n", sshPort, sshDirectory, sshUnit)),
	}
}
