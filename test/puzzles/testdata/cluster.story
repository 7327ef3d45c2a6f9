# Quorum was lost.
cluster
property stonith-enabled=false
primitive web ocf:heartbeat:nginx op monitor interval=10s
----

after
off n2
off n3
inject -q 0
settle
----

ask
mainstay explain web
mainstay status
----
----
web is not running: this partition has no quorum, so it cannot start resources (no-quorum-policy=stop)
fix: restore contact with n2 and n3
then web starts on n1
next: Start web ( n1 ) due to no quorum (blocked)
web (ocf:heartbeat:nginx) is stopped; scores by node:
  n1: 0
  n2: 0
      -INFINITY  the node is offline
  n3: 0
      -INFINITY  the node is offline
Cluster Summary:
  * Stack: unknown
  * Current DC: n1 (version unknown) - partition WITHOUT quorum
  * Last updated: Sat Nov 21 03:12:00 2026
  * Last change:  
  * 3 nodes configured
  * 1 resource instance configured

Node List:
  * Online: [ n1 ]
  * OFFLINE: [ n2 n3 ]

Full List of Resources:
  * web	(ocf:heartbeat:nginx):	 Stopped (should run)
----
----

# Quorum was lost, and the policy is to freeze.
cluster
property stonith-enabled=false no-quorum-policy=freeze
primitive web ocf:heartbeat:nginx op monitor interval=10s meta target-role=Stopped
----

after
off n2
off n3
inject -q 0
configure primitive web ocf:heartbeat:nginx op monitor interval=10s
settle
----

ask
mainstay explain web
----
web is not running: this partition has no quorum, so it cannot start resources (no-quorum-policy=freeze)
fix: restore contact with n2 and n3
then web starts on n1
next: Start web ( n1 ) due to no quorum (blocked)
web (ocf:heartbeat:nginx) is stopped; scores by node:
  n1: 0
  n2: 0
      -INFINITY  the node is offline
  n3: 0
      -INFINITY  the node is offline

# A node vanished, and no device can cut it off.
cluster
property stonith-enabled=true
primitive power stonith:fence_ipmilan params pcmk_host_list="n1 n2" op monitor interval=60s
primitive db ocf:heartbeat:pgsql op monitor interval=10s
location db-home db 100: n3
----

after
lose n3
----

ask
mainstay explain db
mainstay explain n3
----
db cannot be recovered until n3, where it was running, is fenced: it stopped responding on all links; no fence device can fence n3
fix: bring n3 back online, or verify that it is powered off and run: mainstay fence confirm n3
then db starts on n2
next: Move db ( n3 -> n2 )
db (ocf:heartbeat:pgsql) is started on n3; scores by node:
* n3: 100
      +100  location constraint [db-home]
      -INFINITY  the node is unclean and must be fenced first
  n1: 0
  n2: 0
# mainstay fence confirm n3
=> db starts on n2; nothing else is affected
n3 must be fenced: it stopped responding on all links; no fence device can fence n3
fix: bring n3 back online, or verify that it is powered off and run: mainstay fence confirm n3
then db starts on n2
next: Fence n3 ( reboot ) due to peer is no longer part of the cluster
next: Move db ( n3 -> n2 )
note: to prevent this from happening again
  remedy: check the node's power, its kernel log and the network

# Fencing is enabled, and no device is there.
cluster
primitive web ocf:heartbeat:nginx op monitor interval=10s
----

ask
mainstay explain web
----
web is not running: fencing is enabled but no fence device is configured, so no resource can start
fix: configure a fence device for every node or, only in a test cluster with no valuable data, disable fencing: mainstay crm configure property stonith-enabled=false
then web starts on n1
web (ocf:heartbeat:nginx) is stopped; scores by node:
  fencing is enabled, but no fence device is configured
  n1: 0
  n2: 0
  n3: 0
# mainstay crm configure property stonith-enabled=false
=> web starts on n1; nothing else is affected

# An opt-in cluster.
cluster
property stonith-enabled=false symmetric-cluster=false
primitive web ocf:heartbeat:nginx op monitor interval=10s
primitive db ocf:heartbeat:pgsql op monitor interval=10s
location db-1 db 0: n1
colocation web-db inf: web db
----

