# A node vanished; a device is to cut it off.
cluster
property stonith-enabled=true
primitive power stonith:fence_ipmilan params pcmk_host_list="n1 n2 n3" op monitor interval=60s
primitive db ocf:heartbeat:pgsql op monitor interval=10s
primitive web ocf:heartbeat:nginx op monitor interval=10s
location db-home db 100: n3
order web-db Mandatory: db web
----

after
lose n3
----

ask
mainstay explain web
mainstay explain db
mainstay explain db n1
mainstay explain power
----
web is running on n2; it is about to be restarted: it depends on db, which is starting or restarting; this must wait until n3 is fenced: it stopped responding on all links; power will fence n3
fix: bring n3 back online, or verify that it is powered off and run: mainstay fence confirm n3
then db starts on n2
next: Restart web ( n2 ) due to the start of db
web (ocf:heartbeat:nginx) is started on n2; scores by node:
  it depends on db, which is starting or restarting
  n1: 0
* n2: 0
  n3: 0
      -INFINITY  the node is unclean and must be fenced first
# mainstay fence confirm n3
=> db starts on n2; web restarts on n2 (down for about 5.5 s); nothing else is affected
db cannot be recovered until n3, where it was running, is fenced: it stopped responding on all links; power will fence n3
fix: bring n3 back online, or verify that it is powered off and run: mainstay fence confirm n3
then db starts on n2
next: Move db ( n3 -> n2 )
db (ocf:heartbeat:pgsql) is started on n3; scores by node:
* n3: 100
      +100  location constraint [db-home]
      -INFINITY  the node is unclean and must be fenced first
  n1: 0
  n2: 0
db cannot be recovered until n3, where it was running, is fenced: it stopped responding on all links; power will fence n3
fix: bring n3 back online, or verify that it is powered off and run: mainstay fence confirm n3
then db starts on n2
next: Move db ( n3 -> n2 )
db (ocf:heartbeat:pgsql) is started on n3; scores by node:
  n1: 0
power is running on n1: no other node has a higher score
power (stonith:fence_ipmilan) is started on n1; scores by node:
* n1: 0
  n2: 0
  n3: 0
      -INFINITY  the node is unclean and must be fenced first

# Nobody can connect to a remote node.
cluster
node 1: n1
node 2: n2
property stonith-enabled=false
primitive edge ocf:pacemaker:remote params server=10.0.0.9 op monitor interval=10s
primitive web ocf:heartbeat:nginx op monitor interval=10s
location web-edge web inf: edge
location web-n1 web -inf: n1
location web-n2 web -inf: n2
----

after
inject -i edge_monitor_10000@n1=1
settle -F edge_start_0@n1=1 -F edge_start_0@n2=1
----

ask
mainstay explain web
mainstay explain edge
----
web is not running: start of edge failed on n1 at 03:12:00: unspecified error (exit code 1); it also failed on n2; a failed start bans it from the node (start-failure-is-fatal)
  edge is a remote node that is not connected
fix: check the log on n1 to find out why edge failed, fix the cause, then run: mainstay resource cleanup edge
then edge starts on n1; web starts on edge
web (ocf:heartbeat:nginx) is stopped; scores by node:
  edge: INFINITY
      +INFINITY  location constraint [web-edge]
      -INFINITY  the node is offline
  n1: -INFINITY
      -INFINITY  location constraint [web-n1]
  n2: -INFINITY
      -INFINITY  location constraint [web-n2]
# mainstay resource cleanup edge
=> edge starts on n1; web starts on edge; nothing else is affected
edge is not running: start of edge failed on n1 at 03:12:00: unspecified error (exit code 1); it also failed on n2; a failed start bans it from the node (start-failure-is-fatal)
fix: check the log on n1 to find out why edge failed, fix the cause, then run: mainstay resource cleanup edge
then edge starts on n1; web starts on edge
edge (ocf:pacemaker:remote) is stopped; scores by node:
  edge: -INFINITY
      -INFINITY  the node is offline
  n1: -INFINITY
      -INFINITY  its start has failed there (start-failure-is-fatal)
  n2: -INFINITY
      -INFINITY  its start has failed there (start-failure-is-fatal)

