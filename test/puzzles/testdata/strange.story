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
web runs on n2; it is about to be restarted: db, which it depends on, starts anew; that waits until n3 is cut off: it vanished: no link to it answered any more; power is to cut n3 off
fix: bring n3 back; or, once you have seen that it is off: mainstay fence confirm n3
then db starts on n2
next: Restart web ( n2 ) due to the start of db
web (ocf:heartbeat:nginx) is started on n2; scores by node:
  db, which it depends on, starts anew
  n1: 0
* n2: 0
  n3: 0
      -INFINITY  the node is to be cut off first
# mainstay fence confirm n3
=> db starts on n2; web restarts on n2, away 5.5 s; nothing else is touched
db waits until n3, where it ran, is cut off: it vanished: no link to it answered any more; power is to cut n3 off
fix: bring n3 back; or, once you have seen that it is off: mainstay fence confirm n3
then db starts on n2
next: Move db ( n3 -> n2 )
db (ocf:heartbeat:pgsql) is started on n3; scores by node:
* n3: 100
      +100  location constraint [db-home]
      -INFINITY  the node is to be cut off first
  n1: 0
  n2: 0
db waits until n3, where it ran, is cut off: it vanished: no link to it answered any more; power is to cut n3 off
fix: bring n3 back; or, once you have seen that it is off: mainstay fence confirm n3
then db starts on n2
next: Move db ( n3 -> n2 )
db (ocf:heartbeat:pgsql) is started on n3; scores by node:
  n1: 0
power runs on n1: no other node has a better score
power (stonith:fence_ipmilan) is started on n1; scores by node:
* n1: 0
  n2: 0
  n3: 0
      -INFINITY  the node is to be cut off first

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
web does not run: start of edge failed on n1 at 03:12:00: the agent gives no reason (exit code 1); it failed on n2, too; a failed start is final for a node (start-failure-is-fatal)
  edge is a remote node, to which nobody is connected
fix: look into the log of n1 for what edge died of, and mend that, then: mainstay resource cleanup edge
then edge starts on n1; web starts on edge
web (ocf:heartbeat:nginx) is stopped; scores by node:
  edge: INFINITY
      +INFINITY  location constraint [web-edge]
      -INFINITY  the node is not in the cluster
  n1: -INFINITY
      -INFINITY  location constraint [web-n1]
  n2: -INFINITY
      -INFINITY  location constraint [web-n2]
# mainstay resource cleanup edge
=> edge starts on n1; web starts on edge; nothing else is touched
edge does not run: start of edge failed on n1 at 03:12:00: the agent gives no reason (exit code 1); it failed on n2, too; a failed start is final for a node (start-failure-is-fatal)
fix: look into the log of n1 for what edge died of, and mend that, then: mainstay resource cleanup edge
then edge starts on n1; web starts on edge
edge (ocf:pacemaker:remote) is stopped; scores by node:
  edge: -INFINITY
      -INFINITY  the node is not in the cluster
  n1: -INFINITY
      -INFINITY  it failed there as often as it may (migration-threshold)
  n2: -INFINITY
      -INFINITY  it failed there as often as it may (migration-threshold)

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
web does not run: vm is told to be stopped (target-role=Stopped)
  guest is a guest node, which vm runs
fix: mainstay resource start vm
then vm and guest start on n1; web starts on guest
next: Start web ( guest ) due to the start of guest, which cannot be done (blocked)
web (ocf:heartbeat:nginx) is stopped; scores by node:
  -INFINITY  it waits for vm
  -INFINITY  it waits for guest
  guest: INFINITY
      +INFINITY  location constraint [web-guest]
      -INFINITY  the node is not in the cluster
  n1: -INFINITY
      -INFINITY  location constraint [web-not-members]
  n2: -INFINITY
      -INFINITY  location constraint [web-not-members]
  n3: -INFINITY
      -INFINITY  location constraint [web-not-members]
# mainstay resource start vm
=> vm starts on n1; web starts on guest; guest starts on n1; nothing else is touched
guest takes no services: guest is not connected
fix: see what explain says of vm
next: Start web ( guest ) due to the start of guest, which cannot be done (blocked)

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
backup does not run: the configuration forbids backup while it is earlier than 2026-12-24 [at-day]
fix: wait until that is over; or, if it is no longer wanted: mainstay crm configure delete at-day
then backup starts on n1
backup (ocf:heartbeat:Dummy) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  location constraint [at-day]
  n2: -INFINITY
      -INFINITY  location constraint [at-day]
  n3: -INFINITY
      -INFINITY  location constraint [at-day]
# mainstay crm configure delete at-day
=> backup starts on n1; nothing else is touched
at-day gives backup the score -INFINITY where it is earlier than 2026-12-24; without it backup starts on n1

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
db does not run: monitor of db failed on n1 at 03:12:00: it was found stopped (exit code 7); one failure is enough to leave a node (migration-threshold=1); it is forgotten after 10m0s without another (failure-timeout)
fix: look into the log of n1 for what db died of, and mend that, then: mainstay resource cleanup db
then db starts on n1
db (ocf:heartbeat:pgsql) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  it failed there as often as it may (migration-threshold)
# mainstay resource cleanup db
=> db starts on n1; nothing else is touched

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
web runs on n2, although it prefers n1 [web-1]: n1 is in standby because something failed there (on-fail=standby)
fix: mend what failed, then: mainstay resource cleanup --node n1
then db and web move from n2 to n1
web (ocf:heartbeat:nginx) is started on n2; scores by node:
  n1: 100
      +100  location constraint [web-1]
      -INFINITY  the node is in standby because something failed there (on-fail=standby)
