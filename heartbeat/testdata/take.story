# A pair with a web server, as the manual of Heartbeat has it.
take
== ha.cf
# comment
logfacility	local0
keepalive 2
deadtime 30
udpport	694
ucast eth0 192.0.2.1
ucast eth0 192.0.2.2
auto_failback on
node	alpha
node	beta
ping 192.0.2.254
respawn hacluster /usr/lib/heartbeat/ipfail
== haresources
alpha 192.0.2.110/24/eth0/192.0.2.255 Filesystem::/dev/sda1::/data::ext4 \
      httpd MailTo::ops@example.org
beta IPaddr::192.0.2.111 mysqld
== authkeys
auth 1
1 sha1 secret
----
----
ha.cf:2 logfacility local0
  ignored: logs go to the journal
ha.cf:3 keepalive 2
  ignored: the heartbeat interval is fixed
ha.cf:4 deadtime 30
  stall_tolerance: 30000
ha.cf:5 udpport 694
  UDP port of the cluster links
ha.cf:6 ucast eth0 192.0.2.1
  link 0: 192.0.2.1, 192.0.2.2
ha.cf:7 ucast eth0 192.0.2.2
  part of the same link
ha.cf:8 auto_failback on
  resource-stickiness: resources fail back when their preferred node rejoins
ha.cf:9 node alpha
  cluster nodes
ha.cf:10 node beta
  cluster nodes
ha.cf:11 ping 192.0.2.254
  resource "ping"
ha.cf:12 respawn hacluster /usr/lib/heartbeat/ipfail
  location constraint: resources move to the node that reaches the most ping nodes
haresources:1 alpha 192.0.2.110/24/eth0/192.0.2.255 Filesystem::/dev/sda1::/data::ext4 httpd MailTo::ops@example.org
  httpd is named apache2 on this system; ip-192.0.2.110, filesystem, httpd, mailto, preferring node alpha
haresources:3 beta IPaddr::192.0.2.111 mysqld
  mysqld is named mariadb on this system; ip-192.0.2.111, mysqld, preferring node beta
authkeys:1 auth …
  replaced by a new authentication key, which also encrypts traffic
authkeys:2 1 …
  replaced by a new authentication key, which also encrypts traffic
