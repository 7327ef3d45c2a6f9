
# Instances have emulated processors.
add /etc/nova/nova-compute.conf libvirt 'virt_type = qemu' 'cpu_mode = none'
add /etc/nova/nova-compute.conf os_vif_ovs 'ovsdb_interface = vsctl'
printf '%s\n' 'cgroup_controllers = []' 'namespaces = []' 'security_driver = "none"' 'user = "root"' 'group = "root"' 'remember_owner = 0' >>/etc/libvirt/qemu.conf
# libvirt refuses to migrate between hosts with the same UUID, which all nodes would take from this machine.
echo "host_uuid = \"$(cat /proc/sys/kernel/random/uuid)\"" >>/etc/libvirt/libvirtd.conf
systemctl add-wants --quiet multi-user.target libvirtd.service
systemctl start libvirtd
