# Its node is in standby, and it stays there: it is not managed.
cluster
property stonith-enabled=false
primitive a ocf:heartbeat:Dummy op monitor interval=10s
----

after
configure primitive a ocf:heartbeat:Dummy op monitor interval=10s meta is-managed=false
configure node 1: n1 attributes standby=on
settle
----

ask
mainstay explain a
mainstay explain a n2
mainstay explain n1
----
a is running on n1, but the cluster will not move or recover it: a is unmanaged, so the cluster does not start or stop it (is-managed=false)
fix: mainstay resource manage a
then a moves from n1 to n2
a (ocf:heartbeat:Dummy) is started on n1, unmanaged; scores by node:
* n1: INFINITY
      +INFINITY  it is running there and is unmanaged
      -INFINITY  the node is in standby
  n2: 0
  n3: 0
# mainstay resource manage a
=> a moves from n1 to n2 (down for about 0.1 s); nothing else is affected
a is running on n1, not on n2: a is unmanaged, so the cluster does not start or stop it (is-managed=false)
fix: mainstay resource manage a
then a moves from n1 to n2
a (ocf:heartbeat:Dummy) is started on n1, unmanaged; scores by node:
  n2: 0
n1 cannot run resources: n1 is in standby; a will stay there; see mainstay explain a
fix: mainstay node online n1
# mainstay node online n1
=> no resources are affected

# Its node is in maintenance, and it runs there; an operator moved it.
cluster
property stonith-enabled=false
primitive a ocf:heartbeat:Dummy op monitor interval=10s
----

after
configure node 1: n1 attributes maintenance=on
configure location cli-prefer-a a role=Started inf: n2
settle
----

ask
mainstay explain a
mainstay explain a n2
----
a is running on n1, but the cluster will not move or recover it: n1 is in maintenance mode
fix: mainstay node ready n1
then a moves from n1 to n2
a (ocf:heartbeat:Dummy) is started on n1, unmanaged; scores by node:
* n1: INFINITY
      +INFINITY  it is running there and is unmanaged
      -INFINITY  the node is in maintenance mode
  n2: INFINITY
      +INFINITY  location constraint [cli-prefer-a]
  n3: 0
# mainstay node ready n1
=> a moves from n1 to n2 (down for about 0.1 s); nothing else is affected
a is running on n1, not on n2: n1 is in maintenance mode
fix: mainstay node ready n1
then a moves from n1 to n2
a (ocf:heartbeat:Dummy) is started on n1, unmanaged; scores by node:
  n2: INFINITY
      +INFINITY  location constraint [cli-prefer-a]

# A failure is ignored: it is dead and counts as running.
cluster
property stonith-enabled=false
primitive a ocf:heartbeat:Dummy op monitor interval=10s on-fail=ignore
----

after
inject -i a_monitor_10000@n1=7
settle
----

ask
mainstay explain a
----
a is running on n1 according to the cluster, but its monitor operation failed at 03:12:00: it was not running (exit code 7); the failure is ignored (on-fail=ignore)
a (ocf:heartbeat:Dummy) is started on n1; scores by node:
* n1: 0
  n2: 0
  n3: 0

# A failure of the monitor demoted it.
cluster
property stonith-enabled=false
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted on-fail=demote op monitor interval=11s role=Unpromoted
clone dbs db meta promotable=true
----

after
attribute n1 master-db 10
attribute n2 master-db 5
settle
inject -i db_monitor_10000@n1=9
said db n1 read-only file system
----

ask
mainstay explain dbs
----
dbs is running on n1, n2 and n3, promoted on n1: n1 has the higher promotion score: 10 from the agent (master-db), against 5 from the agent (master-db) on n2; on n1 its monitor operation failed at 03:12:00: "read-only file system"
next: Re-promote db:0 ( Promoted n1 )
dbs (clone) is active on n1, n2 and n3; scores by node:
* n1: 0
* n2: 0
* n3: 0
  db (ocf:pacemaker:Stateful) is promoted on n1, failed
  db (ocf:pacemaker:Stateful) is unpromoted on n2
  db (ocf:pacemaker:Stateful) is unpromoted on n3

# The ticket for the promoted role is not here.
cluster
property stonith-enabled=false
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone dbs db meta promotable=true
rsc_ticket t-db site: dbs:Promoted loss-policy=demote
primitive vip ocf:heartbeat:Dummy op monitor interval=10s
colocation c inf: vip dbs:Promoted
----

