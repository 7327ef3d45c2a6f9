# No instance has a promotion score.
cluster
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone dbs db meta promotable=true
primitive vip ocf:heartbeat:IPaddr2 op monitor interval=10s
colocation vip-with-master inf: vip dbs:Promoted
order vip-after-promote Mandatory: dbs:promote vip:start
----

ask
mainstay explain dbs
mainstay explain db
mainstay explain vip
mainstay explain dbs n2
----
no instance of dbs is promoted: the agent of db has not set a promotion score on any node (attribute master-db is missing)
fix: check the agent's log messages on that node; the agent sets a promotion score once its data is up to date
then db is promoted on n1; vip starts on n1
dbs (clone) is active on n1, n2 and n3; scores by node:
* n1: 0
* n2: 0
* n3: 0
  db (ocf:heartbeat:pgsql) is unpromoted on n1
  db (ocf:heartbeat:pgsql) is unpromoted on n2
  db (ocf:heartbeat:pgsql) is unpromoted on n3
no instance of db is promoted: the agent of db has not set a promotion score on any node (attribute master-db is missing)
fix: check the agent's log messages on that node; the agent sets a promotion score once its data is up to date
then db is promoted on n1; vip starts on n1
vip is not running: the agent of db has not set a promotion score on any node (attribute master-db is missing)
  vip must be colocated with dbs in role Promoted [vip-with-master]
fix: check the agent's log messages on that node; the agent sets a promotion score once its data is up to date
then db is promoted on n1; vip starts on n1
vip (ocf:heartbeat:IPaddr2) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  it must be colocated with dbs [vip-with-master]
  n2: -INFINITY
      -INFINITY  it must be colocated with dbs [vip-with-master]
  n3: -INFINITY
      -INFINITY  it must be colocated with dbs [vip-with-master]
dbs is running on n2 but is not promoted there: the agent of db has not set a promotion score on n2 (attribute master-db is missing)
fix: check the agent's log messages on that node; the agent sets a promotion score once its data is up to date
then db is promoted on n2; vip starts on n2
dbs (clone) is active on n1, n2 and n3; scores by node:
* n2: 0
  db (ocf:heartbeat:pgsql) is unpromoted on n1
  db (ocf:heartbeat:pgsql) is unpromoted on n2
  db (ocf:heartbeat:pgsql) is unpromoted on n3

# One instance is promoted; why not the one on n2.
cluster
property stonith-enabled=false
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone dbs db meta promotable=true
----

after
attribute n1 master-db 10
attribute n2 master-db 5
attribute n3 master-db 5
settle
----

ask
mainstay explain dbs
mainstay explain dbs n2
mainstay explain db:1
----
dbs is running on n1, n2 and n3, promoted on n1: n1 has the higher promotion score: 10 from the agent (master-db), against 5 from the agent (master-db) on n2
dbs (clone) is active on n1, n2 and n3; scores by node:
* n1: 0
* n2: 0
* n3: 0
  db (ocf:pacemaker:Stateful) is promoted on n1
  db (ocf:pacemaker:Stateful) is unpromoted on n2
  db (ocf:pacemaker:Stateful) is unpromoted on n3
dbs is running on n2 but is not promoted there: n1 has the higher promotion score: 10 from the agent (master-db), against 5 from the agent (master-db) on n2
fix: mainstay resource move dbs n2 --promoted
then db is demoted on n1; db is promoted on n2
dbs (clone) is active on n1, n2 and n3; scores by node:
* n2: 0
  db (ocf:pacemaker:Stateful) is promoted on n1
  db (ocf:pacemaker:Stateful) is unpromoted on n2
  db (ocf:pacemaker:Stateful) is unpromoted on n3
# mainstay resource move dbs n2 --promoted
=> db:0 is demoted on n1; db:1 is promoted on n2; nothing else is affected
db is running on n1, n2 and n3, promoted on n1: n1 has the higher promotion score: 10 from the agent (master-db), against 5 from the agent (master-db) on n2

# The promoted role is banned by a constraint on roles.
cluster
property stonith-enabled=false
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone dbs db meta promotable=true
location no-lead-1 dbs role=Promoted -inf: n1
location no-lead-2 dbs role=Promoted -inf: n2
location no-lead-3 dbs role=Promoted -inf: n3
----

after
attribute n1 master-db 10
attribute n2 master-db 5
attribute n3 master-db 5
settle
----