ask
mainstay explain web
mainstay explain db n2
----
web is not running: no location constraint allows web on n1, n2 and n3, and this is an opt-in cluster (symmetric-cluster=false)
fix: mainstay crm configure location web-on-n1 web 0: n1
then web starts on n1
web (ocf:heartbeat:nginx) is stopped; scores by node:
  n1: -
      -INFINITY  no location constraint allows it there, and this is an opt-in cluster (symmetric-cluster=false)
  n2: -
      -INFINITY  no location constraint allows it there, and this is an opt-in cluster (symmetric-cluster=false)
  n3: -
      -INFINITY  no location constraint allows it there, and this is an opt-in cluster (symmetric-cluster=false)
# mainstay crm configure location web-on-n1 web 0: n1
=> web starts on n1; nothing else is affected
db is running on n1, not on n2: no location constraint allows db on n2, and this is an opt-in cluster (symmetric-cluster=false)
fix: mainstay resource move db n2
then db moves from n1 to n2
db (ocf:heartbeat:pgsql) is started on n1; scores by node:
  n2: -
      -INFINITY  no location constraint allows it there, and this is an opt-in cluster (symmetric-cluster=false)
# mainstay resource move db n2
=> db moves from n1 to n2 (down for about 8.0 s); nothing else is affected

# No node has enough memory.
cluster
node 1: n1 utilization memory=4096
node 2: n2 utilization memory=2048
property stonith-enabled=false placement-strategy=balanced
primitive small ocf:heartbeat:VirtualDomain utilization memory=3000 meta priority=10
primitive big ocf:heartbeat:VirtualDomain utilization memory=3500
----

ask
mainstay explain big
----
big is not running: big needs 3500 memory: n1 has 1096 of 4096 free after placing small, n2 has 2048 of 2048 free
fix: stop a less important resource, or give this one a higher priority; if the node actually has more capacity: mainstay crm node utilization n1 set memory 6500
then big starts on n1
big (ocf:heartbeat:VirtualDomain) is stopped; scores by node:
  n1: 0
      -INFINITY  the node does not have enough free capacity (utilization)
  n2: 0
      -INFINITY  the node does not have enough free capacity (utilization)
# mainstay crm node utilization n1 set memory 6500
=> big starts on n1; nothing else is affected

# The node's health.
cluster
node 1: n1
node 2: n2
property stonith-enabled=false node-health-strategy=migrate-on-red
primitive web ocf:heartbeat:nginx op monitor interval=10s
location web-1 web -inf: n2
----

after
attribute n1 #health-smart red
settle
----

ask
mainstay explain web
mainstay explain n1
----
web is not running: node n1 is unhealthy: #health-smart=red
  a location constraint bans web on n2 [web-1]
fix: fix the problem on n1; the health agent then sets the attribute to green
then web starts on n1
web (ocf:heartbeat:nginx) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  node health (node-health-strategy)
  n2: -INFINITY
      -INFINITY  location constraint [web-1]
n1 cannot run resources: node n1 is unhealthy: #health-smart=red
fix: fix the problem on n1; the health agent then sets the attribute to green
then web starts on n1

# The ticket is at the other site.
cluster
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op monitor interval=10s
primitive web ocf:heartbeat:nginx op monitor interval=10s
rsc_ticket db-needs-payments payments: db loss-policy=stop
order web-db Mandatory: db web
----

ask
mainstay explain web
mainstay explain payments
----
web is not running: db requires ticket payments, which is not granted to this site [db-needs-payments]
  web starts after db [web-db]
fix: if booth manages the ticket, run "mainstay ticket grant payments"; otherwise, make sure that no other site holds it and run: crm_ticket --ticket payments --grant --force
then db starts on n1; web starts on n2
next: Start web ( n1 ) due to the start of db, which cannot run (blocked)
web (ocf:heartbeat:nginx) is stopped; scores by node:
  -INFINITY  it is waiting for db
  n1: 0
  n2: 0
  n3: 0
# crm_ticket --ticket payments --grant --force
=> db starts on n1; web starts on n2; nothing else is affected
ticket payments is not granted to this site; db depends on it
fix: if booth manages the ticket, run "mainstay ticket grant payments"; otherwise, make sure that no other site holds it and run: crm_ticket --ticket payments --grant --force
then db starts on n1; web starts on n2

# All nodes that may run it are in standby.
cluster
node 1: n1 attributes standby=on
node 2: n2
property stonith-enabled=false
primitive ip ocf:heartbeat:IPaddr2 op monitor interval=10s
primitive web ocf:heartbeat:nginx op monitor interval=10s
location never-2 ip -inf: n2
colocation web-ip inf: web ip
----

ask
mainstay explain web
mainstay explain never-2
mainstay explain n1
----
web is not running: n1 is in standby
  web must be colocated with ip [web-ip]
  a location constraint bans ip on n2 [never-2]