# A guest node, and the virtual machine that it is was stopped.
cluster
property stonith-enabled=false
primitive vm ocf:heartbeat:VirtualDomain params config=/etc/vm.xml meta remote-node=guest target-role=Stopped
primitive web ocf:heartbeat:nginx op monitor interval=10s
location web-guest web inf: guest
location web-not-members web rule -inf: #kind ne container
----

ask
mainstay explain web
mainstay explain guest
----
web is not running: vm is disabled (target-role=Stopped)
  guest is a guest node provided by vm
fix: mainstay resource start vm
then vm and guest start on n1; web starts on guest
next: Start web ( guest ) due to the start of guest, which cannot run (blocked)
web (ocf:heartbeat:nginx) is stopped; scores by node:
  -INFINITY  it is waiting for vm
  -INFINITY  it is waiting for guest
  guest: INFINITY
      +INFINITY  location constraint [web-guest]
      -INFINITY  the node is offline
  n1: -INFINITY
      -INFINITY  location constraint [web-not-members]
  n2: -INFINITY
      -INFINITY  location constraint [web-not-members]
  n3: -INFINITY
      -INFINITY  location constraint [web-not-members]
# mainstay resource start vm
=> vm starts on n1; web starts on guest; guest starts on n1; nothing else is affected
guest cannot run resources: guest is not connected
fix: run mainstay explain vm
next: Start web ( guest ) due to the start of guest, which cannot run (blocked)

# A rule keeps it away during the day.
cluster
property stonith-enabled=false
primitive backup ocf:heartbeat:Dummy op monitor interval=10s
location at-day backup rule -inf: date lt 2026-12-24
----

ask
mainstay explain backup
mainstay explain at-day
----
backup is not running: a location constraint bans backup while the date is before 2026-12-24 [at-day]
fix: wait until the rule no longer applies or, if the constraint is no longer needed: mainstay crm configure delete at-day
then backup starts on n1
backup (ocf:heartbeat:Dummy) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  location constraint [at-day]
  n2: -INFINITY
      -INFINITY  location constraint [at-day]
  n3: -INFINITY
      -INFINITY  location constraint [at-day]
# mainstay crm configure delete at-day
=> backup starts on n1; nothing else is affected
at-day gives backup the score -INFINITY where the date is before 2026-12-24; it expires at 2026-12-24 00:00:00; without it, backup starts on n1

# The failure expires by itself.
cluster
node 1: n1
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op monitor interval=10s meta migration-threshold=1 failure-timeout=10min
----

after
inject -i db_monitor_10000@n1=7
settle
----

ask
mainstay explain db
----
db is not running: monitor of db failed on n1 at 03:12:00: it was not running (exit code 7); a single failure bans it from the node (migration-threshold=1); the failure expires after 10m0s without further failures (failure-timeout)
fix: check the log on n1 to find out why db failed, fix the cause, then run: mainstay resource cleanup db
then db starts on n1
db (ocf:heartbeat:pgsql) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  its fail count there has reached migration-threshold
# mainstay resource cleanup db
=> db starts on n1; nothing else is affected

# on-fail=standby.
cluster
node 1: n1
node 2: n2
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op monitor interval=10s on-fail=standby
primitive web ocf:heartbeat:nginx op monitor interval=10s
location web-1 web 100: n1
location db-1 db 100: n1
----

after
inject -i db_monitor_10000@n1=7
settle
----

ask
mainstay explain web
mainstay explain n1
----
web is running on n2, although it prefers n1 [web-1]: n1 is in standby (on-fail=standby) because monitor of db failed there at 03:12:00: it was not running (exit code 7)
fix: fix the cause of the failure, then run: mainstay resource cleanup db --node n1
then db and web move from n2 to n1
web (ocf:heartbeat:nginx) is started on n2; scores by node:
  n1: 100
      +100  location constraint [web-1]
      -INFINITY  the node is in standby because an operation failed there (on-fail=standby)
* n2: 0
# mainstay resource cleanup db --node n1
=> db moves from n2 to n1 (down for about 8.0 s); web moves from n2 to n1 (down for about 1.0 s); nothing else is affected
n1 cannot run resources: n1 is in standby (on-fail=standby) because monitor of db failed there at 03:12:00: it was not running (exit code 7)
fix: fix the cause of the failure, then run: mainstay resource cleanup db --node n1
then db and web move from n2 to n1

# The ticket is in standby.
cluster
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op monitor interval=10s
rsc_ticket db-T T: db loss-policy=stop
----