* n2: 0
# mainstay resource cleanup --node n1
=> db moves from n2 to n1, away 8.0 s; web moves from n2 to n1, away 1.0 s; nothing else is touched
n1 takes no services: n1 is in standby because something failed there (on-fail=standby)
fix: mend what failed, then: mainstay resource cleanup --node n1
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
db does not run: db needs ticket T, which is in standby [db-T]
fix: crm_ticket --ticket T --activate
then db starts on n1
db (ocf:heartbeat:pgsql) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  this site does not have the ticket [db-T]
  n2: -INFINITY
      -INFINITY  this site does not have the ticket [db-T]
  n3: -INFINITY
      -INFINITY  this site does not have the ticket [db-T]
# crm_ticket --ticket T --activate
=> db starts on n1; nothing else is touched
this site has ticket T, in standby, which db needs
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
web does not run: the configuration forbids disk on nodes where san is not ok [off]: n1 has san=broken, n2 has san=broken, n3 has san=broken
  web starts after api [api-web]
  api starts after db [db-api]
  db runs only with disk [db-disk]
fix: mend what sets san
then disk and db start on n1; api starts on n2; web starts on n3
next: Start web ( n2 ) due to the start of api, which cannot be done (blocked)
web (ocf:heartbeat:nginx) is stopped; scores by node:
  -INFINITY  it waits for api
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
c does not run: a is told to be stopped (target-role=Stopped)
  c starts after a [row]
fix: mainstay resource start a
then a, b and c start on n1
c (ocf:heartbeat:Dummy) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  it runs only with a [together]
  n2: -INFINITY
      -INFINITY  it runs only with a [together]
  n3: -INFINITY
      -INFINITY  it runs only with a [together]
# mainstay resource start a
=> a starts on n1; b starts on n1; c starts on n1; nothing else is touched
template dummy stands for a, b and c
  a does not run: a is told to be stopped (target-role=Stopped)
  b does not run: a is told to be stopped (target-role=Stopped)
  c does not run: a is told to be stopped (target-role=Stopped)
tag shop stands for a, b and c
  a does not run: a is told to be stopped (target-role=Stopped)
  b does not run: a is told to be stopped (target-role=Stopped)
  c does not run: a is told to be stopped (target-role=Stopped)
row starts a, b and c in this order; without it nothing would be different now
together keeps c, b and a together; without it nothing would be different now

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
web does not run: web is told to be stopped (target-role=Stopped); db is told to be stopped (target-role=Stopped)
why it does not run; all of these must be fixed:
  web is told to be stopped (target-role=Stopped)
    fix: mainstay resource start web
  web starts after db [db-web], and
  db is told to be stopped (target-role=Stopped)
    fix: mainstay resource start db
then db starts on n1; web starts on n2
web (ocf:heartbeat:nginx) is stopped, disabled; scores by node:
  n1: -INFINITY
      -INFINITY  it is to be stopped (target-role)
  n2: -INFINITY
      -INFINITY  it is to be stopped (target-role)
  n3: -INFINITY
      -INFINITY  it is to be stopped (target-role)
# mainstay resource start web
=> web starts on n1, but cannot at present; nothing else is touched
# mainstay resource start db
=> db starts on n1; nothing else is touched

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
old runs on n1, and is no longer configured; the cluster leaves it alone (stop-orphan-resources=false)
old (ocf:heartbeat:Dummy) is started on n1, unmanaged, no longer configured; scores by node:
* n1: -
      +INFINITY  it runs there, and the cluster does not manage it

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
db has failed on n1, and is about to be recovered: its monitor failed at 03:12:00: it was found stopped (exit code 7)
next: Recover db ( n1 )
db (ocf:heartbeat:pgsql) is started on n1, failed; scores by node:
* n1: 0
  n2: 0
  n3: 0
web runs on n2; it is about to be restarted: db, which it depends on, starts anew
next: Restart web ( n2 ) due to the start of db
web (ocf:heartbeat:nginx) is started on n2; scores by node:
  db, which it depends on, starts anew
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
n4 has to be cut off: it has not been seen since the cluster started, and might run services; power is to cut n4 off
fix: bring n4 back; or, once you have seen that it is off: mainstay fence confirm n4
next: Fence n4 ( reboot ) due to node is unclean
note: this is to keep it from happening again
  remedy: start it, or remove it from the cluster if it is gone for good
# mainstay fence confirm n4
=> no service is touched
web runs on n2, not on n4: n4 vanished, and nothing has confirmed that it is off; both nodes are the same to web, and it is on n2 already
why it does not run on n4; all of these must be fixed:
  n4 vanished, and nothing has confirmed that it is off
    fix: bring it back
  both nodes are the same to web, and it is on n2 already
    fix: mainstay resource move web n4
then web moves from n2 to n4
web (ocf:heartbeat:nginx) is started on n2; scores by node:
  n4: 0
      -INFINITY  the node is to be cut off first
# mainstay resource move web n4
=> n4 is cut off; nothing else is touched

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
no instance of dbs is promoted: this partition has no quorum, so it starts nothing (no-quorum-policy=demote)
fix: bring back n2 and n3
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
the start of db on n1 is under way since 03:12:00, and may take 2m0s
db (ocf:heartbeat:pgsql) is started on n1; scores by node:
* n1: 0
web runs on n1: no other node has a better score
web (ocf:heartbeat:nginx) is started on n1; scores by node:
* n1: 0