fix: mainstay node online n1
then ip and web start on n1
web (ocf:heartbeat:nginx) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  it must be colocated with ip [web-ip]
      -INFINITY  the node is in standby
  n2: -INFINITY
      -INFINITY  it must be colocated with ip [web-ip]
# mainstay node online n1
=> ip starts on n1; web starts on n1; nothing else is affected
never-2 bans ip from n2; without it, ip and web start on n2
n1 cannot run resources: n1 is in standby
fix: mainstay node online n1
then ip and web start on n1

# Two services that exclude each other, and one node left.
cluster
node 1: n1
node 2: n2 attributes standby=on
property stonith-enabled=false
primitive a ocf:heartbeat:Dummy op monitor interval=10s
primitive b ocf:heartbeat:Dummy op monitor interval=10s
colocation apart -inf: b a
----

ask
mainstay explain b
----
b is not running: n2 is in standby
  b must not run on the same node as a, which is running on n1 [apart]
fix: mainstay node online n2
then b starts on n2
b (ocf:heartbeat:Dummy) is stopped; scores by node:
  n2: 0
      -INFINITY  the node is in standby
  n1: -INFINITY
      -INFINITY  it must not run on the same node as a [apart]
# mainstay node online n2
=> b starts on n2; nothing else is affected

# Nothing is wrong.
cluster
property stonith-enabled=false
primitive web ocf:heartbeat:nginx op monitor interval=10s
----

ask
mainstay explain web
mainstay explain wbe
mainstay explain n2
mainstay explain n9
----
web is running on n1: no other node has a higher score
web (ocf:heartbeat:nginx) is started on n1; scores by node:
* n1: 0
  n2: 0
  n3: 0
mainstay: resource, node, constraint or ticket "wbe" not found in the configuration; did you mean "web"?
exit code 105
n2 is healthy and is running no resources
mainstay: resource, node, constraint or ticket "n9" not found in the configuration; did you mean "n1"?
exit code 105

# No node defines the capacity that the resource needs.
cluster
node 1: n1
node 2: n2 utilization memory=2048
property stonith-enabled=false placement-strategy=utilization
primitive app ocf:heartbeat:Dummy op monitor interval=10s utilization cpu=4
----

ask
mainstay explain app
----
app is not running: app needs 4 cpu: n1 has 0 of 0 free, n2 has 0 of 0 free
fix: reduce what the resource needs; if the node actually has more capacity: mainstay crm node utilization n1 set cpu 4
then app starts on n1
app (ocf:heartbeat:Dummy) is stopped; scores by node:
  n1: 0
      -INFINITY  the node does not have enough free capacity (utilization)
  n2: 0
      -INFINITY  the node does not have enough free capacity (utilization)
# mainstay crm node utilization n1 set cpu 4
=> app starts on n1; nothing else is affected

# Each of two causes keeps resources off the node, so one fix is not enough.
cluster
node 1: n1 attributes standby=on maintenance=on
node 2: n2
property stonith-enabled=false
primitive app ocf:heartbeat:Dummy op monitor interval=10s
----

ask
mainstay explain n1
----
n1 cannot run resources: n1 is in standby; n1 is in maintenance mode
why the node cannot run resources; all of these must be fixed:
  n1 is in standby
    fix: mainstay node online n1
  n1 is in maintenance mode
    fix: mainstay node ready n1
# mainstay node online n1
=> no resources are affected
# mainstay node ready n1
=> no resources are affected

# A secret parameter is missing, as after a restore from an archive of pcs.
cluster
property stonith-enabled=false
----

after
configure primitive db ocf:heartbeat:Dummy params passwd="lrm://" op monitor interval=10s
settle -F db_start_0@n1=6
said db n1 Unable to load CIB secrets: secret passwd of resource db: not stored on this node
----

ask
mainstay explain db
----
db is not running: start of db failed on n1 at 03:12:00: "Unable to load CIB secrets: secret passwd of resource db: not stored on this node"
fix: run "cibsecret sync" on a node that has the secret, or store it again with "cibsecret set db PARAMETER", then run: mainstay resource cleanup db
then db starts on n1
db (ocf:heartbeat:Dummy) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  it failed with a configuration error, which prevents it from running on any node
      -INFINITY  its start has failed there (start-failure-is-fatal)
  n2: -INFINITY
      -INFINITY  it failed with a configuration error, which prevents it from running on any node
  n3: -INFINITY
      -INFINITY  it failed with a configuration error, which prevents it from running on any node
# mainstay resource cleanup db
=> db starts on n1; nothing else is affected
