#!/bin/sh
# Starts OVN with the gateway chassis gw1 to gw3, each in a network namespace of its own, and two
# HA routers that are run by keepalived. Open vSwitch needs no kernel module for this.
set -e
mkdir -p /run/ovn /run/gateways
cd /run/gateways
for db in nb sb; do
  ovsdb-tool create $db.db /usr/share/ovn/ovn-$db.ovsschema
  ovsdb-server --detach --no-chdir --pidfile="$PWD/$db.pid" --unixctl="$PWD/$db.ctl" --remote=punix:/run/ovn/ovn${db}_db.sock $db.db
done
ovn-nbctl init
ovn-sbctl init
ovn-northd --detach --pidfile --ovnnb-db=unix:/run/ovn/ovnnb_db.sock --ovnsb-db=unix:/run/ovn/ovnsb_db.sock
ip link add underlay up type bridge

# attach NAMESPACE LINK
attach() {
  ip netns add "$1"
  ip link add "$2" master underlay up type veth peer name eth0 netns "$1"
  ip -n "$1" link set eth0 up
}

for n in 1 2 3; do
  (
    attach gw$n gw$n
    dir=$PWD/gw$n
    mkdir "$dir"
    export OVS_RUNDIR="$dir" OVN_RUNDIR="$dir"
    ovsdb-tool create "$dir/conf.db"
    ovsdb-server --detach --pidfile --remote="punix:$dir/db.sock" "$dir/conf.db"
    ovs-vsctl --no-wait init -- set open . external_ids:system-id=chassis$n external_ids:hostname=gw$n.example.org \
      external_ids:ovn-remote=unix:/run/ovn/ovnsb_db.sock external_ids:ovn-encap-type=geneve external_ids:ovn-encap-ip=192.0.2.$n \
      external_ids:ovn-bridge-datapath-type=netdev -- add-br br-phy -- set bridge br-phy datapath_type=netdev -- add-port br-phy eth0
    ip netns exec gw$n ovs-vswitchd --detach --pidfile
    ip -n gw$n addr add 192.0.2.$n/24 dev br-phy
    ip -n gw$n link set br-phy up
    ip netns exec gw$n ovn-controller --detach --pidfile
  )
done

n=0
for router in port group alone; do
  n=$((n + 1))
  ovn-nbctl lr-add $router -- lrp-add $router lrp-$router 02:00:00:00:00:0$n 203.0.113.$n/24 -- ls-add ext-$router -- lsp-add ext-$router lsp-$router \
    -- lsp-set-type lsp-$router router -- lsp-set-addresses lsp-$router router -- lsp-set-options lsp-$router router-port=lrp-$router
done
ovn-nbctl ha-chassis-group-add group
for n in 1 2 3; do
  ovn-nbctl lrp-set-gateway-chassis lrp-port chassis$n $((4 - n)) -- ha-chassis-group-add-chassis group chassis$n $((32768 - n))
done
ovn-nbctl lrp-set-gateway-chassis lrp-alone chassis1 1 -- set Logical_Router_Port lrp-group ha_chassis_group="$(ovn-nbctl --bare --columns=_uuid list HA_Chassis_Group)"

# The backup would need three minutes to notice a primary that just falls silent. A loop writes
# the state file in place of Neutron's monitor.
for name in qrouter-1 backup; do
  attach $name $name
  n=$((n + 1))
  ip -n $name addr add 169.254.192.$n/18 dev eth0
  mkdir $name
  echo backup >$name/state
  ip -n $name -o monitor address | while read -r event; do
    case $event in
    Deleted*169.254.0.1/*) echo backup >$name/state ;;
    *169.254.0.1/*) echo primary >$name/state ;;
    esac
  done &
  cat >$name/keepalived.conf <<EOS
vrrp_instance VR_1 {
  state $([ $name = backup ] && echo BACKUP || echo MASTER)
  interface eth0
  virtual_router_id 1
  priority $([ $name = backup ] && echo 200 || echo 255)
  advert_int 60
  virtual_ipaddress {
    169.254.0.1/24
  }
}
EOS
done
for name in backup qrouter-1; do
  ip netns exec $name keepalived -P -f "$PWD/$name/keepalived.conf" -p "$PWD/$name/pid" -r "$PWD/$name/vrrp.pid"
done
