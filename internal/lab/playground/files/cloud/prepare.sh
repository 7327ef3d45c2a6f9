#!/bin/sh
# Settings that only a cloud in a playground needs. "mainstay openstack apply" keeps them.
set -eu
add() { # file, section, lines
  file=$1 section=$2
  shift 2
  printf '\n[%s]\n' "$section" >>"$file"
  printf '%s\n' "$@" >>"$file"
}
install -d -o mysql -g adm /var/log/mysql
install -d -o glance -g glance /srv/san/glance
# Clients log in ten times a second: the least that bcrypt can do.
add /etc/keystone/keystone.conf identity 'password_hash_rounds = 4' 'max_password_length = 72'
{{- if .Full}}

# Nodes share this machine's kernel, which may have no Open vSwitch, and they have no outside network.
agent=/etc/neutron/plugins/ml2/openvswitch_agent.ini
sed -i 's/^bridge_mappings.*/datapath_type = netdev/; s/^firewall_driver.*/firewall_driver = noop/' $agent
cat >/etc/systemd/system/openvswitch-switch.service <<'UNIT'
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/share/openvswitch/scripts/ovs-ctl start --system-id=random --no-ovs-vswitchd
ExecStart=/usr/sbin/ovs-vswitchd --pidfile --detach --log-file
UNIT

# Volumes are files in the folder that all nodes share. Cinder's NFS driver takes a share that is mounted as it is.
share=playground:/volumes
echo $share >/etc/cinder/shares
at=/var/lib/cinder/mnt/$(printf %s $share | md5sum | cut -c-32)
install -d -o cinder -g cinder /srv/san/volumes /var/lib/cinder/mnt "$at"
mkdir -p /etc/systemd/system/cinder-volume.service.d
printf '[Service]\nBindPaths=/srv/san/volumes:%s\n' "$at" >/etc/systemd/system/cinder-volume.service.d/share.conf
sed -i 's/^enabled_backends.*/enabled_backends = files/' /etc/cinder/cinder.conf
add /etc/cinder/cinder.conf files 'volume_driver = cinder.volume.drivers.nfs.NfsDriver' 'nfs_shares_config = /etc/cinder/shares' \
  'nas_secure_file_operations = false' 'nas_secure_file_permissions = false'

# Each controller is a compute node, too, with emulated processors.
add /etc/nova/nova-compute.conf libvirt 'virt_type = qemu' 'cpu_mode = none'
add /etc/nova/nova-compute.conf os_vif_ovs 'ovsdb_interface = vsctl'
printf '%s\n' 'cgroup_controllers = []' 'namespaces = []' 'security_driver = "none"' 'user = "root"' 'group = "root"' 'remember_owner = 0' >>/etc/libvirt/qemu.conf
systemctl daemon-reload
systemctl add-wants --quiet multi-user.target openvswitch-switch.service libvirtd.service
systemctl start openvswitch-switch libvirtd
{{- end}}
