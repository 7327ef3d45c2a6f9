# Connects this host to its provider networks, each given as NAME:BRIDGE:INTERFACE:MTU.
# With the argument "check", it changes nothing. It marks the ports and mappings that it adds
# with "mainstay-provider", and removes no others. All changes to the switch are one transaction.
set -eu
mode=${1:-apply}

vsctl() { ovs-vsctl --timeout=30 "$@"; }
read_list() { value=$(vsctl --if-exists get Open_vSwitch . "external_ids:$1") && echo "$value" | tr -d '" ' | tr , ' '; }
join() { echo "$*" | tr ' ' ,; }
contains() { for item in $1; do [ "$item" != "$2" ] || return 0; done; return 1; }
refuse() { printf 'provider network %s: %s\n  remedy: %s\n' "$name" "$1" "$2" >&2; exit 1; }
find_bridge() { vsctl port-to-br "$1" 2>/dev/null || true; }
needs_mtu() { [ "$(cat "/sys/class/net/$device/mtu")" -lt "$mtu" ]; }

for_each_network() {
  for network in $networks; do
    IFS=: read -r name bridge device mtu <<END
$network
END
    "$1"
  done
}

# Prints how the host itself uses a device. Every device has an IPv6 link-local address, which counts
# only if a route or a socket other than NTP's uses it.
describe_use() {
  [ -e "/sys/class/net/$1" ] || return 0
  {
    ip -o address show dev "$1" | awk '$4 !~ /^fe80:/ { print "has the address " $4 }'
    { ip -4 route show dev "$1"; ip -6 route show dev "$1"; } | awk '$1 !~ /^fe80:/ { print "has a route to " $1 }'
    ss -Hantu | awk -v zone="%$1:" 'index($5, zone) && $5 !~ /:123$/ { print "has the socket " $5 }'
    for upper in "/sys/class/net/$1"/upper_*; do
      [ ! -e "$upper" ] || echo "is used by ${upper##*/upper_}"
    done
  } | sed -n 1p
}

# Prints how the host uses a bridge, through any of its internal ports.
describe_bridge_use() {
  for internal in $(vsctl --bare --columns=name find Interface type=internal); do
    if [ "$internal" = "$1" ] || [ "$(find_bridge "$internal")" = "$1" ]; then describe_use "$internal"; fi
  done | sed -n 1p
}

plan_mapping() {
  for other in $manual; do
    [ "$other" != "$name:$bridge" ] || return 0
    if [ "${other%:*}" = "$name" ] || [ "${other#*:}" = "$bridge" ]; then
      refuse "ovn-bridge-mappings already has $other" "describe that mapping, or remove it with ovs-vsctl"
    fi
  done
  mapped="$mapped $name:$bridge"
}

plan_bridge() {
  if contains "$bridges" "$bridge"; then return; fi
  [ ! -e "/sys/class/net/$bridge" ] || refuse "$bridge is not an Open vSwitch bridge" "choose another name for the bridge"
  changes="$changes -- add-br $bridge${datapath:+ -- set Bridge $bridge datapath_type=$datapath}"
}

plan_port() {
  [ "$device" != none ] || return 0
  [ -e "/sys/class/net/$device" ] || refuse "there is no interface $device" "correct the key \"interface\" for this host"
  current=$(find_bridge "$device")
  if [ "$current" = "$bridge" ]; then
    if needs_mtu && [ -n "$(describe_bridge_use "$bridge")" ]; then
      refuse "a new MTU could reset $device, which the host uses" "set the MTU in the host's network configuration"
    fi
    return
  fi
  if ! contains "$released" "$device"; then
    use=$(describe_use "$device")
    [ -z "$current" ] || use="is a port of $current"
    [ -z "$use" ] || refuse "$device $use, so adding it to $bridge could cut this host off" \
      "use an interface or a VLAN interface that the host does not use"
  fi
  if contains "$bridges" "$bridge"; then
    for other in $(vsctl list-ifaces "$bridge"); do
      contains "patch internal" "$(vsctl get Interface "$other" type)" || contains "$released" "$other" ||
        refuse "$bridge already has the interface $other, and a second one could form a loop" \
          "describe that interface, or use \"interface: none\""
    done
  fi
  changes="$changes -- add-port $bridge $device -- set Port $device external_ids:mainstay-provider=true"
}

# Releases the ports that are no longer described, unless the host has come to depend on them.
plan_releases() {
  added=$(vsctl --bare --columns=name find Port external_ids:mainstay-provider=true)
  for port in $added; do
    current=$(vsctl port-to-br "$port")
    case $networks in *":$current:$port:"* | *":$current:none:"*) continue ;; esac
    if [ -z "$(describe_bridge_use "$current")" ]; then
      released="$released $port" changes="$changes -- del-port $port"
    fi
  done
}

is_connected() { [ -e "/sys/class/net/$device" ] && [ "$(find_bridge "$device")" = "$bridge" ]; }
bring_up() { if is_connected; then ip link set dev "$device" up; fi; }
raise_mtu() { if is_connected && needs_mtu; then ip link set dev "$device" mtu "$mtu"; fi; }

# At boot, one missing interface must not keep the others down.
[ "$mode" = check ] || for_each_network bring_up

bridges=$(vsctl list-br)
datapath=$(read_list ovn-bridge-datapath-type)
[ -n "$datapath" ] || datapath=$(vsctl --bare --columns=datapath_type find Bridge name=br-int)
mappings=$(read_list ovn-bridge-mappings)
owned=$(read_list mainstay-provider)
manual='' mapped='' released='' changes=''
for mapping in $mappings; do
  contains "$owned" "$mapping" || manual="$manual $mapping"
done
if $ovn; then for_each_network plan_mapping; fi
plan_releases
for_each_network plan_bridge
for_each_network plan_port
[ "$mode" != check ] || exit 0

if [ -n "$owned$mapped" ]; then
  changes="$changes -- set Open_vSwitch . external_ids:ovn-bridge-mappings=\"$(join $manual $mapped)\""
  changes="$changes external_ids:mainstay-provider=\"$(join $mapped)\""
fi
[ -z "$changes" ] || vsctl $changes
for_each_network bring_up
for_each_network raise_mtu