--
totem {
	version: 2
	cluster_name: heartbeat
	secauth: on
	stall_tolerance: 30000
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
primitive ip-192.0.2.110 ocf:heartbeat:IPaddr2 \
  params ip="192.0.2.110" cidr_netmask="24" nic="eth0" broadcast="192.0.2.255" \
  op monitor interval=5s timeout=20s
primitive filesystem ocf:heartbeat:Filesystem \
  params device="/dev/sda1" directory="/data" fstype="ext4" \
  op monitor interval=30s timeout=60s
primitive httpd systemd:apache2 \
  op monitor interval=30s timeout=60s op start interval=0 timeout=120s op stop interval=0 timeout=120s
primitive mailto ocf:heartbeat:MailTo \
  params email="ops@example.org" \
  op monitor interval=30s timeout=60s
group services-alpha ip-192.0.2.110 filesystem httpd mailto
location services-alpha-on-alpha services-alpha 100: alpha
location services-alpha-outside services-alpha rule pingd: defined pingd
primitive ip-192.0.2.111 ocf:heartbeat:IPaddr2 \
  params ip="192.0.2.111" \
  op monitor interval=5s timeout=20s
primitive mysqld systemd:mariadb \
  op monitor interval=30s timeout=60s op start interval=0 timeout=120s op stop interval=0 timeout=120s
group services-beta ip-192.0.2.111 mysqld
location services-beta-on-beta services-beta 100: beta
location services-beta-outside services-beta rule pingd: defined pingd
primitive ping ocf:pacemaker:ping \
  params host_list="192.0.2.254" name=pingd multiplier=5000 attempts=3 timeout=2 dampen=30s \
  op monitor interval=5s timeout=60s op start interval=0 timeout=60s
clone everywhere-ping ping
rsc_defaults resource-stickiness=0
# Heartbeat ran without fencing. An unresponsive node may still write to shared data: configure a fence device, then remove the next line.
property stonith-enabled=false
----
----

# A mirrored disk; nobody goes back; two networks, of which one is a cable.
take on=beta
== ha.cf
debugfile /var/log/ha-debug
logfile	/var/log/ha-log
deadtime 1500ms
warntime 10
initdead 120
udpport 6940
serial /dev/ttyS0
bcast eth0 eth1
auto_failback off
stonith_host * baytech 10.0.0.3 mylogin mysecretpassword
watchdog /dev/watchdog
node alpha beta
== haresources
BETA drbddisk::r0 Filesystem::/dev/drbd0::/srv::ext3 own-script::first::second
alpha drbddisk::r1
alpha IPv6addr::2001:db8::1/64 192.0.2.9/24/eth0:1
----
----
ha.cf:1 debugfile /var/log/ha-debug
  ignored: debug messages go to the main log
ha.cf:2 logfile /var/log/ha-log
  logfile
ha.cf:3 deadtime 1500ms
  stall_tolerance: 1500
ha.cf:4 warntime 10
  ignored: late heartbeats are reported in the log and by mainstay status
ha.cf:5 initdead 120
  ignored: at the first start, the cluster waits until both nodes have joined
ha.cf:6 udpport 6940
  UDP port of the cluster links
ha.cf:7 serial /dev/ttyS0
  TO DO: serial links are not supported; add a second network or a quorum device (mainstay witness)
ha.cf:8 bcast eth0 eth1
  TO DO: link 0: 192.0.2.1, 192.0.2.2; cannot determine the address of alpha on eth1; add ring1_addr
ha.cf:9 auto_failback off
  resource-stickiness: resources do not fail back
ha.cf:10 stonith_host * baytech …
  TO DO: configure the fence device again; "mainstay crm ra list stonith" lists the fence agents
ha.cf:11 watchdog /dev/watchdog
  TO DO: set stonith-watchdog-timeout to make the daemon use the watchdog
ha.cf:12 node alpha beta
  cluster nodes
haresources:1 BETA drbddisk::r0 Filesystem::/dev/drbd0::/srv::ext3 own-script::first::second
  TO DO: cannot convert the arguments of own-script (first, second); move them to the service's own configuration; service own-script not found on this machine: install it, correct the name, or copy your own script to /etc/init.d; drbd-r0-both, filesystem, own-script, preferring node beta
haresources:2 alpha drbddisk::r1
  drbd-r1-both, with no preferred node, so that it does not fail back
haresources:3 alpha IPv6addr::2001:db8::1/64 192.0.2.9/24/eth0:1
  ip-2001-db8--1, ip-192.0.2.9, preferring node alpha
--
totem {
	version: 2
	cluster_name: heartbeat
	secauth: on
	stall_tolerance: 1500
	interface {
		linknumber: 0
		mcastport: 6940
	}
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

logging {
	to_logfile: yes
	logfile: /var/log/ha-log
}
--
primitive drbd-r0 ocf:linbit:drbd \
  params drbd_resource="r0" \
  op monitor interval=29s role=Master op monitor interval=31s role=Slave
ms drbd-r0-both drbd-r0 meta notify=true clone-max=2
primitive filesystem ocf:heartbeat:Filesystem \
  params device="/dev/drbd0" directory="/srv" fstype="ext3" \
  op monitor interval=30s timeout=60s
primitive own-script systemd:own-script \
  op monitor interval=30s timeout=60s op start interval=0 timeout=120s op stop interval=0 timeout=120s
group services-beta filesystem own-script
colocation services-beta-with-drbd-r0-both inf: services-beta drbd-r0-both:Master
order drbd-r0-both-before-services-beta inf: drbd-r0-both:promote services-beta:start
location services-beta-on-beta services-beta 100: beta
primitive drbd-r1 ocf:linbit:drbd \
  params drbd_resource="r1" \
  op monitor interval=29s role=Master op monitor interval=31s role=Slave
ms drbd-r1-both drbd-r1 meta notify=true clone-max=2
primitive ip-2001-db8--1 ocf:heartbeat:IPaddr2 \
  params ip="2001:db8::1" cidr_netmask="64" \
  op monitor interval=5s timeout=20s
primitive ip-192.0.2.9 ocf:heartbeat:IPaddr2 \
  params ip="192.0.2.9" cidr_netmask="24" nic="eth0" iflabel="1" \
  op monitor interval=5s timeout=20s
group services-alpha ip-2001-db8--1 ip-192.0.2.9
location services-alpha-on-alpha services-alpha 100: alpha
rsc_defaults resource-stickiness=INFINITY
# Configure the fence devices, then remove the next line.
property stonith-enabled=false
----
----

take
== ha.cf
node alpha beta
deadtime soon
----
ha.cf:2: invalid duration "soon": expected seconds, or milliseconds with the suffix "ms"

take
== ha.cf
node alpha
crm respawn
----
----
ha.cf:1 node alpha
  cluster nodes
ha.cf:2 crm respawn
  TO DO: the resources are in Pacemaker's CIB; save it with "cibadmin -Q >cib.xml", and load it with "mainstay configure load --replace cib.xml"
--
totem {
	version: 2
	cluster_name: heartbeat
	secauth: on
}

quorum {
	provider: corosync_votequorum
}

nodelist {
	node {
		name: alpha
		nodeid: 1
		ring0_addr: alpha
	}
}
--
----
----

take
== ha.cf
node alpha
== haresources
delta 192.0.2.1
----
haresources:1: unknown node "delta": ha.cf lists alpha

take
== ha.cf
auto_failback on
----
ha.cf:1: no "node NAME …" line found; check that this is Heartbeat's ha.cf