after
attribute n1 master-db 10
settle
----

ask
mainstay explain dbs
mainstay explain vip
----
no instance of dbs is promoted: dbs requires ticket site, which is not granted to this site [t-db]
fix: if booth manages the ticket, run "mainstay ticket grant site"; otherwise, make sure that no other site holds it and run: crm_ticket --ticket site --grant --force
then db is promoted on n1; vip starts on n1
dbs (clone) is active on n1, n2 and n3; scores by node:
  -INFINITY  the ticket for the promoted role is not granted to this site [t-db]
* n1: 0
* n2: 0
* n3: 0
  db (ocf:pacemaker:Stateful) is unpromoted on n1
  db (ocf:pacemaker:Stateful) is unpromoted on n2
  db (ocf:pacemaker:Stateful) is unpromoted on n3
# crm_ticket --ticket site --grant --force
=> db:0 is promoted on n1; vip starts on n1; nothing else is affected
vip is not running: dbs requires ticket site, which is not granted to this site [t-db]
  vip must be colocated with dbs in role Promoted [c]
fix: if booth manages the ticket, run "mainstay ticket grant site"; otherwise, make sure that no other site holds it and run: crm_ticket --ticket site --grant --force
then db is promoted on n1; vip starts on n1
vip (ocf:heartbeat:Dummy) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  it must be colocated with dbs
  n2: -INFINITY
      -INFINITY  it must be colocated with dbs
  n3: -INFINITY
      -INFINITY  it must be colocated with dbs

# A preference pulls a follower, and the follower pulls it.
cluster
property stonith-enabled=false
primitive db ocf:heartbeat:Dummy op monitor interval=10s
primitive app ocf:heartbeat:Dummy op monitor interval=10s
colocation app-with-db inf: app db
location db-home db 50: n1
location app-home app 200: n2
----

ask
mainstay explain db
mainstay explain db n1
----
db is running on n2, although it prefers n1 [db-home]: score 200 of the colocated app [app-home] for n2 outweighs score 50 [db-home] for n1
fix: mainstay resource move db n1
then db and app move from n2 to n1
db (ocf:heartbeat:Dummy) is started on n2; scores by node:
* n2: 200
  n1: 50
      +50  location constraint [db-home]
  n3: 0
# mainstay resource move db n1
=> db moves from n2 to n1 (down for about 0.1 s); app moves from n2 to n1 (down for about 0.1 s); nothing else is affected
db is running on n2, not on n1: score 200 of the colocated app [app-home] for n2 outweighs score 50 [db-home] for n1
fix: mainstay resource move db n1
then db and app move from n2 to n1
db (ocf:heartbeat:Dummy) is started on n2; scores by node:
  n1: 50
      +50  location constraint [db-home]

# The first of an order is a group, whose last member is stopped.
cluster
property stonith-enabled=false
primitive a ocf:heartbeat:Dummy op monitor interval=10s
primitive b ocf:heartbeat:Dummy op monitor interval=10s meta target-role=Stopped
group g a b
primitive c ocf:heartbeat:Dummy op monitor interval=10s
order g-c Mandatory: g c
----

ask
mainstay explain c
----
c is not running: b is disabled (target-role=Stopped)
  c is waiting for b
fix: mainstay resource start b
then b starts on n1; c starts on n2
next: Start c ( n2 ) due to the start of g, which cannot run (blocked)
c (ocf:heartbeat:Dummy) is stopped; scores by node:
  -INFINITY  it is waiting for b
  n1: 0
  n2: 0
  n3: 0
# mainstay resource start b
=> b starts on n1; c starts on n2; nothing else is affected

# An opt-in cluster, where two partners are allowed on different nodes.
cluster
property stonith-enabled=false
property symmetric-cluster=false
primitive a ocf:heartbeat:Dummy op monitor interval=10s
primitive b ocf:heartbeat:Dummy op monitor interval=10s
location a-n1 a 1: n1
location b-n2 b 1: n2
colocation b-a inf: b a
----

ask
mainstay explain b
----
b is not running: no location constraint allows b on n1 and n3, and this is an opt-in cluster (symmetric-cluster=false); no location constraint allows a on n2 and n3, and this is an opt-in cluster (symmetric-cluster=false)
why it is not running; any one of these fixes is enough:
  no location constraint allows b on n1 and n3, and this is an opt-in cluster (symmetric-cluster=false)
    fix: mainstay crm configure location b-on-n1 b 0: n1
    then b starts on n1
  b must be colocated with a [b-a], and
  no location constraint allows a on n2 and n3, and this is an opt-in cluster (symmetric-cluster=false)
    fix: mainstay crm configure location a-on-n2 a 0: n2
    then a moves from n1 to n2; b starts on n2
