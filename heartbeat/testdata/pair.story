pair service=openstack-nova-compute
----
----
:0 link
  link 0: 192.0.2.1, 192.0.2.2
:0 services
  openstack-nova-compute is named nova-compute on this system; openstack-nova-compute, preferring node alpha
--
totem {
	version: 2
	cluster_name: bm_ft
	secauth: on
}

quorum {
	provider: corosync_votequorum
	two_node: 1
	pair_fence_delay: 10000
}

nodelist {
	node {
		name: alpha
		nodeid: 1
		ring0_addr: 192.0.2.1
	}
	node {
		name: beta
		nodeid: 2
		ring0_addr: 192.0.2.2
	}
}
--
primitive openstack-nova-compute systemd:nova-compute \
  op monitor interval=30s timeout=60s op start interval=0 timeout=120s op stop interval=0 timeout=120s
location openstack-nova-compute-on-alpha openstack-nova-compute 100: alpha
rsc_defaults resource-stickiness=0
# Heartbeat ran without fencing. An unresponsive node may still write to shared data: configure a fence device, then remove the next line.
property stonith-enabled=false
----
----

pair address=192.0.2.101 database
----
----
:0 link
  link 0: 192.0.2.1, 192.0.2.2
:0 services
  ip-192.0.2.101, preferring node alpha
--
totem {
	version: 2
	cluster_name: bm_ft
	secauth: on
}

quorum {
	provider: corosync_votequorum
	two_node: 1
	pair_fence_delay: 10000
}

nodelist {
	node {
		name: alpha
		nodeid: 1
		ring0_addr: 192.0.2.1
	}
	node {
		name: beta
		nodeid: 2
		ring0_addr: 192.0.2.2
	}
}
--
primitive ip-192.0.2.101 ocf:heartbeat:IPaddr2 \
  params ip="192.0.2.101" \
  op monitor interval=5s timeout=20s
primitive database systemd:mariadb \
  op monitor interval=10s timeout=60s op start interval=0 timeout=900s op stop interval=0 timeout=300s
clone databases database
colocation ip-192.0.2.101-with-databases inf: ip-192.0.2.101 databases
order databases-before-ip-192.0.2.101 inf: databases ip-192.0.2.101
location ip-192.0.2.101-on-alpha ip-192.0.2.101 100: alpha
rsc_defaults resource-stickiness=0
# Heartbeat ran without fencing. An unresponsive node may still write to shared data: configure a fence device, then remove the next line.
property stonith-enabled=false
----
----

pair
----
--nova_compute or --common_ip is required

pair slave=alpha address=192.0.2.101
----
master and slave must be different machines

pair address=nowhere
----
invalid address "nowhere"