ask
mainstay explain dbs
----
no instance of dbs is promoted: a location constraint bans the promoted role of db on n1 [no-lead-1]; a location constraint bans the promoted role of db on n2 [no-lead-2]; a location constraint bans the promoted role of db on n3 [no-lead-3]
why no instance is promoted; any one of these fixes is enough:
  a location constraint bans the promoted role of db on n1 [no-lead-1]
    fix: if the constraint is no longer needed: mainstay crm configure delete no-lead-1
    then db is promoted on n1
  a location constraint bans the promoted role of db on n2 [no-lead-2]
    fix: if the constraint is no longer needed: mainstay crm configure delete no-lead-2
    then db is promoted on n2
  a location constraint bans the promoted role of db on n3 [no-lead-3]
    fix: if the constraint is no longer needed: mainstay crm configure delete no-lead-3
    then db is promoted on n3
dbs (clone) is active on n1, n2 and n3; scores by node:
* n1: 0
* n2: 0
* n3: 0
  db (ocf:pacemaker:Stateful) is unpromoted on n1
  db (ocf:pacemaker:Stateful) is unpromoted on n2
  db (ocf:pacemaker:Stateful) is unpromoted on n3
# mainstay crm configure delete no-lead-1
=> db:0 is promoted on n1; nothing else is affected
# mainstay crm configure delete no-lead-2
=> db:1 is promoted on n2; nothing else is affected
# mainstay crm configure delete no-lead-3
=> db:2 is promoted on n3; nothing else is affected

# promoted-max=0.
cluster
property stonith-enabled=false
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone dbs db meta promotable=true promoted-max=0
----

after
attribute n1 master-db 10
settle
----

ask
mainstay explain dbs
----
no instance of dbs is promoted: dbs is limited to 0 promoted instance(s) (promoted-max)
fix: to allow more instances: mainstay crm resource meta dbs set promoted-max 1
then db is promoted on n1
dbs (clone) is active on n1, n2 and n3; scores by node:
* n1: 0
* n2: 0
* n3: 0
  db (ocf:pacemaker:Stateful) is unpromoted on n1
  db (ocf:pacemaker:Stateful) is unpromoted on n2
  db (ocf:pacemaker:Stateful) is unpromoted on n3
# mainstay crm resource meta dbs set promoted-max 1
=> db:0 is promoted on n1; nothing else is affected

# A clone that runs on two of three nodes.
cluster
property stonith-enabled=false
primitive web ocf:heartbeat:nginx op monitor interval=10s
clone webs web meta clone-max=2
----

ask
mainstay explain webs
mainstay explain webs n3
----
webs is running on n1 and n2, not on n3: webs is limited to 2 instance(s) (clone-max), already placed on n1 and n2
fix: to allow more instances: mainstay crm resource meta webs set clone-max 3
then web starts on n3
webs (clone) is active on n1 and n2; scores by node:
* n1: 0
* n2: 0
  n3: 0
  web (ocf:heartbeat:nginx) is started on n1
  web (ocf:heartbeat:nginx) is started on n2
# mainstay crm resource meta webs set clone-max 3
=> web:2 starts on n3; nothing else is affected
webs is running on n1 and n2, not on n3: webs is limited to 2 instance(s) (clone-max), already placed on n1 and n2
fix: to allow more instances: mainstay crm resource meta webs set clone-max 3
then web starts on n3
webs (clone) is active on n1 and n2; scores by node:
  n3: 0
  web (ocf:heartbeat:nginx) is started on n1
  web (ocf:heartbeat:nginx) is started on n2

# A clone that is interleaved waits for its partner on the same node.
cluster
property stonith-enabled=false
primitive dlm ocf:pacemaker:controld op monitor interval=10s
primitive fs ocf:heartbeat:Filesystem op monitor interval=10s
clone dlms dlm meta interleave=true
clone fss fs meta interleave=true
order fs-after-dlm Mandatory: dlms fss
colocation fs-with-dlm inf: fss dlms
location no-dlm-3 dlms -inf: n3
----

ask
mainstay explain fss
mainstay explain fss n3
----
fss is running on n1 and n2, not on n3: a location constraint bans dlms on n3 [no-dlm-3]
  fss starts after dlms [fs-after-dlm]