b (ocf:heartbeat:Dummy) is stopped; scores by node:
  n1: -
      -INFINITY  no location constraint allows it there, and this is an opt-in cluster (symmetric-cluster=false)
  n2: -INFINITY
      +1  location constraint [b-n2]
      -INFINITY  it must be colocated with a [b-a]
  n3: -
      -INFINITY  no location constraint allows it there, and this is an opt-in cluster (symmetric-cluster=false)
# mainstay crm configure location b-on-n1 b 0: n1
=> b starts on n1; nothing else is affected
# mainstay crm configure location a-on-n2 a 0: n2
=> a moves from n1 to n2 (down for about 0.1 s); b starts on n2; nothing else is affected

# Two nodes, one is lost, and quorum with it.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2
primitive a ocf:heartbeat:Dummy op monitor interval=10s
location h a 1: n2
----

after
lose n2
inject -q no
----

ask
mainstay explain a
----
a is not running: this partition has no quorum, so it cannot start resources (no-quorum-policy=stop)
fix: restore contact with n2
then a starts on n1
next: Start a ( n1 ) due to no quorum (blocked)
a (ocf:heartbeat:Dummy) is stopped; scores by node:
  n2: 1
      +1  location constraint [h]
      -INFINITY  the node is offline
  n1: 0

# A clone of a group whose first member failed on one node.
cluster
property stonith-enabled=false
primitive dlm ocf:heartbeat:Dummy op monitor interval=10s
primitive lvm ocf:heartbeat:Dummy op monitor interval=10s
group base dlm lvm
clone bases base meta interleave=true
----

after
inject -i dlm_monitor_10000@n2=7
settle -F dlm_start_0@n2=1
----

ask
mainstay explain bases
mainstay explain lvm n2
mainstay explain lvm
mainstay explain base
----
bases is running on n1 and n3, not on n2: start of dlm failed on n2 at 03:12:00: unspecified error (exit code 1); a failed start bans it from the node (start-failure-is-fatal)
fix: check the log on n2 to find out why dlm failed, fix the cause, then run: mainstay resource cleanup dlm
then dlm and lvm start on n2
bases (clone) is active on n1 and n3; scores by node:
* n1: 0
* n3: 0
  n2: -INFINITY
      -INFINITY  its start has failed there (start-failure-is-fatal)
  base:0 (group) is active on n1
  * n1: 0
    n3: 0
    n2: -INFINITY
        -INFINITY  its start has failed there (start-failure-is-fatal)
    dlm (ocf:heartbeat:Dummy) is started on n1
    lvm (ocf:heartbeat:Dummy) is started on n1
  base:1 (group) is active on n3
  * n3: 0
    n1: -INFINITY
    n2: -INFINITY
        -INFINITY  its start has failed there (start-failure-is-fatal)
    dlm (ocf:heartbeat:Dummy) is started on n3
    lvm (ocf:heartbeat:Dummy) is started on n3
  base:2 (group)
    n1: -INFINITY
    n2: -INFINITY
        -INFINITY  its start has failed there (start-failure-is-fatal)
    n3: -INFINITY
    dlm (ocf:heartbeat:Dummy) is stopped
    lvm (ocf:heartbeat:Dummy) is stopped
# mainstay resource cleanup dlm
=> dlm:2 starts on n2; lvm:2 starts on n2; nothing else is affected
lvm is running on n1 and n3, not on n2: start of dlm failed on n2 at 03:12:00: unspecified error (exit code 1); a failed start bans it from the node (start-failure-is-fatal)
  lvm starts after dlm in group base
fix: check the log on n2 to find out why dlm failed, fix the cause, then run: mainstay resource cleanup dlm
then dlm and lvm start on n2
lvm is running on n1 and n3, not on n2: start of dlm failed on n2 at 03:12:00: unspecified error (exit code 1); a failed start bans it from the node (start-failure-is-fatal)
  lvm starts after dlm in group base
