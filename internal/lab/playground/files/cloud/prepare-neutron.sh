
# Nodes share this machine's kernel, which may have no Open vSwitch.
{{- if not .OVN}}
agent=/etc/neutron/plugins/ml2/openvswitch_agent.ini
sed -i 's/^bridge_mappings.*/&\ndatapath_type = netdev/; s/^firewall_driver.*/firewall_driver = noop/' $agent
{{- end}}
# The userspace datapath tunnels only from an address on one of its own bridges. That bridge needs an
# interface to itself, so a kernel VXLAN device between the nodes serves as a third network card.
# Another one is the provider network "external", which leads nowhere.
cat >/usr/local/sbin/playground-tunnels <<'SCRIPT'
#!/bin/sh
set -eu
[ -e /sys/class/net/tenant0 ] || ip link add tenant0 mtu 1500 type vxlan id 1 dstport 8472
[ -e /sys/class/net/outside0 ] || ip link add outside0 mtu 1500 type vxlan id 2 dstport 8472
{{- range .Nodes}}
if [ "$(hostname)" = {{.Name}} ]; then
  address={{$.TunnelAddress .ID}} mac=02:4d:53:00:02:{{printf "%02x" .ID}}
else
  for device in tenant0 outside0; do bridge fdb append 00:00:00:00:00:00 dev $device dst {{index .Addrs 1}}; done
fi
{{- end}}
ip link set tenant0 arp off up
ovs-vsctl --may-exist add-br br-phy -- --may-exist add-port br-phy tenant0 \
  -- set bridge br-phy datapath_type=netdev other-config:hwaddr="$mac"
ip address replace "$address/24" dev br-phy
ip link set br-phy up
ip link set outside0 arp off up
# The bridges of provider networks follow this setting, also without OVN.
ovs-vsctl set Open_vSwitch . external_ids:ovn-bridge-datapath-type=netdev
SCRIPT
chmod +x /usr/local/sbin/playground-tunnels
{{- if .OVN}}
# openstack-chassis.service is ordered between Debian's units, so they stay. ovs-ctl would load the module.
mkdir -p /etc/systemd/system/ovs-vswitchd.service.d
cat >/etc/systemd/system/ovs-vswitchd.service.d/playground.conf <<'UNIT'
[Service]
ExecStart=
ExecStart=/usr/sbin/ovs-vswitchd --pidfile --detach --log-file
ExecStartPost=/usr/local/sbin/playground-tunnels
UNIT
{{- else}}
cat >/etc/systemd/system/openvswitch-switch.service <<'UNIT'
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/share/openvswitch/scripts/ovs-ctl start --system-id=random --no-ovs-vswitchd
ExecStart=/usr/sbin/ovs-vswitchd --pidfile --detach --log-file
ExecStart=/usr/local/sbin/playground-tunnels
UNIT
{{- end}}
systemctl daemon-reload
systemctl add-wants --quiet multi-user.target openvswitch-switch.service
systemctl start openvswitch-switch