after
inject -g T -b T
settle
----

ask
mainstay explain db
mainstay explain T
----
db is not running: db requires ticket T, which is in standby [db-T]
fix: crm_ticket --ticket T --activate
then db starts on n1
db (ocf:heartbeat:pgsql) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  the ticket is in standby [db-T]
  n2: -INFINITY
      -INFINITY  the ticket is in standby [db-T]
  n3: -INFINITY
      -INFINITY  the ticket is in standby [db-T]
# crm_ticket --ticket T --activate
=> db starts on n1; nothing else is affected
ticket T is granted to this site but is in standby; db depends on it
fix: crm_ticket --ticket T --activate
then db starts on n1

# A long chain, and its end is banned everywhere.
cluster
property stonith-enabled=false
primitive disk ocf:heartbeat:Filesystem op monitor interval=10s
primitive db ocf:heartbeat:pgsql op monitor interval=10s
primitive api ocf:heartbeat:Dummy op monitor interval=10s
primitive web ocf:heartbeat:nginx op monitor interval=10s
colocation db-disk inf: db disk
order disk-db Mandatory: disk db
order db-api Mandatory: db api
order api-web Mandatory: api web
location off disk rule -inf: san ne ok
----

after
attribute n1 san broken
attribute n2 san broken
attribute n3 san broken
settle
----

ask
mainstay explain web
----
web is not running: a location constraint bans disk on nodes where san is not ok [off]: n1 has san=broken, n2 has san=broken, n3 has san=broken
  web starts after api [api-web]
  api starts after db [db-api]
  db must be colocated with disk [db-disk]
fix: fix the condition that sets san
then disk and db start on n1; api starts on n2; web starts on n3
next: Start web ( n2 ) due to the start of api, which cannot run (blocked)
web (ocf:heartbeat:nginx) is stopped; scores by node:
  -INFINITY  it is waiting for api
  n1: 0
  n2: 0
  n3: 0

# What follows a clone in a set, with a template and a tag.
cluster
property stonith-enabled=false
rsc_template dummy ocf:heartbeat:Dummy op monitor interval=10s
primitive a @dummy meta target-role=Stopped
primitive b @dummy
primitive c @dummy
colocation together inf: ( c b ) a
order row Mandatory: a b c
tag shop a b c
----

ask
mainstay explain c
mainstay explain dummy
mainstay explain shop
mainstay explain row
mainstay explain together
----
c is not running: a is disabled (target-role=Stopped)
  c must be colocated with a [together]
fix: mainstay resource start a
then a, b and c start on n1
c (ocf:heartbeat:Dummy) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  it must be colocated with a [together]
  n2: -INFINITY
      -INFINITY  it must be colocated with a [together]
  n3: -INFINITY
      -INFINITY  it must be colocated with a [together]
# mainstay resource start a
=> a starts on n1; b starts on n1; c starts on n1; nothing else is affected
template dummy applies to a, b and c
  a is not running: a is disabled (target-role=Stopped)
  b is not running: a is disabled (target-role=Stopped)
  c is not running: a is disabled (target-role=Stopped)
tag shop applies to a, b and c
  a is not running: a is disabled (target-role=Stopped)
  b is not running: a is disabled (target-role=Stopped)
  c is not running: a is disabled (target-role=Stopped)
row starts a, b and c in this order; removing it would change nothing right now
together keeps c, b and a on the same node; removing it would change nothing right now

# Two causes at once: a wish and a failure.
cluster
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op monitor interval=10s meta target-role=Stopped
primitive web ocf:heartbeat:nginx op monitor interval=10s
order db-web Mandatory: db web
----

after
configure primitive web ocf:heartbeat:nginx op monitor interval=10s meta target-role=Stopped
----

ask
mainstay explain web
----
web is not running: web is disabled (target-role=Stopped); db is disabled (target-role=Stopped)
why it is not running; all of these must be fixed:
  web is disabled (target-role=Stopped)
    fix: mainstay resource start web
  web starts after db [db-web], and
  db is disabled (target-role=Stopped)
    fix: mainstay resource start db
then db starts on n1; web starts on n2
web (ocf:heartbeat:nginx) is stopped, disabled; scores by node:
  n1: -INFINITY
      -INFINITY  it is disabled (target-role)
  n2: -INFINITY
      -INFINITY  it is disabled (target-role)
  n3: -INFINITY
      -INFINITY  it is disabled (target-role)