fix: check the log on n2 to find out why dlm failed, fix the cause, then run: mainstay resource cleanup dlm
then dlm and lvm start on n2
bases is running on n1 and n3, not on n2: start of dlm failed on n2 at 03:12:00: unspecified error (exit code 1); a failed start bans it from the node (start-failure-is-fatal)
fix: check the log on n2 to find out why dlm failed, fix the cause, then run: mainstay resource cleanup dlm
then dlm and lvm start on n2
bases (clone) is active on n1 and n3; scores by node:
* n1: 0
* n3: 0
  n2: -INFINITY
      -INFINITY  its start has failed there (start-failure-is-fatal)
  base:0 (group) is active on n1
  * n1: 0
    n3: 0
    n2: -INFINITY
        -INFINITY  its start has failed there (start-failure-is-fatal)
    dlm (ocf:heartbeat:Dummy) is started on n1
    lvm (ocf:heartbeat:Dummy) is started on n1
  base:1 (group) is active on n3
  * n3: 0
    n1: -INFINITY
    n2: -INFINITY
        -INFINITY  its start has failed there (start-failure-is-fatal)
    dlm (ocf:heartbeat:Dummy) is started on n3
    lvm (ocf:heartbeat:Dummy) is started on n3
  base:2 (group)
    n1: -INFINITY
    n2: -INFINITY
        -INFINITY  its start has failed there (start-failure-is-fatal)
    n3: -INFINITY
    dlm (ocf:heartbeat:Dummy) is stopped
    lvm (ocf:heartbeat:Dummy) is stopped

# A ticket is asked for by a tag, and room by a template.
cluster
property stonith-enabled=false
node 1: n1 utilization cpu=1
property placement-strategy=balanced
rsc_template big ocf:heartbeat:Dummy utilization cpu=2
primitive a @big
primitive b ocf:heartbeat:Dummy op monitor interval=10s
tag here b
rsc_ticket t site: here
----

ask
mainstay explain a
mainstay explain b
----
a is not running: a needs 2 cpu: n1 has 1 of 1 free
fix: reduce what the resource needs; if the node actually has more capacity: mainstay crm node utilization n1 set cpu 2
then a starts on n1
a (ocf:heartbeat:Dummy) is stopped; scores by node:
  n1: 0
      -INFINITY  the node does not have enough free capacity (utilization)
# mainstay crm node utilization n1 set cpu 2
=> a starts on n1; nothing else is affected
b is not running: b requires ticket site, which is not granted to this site [t]
fix: if booth manages the ticket, run "mainstay ticket grant site"; otherwise, make sure that no other site holds it and run: crm_ticket --ticket site --grant --force
then b starts on n1
b (ocf:heartbeat:Dummy) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  the ticket is not granted to this site
# crm_ticket --ticket site --grant --force
=> b starts on n1; nothing else is affected

# A constraint confines it to a node that is in standby.
cluster
property stonith-enabled=false
primitive a ocf:heartbeat:Dummy op monitor interval=10s
location only a resource-discovery=exclusive 10: n1
----

after
configure node 1: n1 attributes standby=on
settle
----

ask
mainstay explain a
mainstay explain a n2
----
a is not running: n1 is in standby
  a can run only on the nodes listed in only (resource-discovery=exclusive)
fix: mainstay node online n1
then a starts on n1
a (ocf:heartbeat:Dummy) is stopped; scores by node:
  n1: 10
      +10  location constraint [only]
      -INFINITY  the node is in standby
  n2: -INFINITY
      -INFINITY  a constraint restricts it to other nodes (resource-discovery=exclusive)
  n3: -INFINITY
      -INFINITY  a constraint restricts it to other nodes (resource-discovery=exclusive)
# mainstay node online n1
=> a starts on n1; nothing else is affected
a is not running on n2 or on any other node: n1 is in standby
  a can run only on the nodes listed in only (resource-discovery=exclusive)
fix: mainstay node online n1
then a starts on n1
a (ocf:heartbeat:Dummy) is stopped; scores by node:
  n2: -INFINITY
      -INFINITY  a constraint restricts it to other nodes (resource-discovery=exclusive)

# Stickiness is INFINITY and the preference, too.
cluster
property stonith-enabled=false
primitive a ocf:heartbeat:Dummy op monitor interval=10s meta resource-stickiness=INFINITY
----

after
configure location h a inf: n2
settle
----