fix: if the constraint is no longer needed: mainstay crm configure delete no-dlm-3
then dlm and fs start on n3
fss (clone) is active on n1 and n2; scores by node:
* n1: 0
* n2: 0
  n3: 0
  fs (ocf:heartbeat:Filesystem) is started on n1
  fs (ocf:heartbeat:Filesystem) is started on n2
  fs (ocf:heartbeat:Filesystem) is stopped
# mainstay crm configure delete no-dlm-3
=> dlm:2 starts on n3; fs:2 starts on n3; nothing else is affected
fss is running on n1 and n2, not on n3: a location constraint bans dlms on n3 [no-dlm-3]
  fss starts after dlms [fs-after-dlm]
fix: if the constraint is no longer needed: mainstay crm configure delete no-dlm-3
then dlm and fs start on n3
fss (clone) is active on n1 and n2; scores by node:
  n3: 0
  fs (ocf:heartbeat:Filesystem) is started on n1
  fs (ocf:heartbeat:Filesystem) is started on n2
  fs (ocf:heartbeat:Filesystem) is stopped

# A former primary returns in a failed state, with the highest score.
cluster
property stonith-enabled=false
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone dbs db meta promotable=true
----

after
attribute n2 master-db 10
settle
attribute n1 master-db 20
inject -i db_monitor_11000@n1=9
----

ask
mainstay explain dbs
----
dbs is running on n1, n2 and n3, promoted on n1 and n2; the instance on n1 has failed and is about to be recovered; on n1 its monitor operation failed at 03:12:00: promoted (failed) (exit code 9)
next: Recover db:0 ( Promoted -> Unpromoted n1 )
dbs (clone) is active on n1, n2 and n3; scores by node:
* n1: 0
* n2: 0
* n3: 0
  db (ocf:pacemaker:Stateful) is promoted on n1, failed
  db (ocf:pacemaker:Stateful) is promoted on n2
  db (ocf:pacemaker:Stateful) is unpromoted on n3

# Likewise in a bundle.
cluster
property stonith-enabled=false
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
bundle dbs docker image=db replicas=2 promoted-max=1 network control-port=3121 primitive db
----

after
attribute dbs-1 master-db 10
settle
inject -u dbs-0 -u dbs-1
attribute dbs-0 master-db 20
inject -i db_monitor_11000@dbs-0=9
----

ask
mainstay explain dbs
----
dbs is running on n1 and n2; on dbs-0 its monitor operation failed at 03:12:00: promoted (failed) (exit code 9)
next: Recover db:0 ( Promoted -> Unpromoted dbs-0 )
dbs (bundle) is active on n1 and n2; scores by node:
* n1: 0
* n2: 0
  n3: 0
  dbs-0 (replica)
    n1: 10000
        +10000  colocation with dbs-docker-0
    n2: 0
    n3: 0
    db (ocf:pacemaker:Stateful) is promoted on dbs-0, failed
    dbs-docker-0 (ocf:heartbeat:docker) is started on n1
    * n1: 0
      n2: 0
      n3: 0
    dbs-0 (ocf:pacemaker:remote) is started on n1
    * n1: 10000
          +10000  colocation with dbs-docker-0
      n2: 0
      n3: 0
  dbs-1 (replica)
    n2: 10000
        +10000  colocation with dbs-docker-1
    n1: 0
    n3: 0
    db (ocf:pacemaker:Stateful) is promoted on dbs-1
    dbs-docker-1 (ocf:heartbeat:docker) is started on n2
    * n2: 0
      n3: 0
      n1: -INFINITY
    dbs-1 (ocf:pacemaker:remote) is started on n2
    * n2: 10000
          +10000  colocation with dbs-docker-1
      n1: 0
      n3: 0

# A former primary runs as a standby, and PAF has not corrected its score yet.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2 attributes master-db=1000
node 3: n3
primitive db ocf:heartbeat:pgsqlms op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone dbs db meta promotable=true
----

after
run mainstay crm node attribute n1 set master-db 1001
----

ask
mainstay explain dbs
----
dbs is running on n1, n2 and n3, promoted on n2, although its agent prefers n1: db on n1 may be an outdated former primary, and its successor is healthy
fix: wait until it replicates from the current primary, or rebuild it
dbs (clone) is active on n1, n2 and n3; scores by node:
* n1: 0
* n2: 0
* n3: 0
  db (ocf:heartbeat:pgsqlms) is unpromoted on n1
  db (ocf:heartbeat:pgsqlms) is promoted on n2
  db (ocf:heartbeat:pgsqlms) is unpromoted on n3