# mainstay resource start web
=> web starts on n1 (currently blocked); nothing else is affected
# mainstay resource start db
=> db starts on n1; nothing else is affected

# It is no longer configured, and runs.
cluster
property stonith-enabled=false stop-orphan-resources=false
primitive old ocf:heartbeat:Dummy op monitor interval=10s
----

after
delete old
----

ask
mainstay explain old
----
old is running on n1 but is no longer configured; the cluster does not stop it (stop-orphan-resources=false)
old (ocf:heartbeat:Dummy) is started on n1, unmanaged, no longer configured; scores by node:
* n1: -
      +INFINITY  it is running there and is unmanaged

# It was found dead just now: it is about to be started anew, and what depends on it.
cluster
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op monitor interval=10s
primitive web ocf:heartbeat:nginx op monitor interval=10s
order db-web Mandatory: db web
----

after
inject -i db_monitor_10000@n1=7
----

ask
mainstay explain db
mainstay explain web
----
db has failed on n1 and is about to be recovered: its monitor operation failed at 03:12:00: it was not running (exit code 7)
next: Recover db ( n1 )
db (ocf:heartbeat:pgsql) is started on n1, failed; scores by node:
* n1: 0
  n2: 0
  n3: 0
web is running on n2; it is about to be restarted: it depends on db, which is starting or restarting
next: Restart web ( n2 ) due to the start of db
web (ocf:heartbeat:nginx) is started on n2; scores by node:
  it depends on db, which is starting or restarting
  n1: 0
* n2: 0
  n3: 0

# A node that nobody has ever seen.
cluster
property stonith-enabled=true
primitive power stonith:fence_ipmilan params pcmk_host_list="n1 n2 n3 n4" op monitor interval=60s
primitive web ocf:heartbeat:nginx op monitor interval=10s
----

after
configure node 4: n4
----

ask
mainstay explain n4
mainstay explain web n4
----
n4 must be fenced: it has not been seen since the cluster started and might be running resources; power will fence n4
fix: bring n4 back online, or verify that it is powered off and run: mainstay fence confirm n4
next: Fence n4 ( reboot ) due to node is unclean
note: to prevent this from happening again
  remedy: start the node, or remove it from the cluster if it is permanently gone
# mainstay fence confirm n4
=> no resources are affected
web is running on n2, not on n4: n4 is unreachable and has not been confirmed as fenced; both nodes have the same score for web, and it is already on n2
why it is not running on n4; all of these must be fixed:
  n4 is unreachable and has not been confirmed as fenced
    fix: bring the node back online
  both nodes have the same score for web, and it is already on n2
    fix: mainstay resource move web n4
then web moves from n2 to n4
web (ocf:heartbeat:nginx) is started on n2; scores by node:
  n4: 0
      -INFINITY  the node is unclean and must be fenced first
# mainstay resource move web n4
=> n4 is fenced; nothing else is affected

# Without quorum services are demoted.
cluster
property stonith-enabled=false no-quorum-policy=demote
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone dbs db meta promotable=true
----

after
attribute n1 master-db 10
settle
off n2
off n3
inject -q 0
settle
----

ask
mainstay explain dbs
----
no instance of dbs is promoted: this partition has no quorum, so it cannot start resources (no-quorum-policy=demote)
fix: restore contact with n2 and n3
then db is promoted on n1
dbs (clone) is active on n1; scores by node:
* n1: 0
  n2: 0
  n3: 0
  db (ocf:pacemaker:Stateful) is unpromoted on n1
  db (ocf:pacemaker:Stateful) is stopped
  db (ocf:pacemaker:Stateful) is stopped

# It takes long to start.
cluster
node 1: n1
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op start timeout=120s op monitor interval=10s
primitive web ocf:heartbeat:nginx op monitor interval=10s
order db-web Mandatory: db web
----

after
underway db n1 start
----

ask
mainstay explain db
mainstay explain web
----
the start of db on n1 has been in progress since 03:12:00 (timeout 2m0s)
db (ocf:heartbeat:pgsql) is started on n1; scores by node:
* n1: 0
web is running on n1: no other node has a higher score
web (ocf:heartbeat:nginx) is started on n1; scores by node:
* n1: 0