ask
mainstay explain a
----
a is running on n1, although it prefers n2 [h]: the resource-stickiness of a is INFINITY, which keeps it on n1 despite any location preference
fix: if it may follow its preferences from now on: mainstay crm resource meta a set resource-stickiness 1
then a moves from n1 to n2
a (ocf:heartbeat:Dummy) is started on n1; scores by node:
* n1: INFINITY
      +INFINITY  it is already running there (resource-stickiness)
  n2: INFINITY
      +INFINITY  location constraint [h]
  n3: 0
# mainstay crm resource meta a set resource-stickiness 1
=> a moves from n1 to n2 (down for about 0.1 s); nothing else is affected

# The promoted instance needs an address that is down.
cluster
property stonith-enabled=false
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone dbs db meta promotable=true
primitive vip ocf:heartbeat:Dummy op monitor interval=10s meta target-role=Stopped
colocation lead-with-vip inf: dbs:Promoted vip
----

after
attribute n1 master-db 10
settle
----

ask
mainstay explain dbs
----
no instance of dbs is promoted: vip is disabled (target-role=Stopped)
  dbs in role Promoted must be colocated with vip [lead-with-vip]
fix: mainstay resource start vip
then db is promoted on n1; vip starts on n1
dbs (clone) is active on n1, n2 and n3; scores by node:
* n1: 0
* n2: 0
* n3: 0
  db (ocf:pacemaker:Stateful) is unpromoted on n1
  db (ocf:pacemaker:Stateful) is unpromoted on n2
  db (ocf:pacemaker:Stateful) is unpromoted on n3
# mainstay resource start vip
=> db:0 is promoted on n1; vip starts on n1; nothing else is affected

# The promotion is ordered after something that is stopped.
cluster
property stonith-enabled=false
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone dbs db meta promotable=true
primitive vip ocf:heartbeat:Dummy op monitor interval=10s meta target-role=Stopped
order o Mandatory: vip:start dbs:promote
----

after
attribute n1 master-db 10
settle
----

ask
mainstay explain dbs
----
no instance of dbs is promoted: vip is disabled (target-role=Stopped)
  dbs is promoted after vip starts [o]
fix: mainstay resource start vip
then db is promoted on n1; vip starts on n1
next: Promote db:0 ( Unpromoted -> Promoted n1 ) due to the start of vip, which cannot run (blocked)
dbs (clone) is active on n1, n2 and n3; scores by node:
* n1: 0
* n2: 0
* n3: 0
  db (ocf:pacemaker:Stateful) is unpromoted on n1
  db (ocf:pacemaker:Stateful) is unpromoted on n2
  db (ocf:pacemaker:Stateful) is unpromoted on n3
# mainstay resource start vip
=> db:0 is promoted on n1; vip starts on n1; nothing else is affected

# An order waits for a stop.
cluster
property stonith-enabled=false
primitive a ocf:heartbeat:Dummy op monitor interval=10s
primitive b ocf:heartbeat:Dummy op monitor interval=10s
----

after
configure primitive c ocf:heartbeat:Dummy op monitor interval=10s
configure order o Mandatory: a:stop c:start symmetrical=false
settle
----

ask
mainstay explain o
----
o starts c after a has stopped; removing it would change nothing right now

# An operator moved it to a node in standby.
cluster
property stonith-enabled=false
primitive a ocf:heartbeat:Dummy op monitor interval=10s
----

after
configure node 2: n2 attributes standby=on
configure location cli-prefer-a a role=Started inf: n2
settle
----

ask
mainstay explain a
----
a is running on n1, although an operator moved it to n2 [cli-prefer-a]: n2 is in standby
fix: mainstay node online n2
then a moves from n1 to n2
a (ocf:heartbeat:Dummy) is started on n1; scores by node:
  n2: INFINITY
      +INFINITY  location constraint [cli-prefer-a]
      -INFINITY  the node is in standby
* n1: 0
  n3: 0
# mainstay node online n2
=> a moves from n1 to n2 (down for about 0.1 s); nothing else is affected

# It runs on the only node that is left for it.
cluster
property stonith-enabled=false
primitive a ocf:heartbeat:Dummy op monitor interval=10s
location no1 a -inf: n1
----

after
configure node 2: n2 attributes standby=on
settle
----

ask
mainstay explain a
----
a is running on n3, the only eligible node (on n1: location constraint [no1]; on n2: the node is in standby)
a (ocf:heartbeat:Dummy) is started on n3; scores by node:
  n2: 0
      -INFINITY  the node is in standby
* n3: 0
  n1: -INFINITY
      -INFINITY  location constraint [no1]
