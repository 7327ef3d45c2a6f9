# Tests the generated script $1 against Open vSwitch. Run it in new network, mount and PID namespaces.
set -eu
template=$(cat "$1")
mount -t sysfs sysfs /sys
mount -t tmpfs tmpfs /run
cd /run
mkdir openvswitch
ovsdb-tool create /run/switch.db
ovsdb-server /run/switch.db --remote=punix:/run/openvswitch/db.sock --detach -vconsole:off
ovs-vsctl --no-wait init -- set Open_vSwitch . external_ids:ovn-bridge-datapath-type=netdev \
  external_ids:ovn-bridge-mappings=own:br-own
ovs-vswitchd --detach -vconsole:off
ip netns add outside
for i in 0 1 2 3 4 5; do ip link add eth$i type veth peer eth$i netns outside; done
ip address add 192.0.2.1/24 dev eth0
ip link add lan type bridge
ip link set eth3 master lan
ip link set eth4 up
ip -6 route add default via fe80::1 dev eth4

connect() { printf '%s\n' "$template" | sed "s/^networks='.*'/networks='$1'/" | sh -s ${2:-} 2>&1; }
state() {
  ovs-vsctl get Open_vSwitch . external_ids:ovn-bridge-mappings
  for bridge in $(ovs-vsctl list-br); do echo "$bridge($(ovs-vsctl list-ports "$bridge"))"; done
}
expect() { [ "$(state | xargs)" = "$1" ] || { echo "got $(state | xargs), want $1"; exit 1; }; }
refused() {
  before=$(state | xargs)
  for mode in check apply; do
    if said=$(connect "$1" $mode) || ! echo "$said" | grep -q "$2"; then echo "$1: got '$said', want '$2'"; exit 1; fi
  done
  expect "$before"
}

refused 'a:br-a:eth1:0 b:br-b:eth0:0' 'has the address 192.0.2.1'
refused a:br-a:eth3:0 'is used by lan'
refused a:br-a:eth4:0 'has a route to default'
refused a:br-a:eth9:0 'no interface'
refused a:lan:eth1:0 'not an Open vSwitch bridge'
refused own:br-a:eth1:0 'already has own:br-own'
connect a:br-a:eth1:0 check
expect own:br-own

for run in first boot; do
  ip link set eth1 down
  connect 'a:br-a:eth1:9000 b:br-b:eth2:0'
  expect 'own:br-own,a:br-a,b:br-b br-a(eth1) br-b(eth2)'
  ip link show eth1 | grep -q ',UP.*mtu 9000' || { echo "$run: $(ip link show eth1)"; exit 1; }
done
connect 'a:br-a:eth2:0 b:br-b:eth1:0'
expect 'own:br-own,a:br-a,b:br-b br-a(eth2) br-b(eth1)'

# A port stays if the host has come to depend on it, or if the operator added it.
ip address add 198.51.100.1/24 dev br-a
ip link set br-a up
ip link set eth2 arp off
ip -n outside address add 198.51.100.2/24 dev eth2
ip -n outside link set eth2 up
refused a:br-a:eth2:9000 'could reset'
refused a:br-a:eth5:0 'form a loop'
ovs-vsctl add-br br-own -- set Bridge br-own datapath_type=netdev -- add-port br-own eth5
refused c:br-c:eth5:0 'is a port of br-own'
connect own:br-own:eth5:0
connect ''
expect 'own:br-own br-a(eth2) br-b() br-own(eth5)'
ping -c 1 -w 30 198.51.100.2
