# A resource is in maintenance, which "resource manage" does not end.
cluster
property stonith-enabled=false
primitive web ocf:heartbeat:Dummy op monitor interval=10s
location home web 100: n3
location second web 50: n2
----

after
run mainstay crm resource maintenance web on
run mainstay node standby n3
----

ask
mainstay explain web n2
----
web is running on n3, not on n2: web is in maintenance mode, so the cluster does not start or stop it (maintenance=true)
fix: mainstay crm resource maintenance web off
then web moves from n3 to n2
web (ocf:heartbeat:Dummy) is started on n3, unmanaged; scores by node:
  n2: 50
      +50  location constraint [second]
# mainstay crm resource maintenance web off
=> web moves from n3 to n2 (down for about 0.1 s); nothing else is affected

# The stickiness of group members adds up.
cluster
property stonith-enabled=false
rsc_defaults resource-stickiness=100
primitive fs ocf:heartbeat:Dummy op monitor interval=10s
primitive ip ocf:heartbeat:Dummy op monitor interval=10s
primitive web ocf:heartbeat:Dummy op monitor interval=10s
group g fs ip web
----

after
configure location home g 250: n2
settle
----

ask
mainstay explain g
mainstay explain ip
mainstay explain web n2
----
g is running on n1, although it prefers n2 [home]: stickiness 300 (100 each from fs, ip and web) for n1 outweighs score 250 [home] for n2
fix: mainstay resource move g n2
then fs, ip and web move from n1 to n2
g (group) is active on n1; scores by node:
  n2: 250
      +250  location constraint [home]
* n1: 0
  n3: 0
  fs (ocf:heartbeat:Dummy) is started on n1
  * n1: 300
        +100  it is already running there (resource-stickiness)
    n2: 250
        +250  location constraint [home]
    n3: 0
  ip (ocf:heartbeat:Dummy) is started on n1
  * n1: 200
        +100  it is already running there (resource-stickiness)
    n2: -INFINITY
        -INFINITY  it must be colocated with fs
    n3: -INFINITY
        -INFINITY  it must be colocated with fs
  web (ocf:heartbeat:Dummy) is started on n1
  * n1: 100
        +100  it is already running there (resource-stickiness)
    n2: -INFINITY
        -INFINITY  it must be colocated with ip
    n3: -INFINITY
        -INFINITY  it must be colocated with ip
# mainstay resource move g n2
=> fs moves from n1 to n2 (down for about 0.1 s); ip moves from n1 to n2 (down for about 0.2 s); web moves from n1 to n2 (down for about 0.3 s); nothing else is affected
ip is running on n1, although it prefers n2 [home]: stickiness 300 (100 each from fs, ip and web) for n1 outweighs score 250 [home] for n2
fix: mainstay resource move g n2
then fs, ip and web move from n1 to n2
ip (ocf:heartbeat:Dummy) is started on n1; scores by node:
* n1: 200
      +100  it is already running there (resource-stickiness)
  n2: -INFINITY
      -INFINITY  it must be colocated with fs
  n3: -INFINITY
      -INFINITY  it must be colocated with fs
web is running on n1, not on n2: stickiness 300 (100 each from fs, ip and web) for n1 outweighs score 250 [home] for n2
fix: mainstay resource move g n2
then fs, ip and web move from n1 to n2
web (ocf:heartbeat:Dummy) is started on n1; scores by node:
  n2: -INFINITY
      -INFINITY  it must be colocated with ip

# The stickiness of colocated resources adds up, and a member has the preference.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2
rsc_defaults resource-stickiness=60
primitive fs ocf:heartbeat:Dummy op monitor interval=10s
primitive db ocf:heartbeat:Dummy op monitor interval=10s
primitive app ocf:heartbeat:Dummy meta resource-stickiness=100 op monitor interval=10s
group g fs db
colocation app-with-g inf: app g
----

after
configure location home db 200: n2
settle
----

ask
mainstay explain g
mainstay explain app n2
----
g is running on n1, although it prefers n2 [home]: stickiness 220 (100 from app, 60 from fs and 60 from db) for n1 outweighs score 200 [home] for n2
fix: mainstay resource move g n2
then app, fs and db move from n1 to n2
g (group) is active on n1; scores by node:
* n1: 0
  n2: 0
  fs (ocf:heartbeat:Dummy) is started on n1
  * n1: 220
        +60  it is already running there (resource-stickiness)
    n2: 200
  db (ocf:heartbeat:Dummy) is started on n1
  * n1: 160
        +60  it is already running there (resource-stickiness)
    n2: -INFINITY
        +200  location constraint [home]
        -INFINITY  it must be colocated with fs
# mainstay resource move g n2
=> app moves from n1 to n2 (down for about 0.1 s); fs moves from n1 to n2 (down for about 0.1 s); db moves from n1 to n2 (down for about 0.2 s); nothing else is affected
app is running on n1, not on n2: stickiness 220 (100 from app, 60 from fs and 60 from db) for n1 outweighs score 200 of the colocated db [home] for n2
fix: mainstay resource move app n2
then app, fs and db move from n1 to n2
app (ocf:heartbeat:Dummy) is started on n1; scores by node:
  n2: -INFINITY
      -INFINITY  it must be colocated with g [app-with-g]
# mainstay resource move app n2
=> app moves from n1 to n2 (down for about 0.1 s); fs moves from n1 to n2 (down for about 0.1 s); db moves from n1 to n2 (down for about 0.2 s); nothing else is affected

# The order is found before the colocation that asks for the promoted role.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2
primitive db ocf:heartbeat:pgsqlms op monitor interval=15s role=Promoted op monitor interval=16s role=Unpromoted
clone dbs db meta promotable=true
primitive vip ocf:heartbeat:Dummy op monitor interval=10s
order vip-after Mandatory: dbs:start vip:start
colocation vip-with inf: vip dbs:Promoted
----

ask
mainstay explain vip
----
vip is not running: the agent of db has not set a promotion score on any node (attribute master-db is missing)
  vip must be colocated with dbs in role Promoted [vip-with]
fix: check the agent's log messages on that node; the agent sets a promotion score once its data is up to date
then db is promoted on n1; vip starts on n1
vip (ocf:heartbeat:Dummy) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  it must be colocated with dbs [vip-with]
  n2: -INFINITY
      -INFINITY  it must be colocated with dbs [vip-with]

# An address follows the unpromoted role, and only the promoted instance is left.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2
primitive db ocf:heartbeat:pgsqlms op monitor interval=15s role=Promoted op monitor interval=16s role=Unpromoted
clone dbs db meta promotable=true
primitive ro ocf:heartbeat:Dummy op monitor interval=10s
colocation ro-with inf: ro dbs:Unpromoted
----

after
attribute n1 master-db 1001
attribute n2 master-db 1000
settle
run mainstay node standby n2
settle
----

ask
mainstay explain ro
----
ro is not running: n2 is in standby
  ro must be colocated with dbs in role Unpromoted [ro-with]
fix: mainstay node online n2
then db and ro start on n2
ro (ocf:heartbeat:Dummy) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  it must be colocated with dbs [ro-with]
  n2: -INFINITY
      -INFINITY  it must be colocated with dbs [ro-with]
      -INFINITY  the node is in standby
# mainstay node online n2
=> db:1 starts on n2; ro starts on n2; nothing else is affected

# A resource avoids the promoted instance only.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2
primitive db ocf:heartbeat:pgsqlms op monitor interval=15s role=Promoted op monitor interval=16s role=Unpromoted
clone dbs db meta promotable=true
primitive backup ocf:heartbeat:Dummy op monitor interval=10s
colocation apart -inf: backup dbs:Promoted
----

after
attribute n1 master-db 1001
attribute n2 master-db 1000
settle
----

ask
mainstay explain backup n1
----
backup is running on n2, not on n1: n1 has a negative score for backup: score -INFINITY from the colocation with dbs in role Promoted [apart]
fix: mainstay resource move backup n1
then db is demoted on n1; db is promoted on n2; backup moves from n2 to n1
backup (ocf:heartbeat:Dummy) is started on n2; scores by node:
  n1: -INFINITY
      -INFINITY  it must not run on the same node as dbs [apart]
# mainstay resource move backup n1
=> db:0 is demoted on n1; db:1 is promoted on n2; backup moves from n2 to n1 (down for about 3.1 s); nothing else is affected

# A colocation in sets, with a role.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2
primitive db ocf:heartbeat:pgsqlms op monitor interval=15s role=Promoted op monitor interval=16s role=Unpromoted
clone dbs db meta promotable=true
primitive vip ocf:heartbeat:Dummy op monitor interval=10s
primitive app ocf:heartbeat:Dummy op monitor interval=10s
xml <rsc_colocation id="stack" score="INFINITY"><resource_set id="s1"><resource_ref id="vip"/><resource_ref id="app"/></resource_set><resource_set id="s2" role="Promoted"><resource_ref id="dbs"/></resource_set></rsc_colocation>
----

ask
mainstay explain app
----
app is not running: the agent of db has not set a promotion score on any node (attribute master-db is missing)
  app must be colocated with dbs in role Promoted [stack]
fix: check the agent's log messages on that node; the agent sets a promotion score once its data is up to date
then db is promoted on n1; vip and app start on n1
app (ocf:heartbeat:Dummy) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  it must be colocated with vip [s1]
  n2: -INFINITY
      -INFINITY  it must be colocated with vip [s1]

# A colocation lacks the role.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2
primitive db ocf:heartbeat:pgsqlms op monitor interval=15s role=Promoted op monitor interval=16s role=Unpromoted
clone dbs db meta promotable=true
primitive vip ocf:heartbeat:Dummy op monitor interval=10s
colocation vip-with inf: vip dbs
location home vip 10: n2
----

after
attribute n1 master-db 1001
attribute n2 master-db 10
settle
----

ask
mainstay explain vip
----
vip is running on n2: a location constraint prefers that node [home]
would run on n1 if location home has score ≤ -1 (now 10)
note: vip is on n2 while dbs is promoted on n1: colocation vip-with does not specify the Promoted role, so any instance satisfies it; after the remedy, vip moves from n2 to n1
  remedy: if it must follow the promoted instance: cibadmin --modify --xml-text '<rsc_colocation id="vip-with" with-rsc-role="Promoted"/>'
vip (ocf:heartbeat:Dummy) is started on n2; scores by node:
* n2: 10
      +10  location constraint [home]
  n1: 0
# cibadmin --modify --xml-text '<rsc_colocation id="vip-with" with-rsc-role="Promoted"/>'
=> vip moves from n2 to n1 (down for about 0.1 s); nothing else is affected

# The promotion score of the agent outweighs a preference.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2
primitive db ocf:heartbeat:pgsqlms op monitor interval=15s role=Promoted op monitor interval=16s role=Unpromoted
clone dbs db meta promotable=true
location lead dbs role=Promoted 50: n2
----

after
attribute n1 master-db 1000
attribute n2 master-db 10
settle
----

ask
mainstay explain dbs
----
dbs is running on n1 and n2, promoted on n1, although it prefers promotion on n2 [lead]: n1 has the higher promotion score: 1000 from the agent (master-db), against 10 from the agent (master-db) and score 50 [lead] on n2
fix: mainstay resource move dbs n2 --promoted
then db is demoted on n1; db is promoted on n2
dbs (clone) is active on n1 and n2; scores by node:
* n1: 0
* n2: 0
  db (ocf:heartbeat:pgsqlms) is promoted on n1
  db (ocf:heartbeat:pgsqlms) is unpromoted on n2
# mainstay resource move dbs n2 --promoted
=> db:0 is demoted on n1; db:1 is promoted on n2; nothing else is affected

# The stickiness of a colocated address outweighs the promotion score.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2
primitive db ocf:heartbeat:pgsqlms op monitor interval=15s role=Promoted op monitor interval=16s role=Unpromoted
clone dbs db meta promotable=true
primitive vip ocf:heartbeat:Dummy meta resource-stickiness=100 op monitor interval=10s
colocation vip-with inf: vip dbs:Promoted
----

after
attribute n1 master-db 1001
attribute n2 master-db 1000
settle
attribute n2 master-db 1050
settle
----

ask
mainstay explain dbs
mainstay explain vip
mainstay explain vip n2
----
dbs is running on n1 and n2, promoted on n1, although its agent prefers n2: n1 has the higher promotion score: 1001 from the agent (master-db) and stickiness 100 of the colocated vip, against 1050 from the agent (master-db) on n2
fix: mainstay resource move dbs n2 --promoted
then db is demoted on n1; db is promoted on n2; vip moves from n1 to n2
dbs (clone) is active on n1 and n2; scores by node:
* n1: 100
* n2: 0
  db (ocf:heartbeat:pgsqlms) is promoted on n1
  db (ocf:heartbeat:pgsqlms) is unpromoted on n2
# mainstay resource move dbs n2 --promoted
=> db:0 is demoted on n1; db:1 is promoted on n2; vip moves from n1 to n2 (down for about 0.1 s); nothing else is affected
vip is running on n1, because it is colocated with dbs in role Promoted [vip-with]
would run on n2 if resource-stickiness of vip is ≤ 24 (now 100)
vip (ocf:heartbeat:Dummy) is started on n1; scores by node:
* n1: 1202
      +100  it is already running there (resource-stickiness)
  n2: -INFINITY
      -INFINITY  it must be colocated with dbs [vip-with]
vip is running on n1, not on n2: n1 has the higher promotion score: 1001 from the agent (master-db) and stickiness 100 of the colocated vip, against 1050 from the agent (master-db) on n2
  vip must be colocated with dbs in role Promoted [vip-with]
fix: mainstay resource move dbs n2 --promoted
then db is demoted on n1; db is promoted on n2; vip moves from n1 to n2
vip (ocf:heartbeat:Dummy) is started on n1; scores by node:
  n2: -INFINITY
      -INFINITY  it must be colocated with dbs [vip-with]

# The promotion score is named after the clone.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2
primitive db ocf:heartbeat:pgsqlms op monitor interval=15s role=Promoted op monitor interval=16s role=Unpromoted
clone dbs db meta promotable=true
----

after
attribute n1 master-dbs 100
----

ask
mainstay explain dbs
----
no instance of dbs is promoted: the agent of db has not set a promotion score on any node (attribute master-db is missing; master-dbs is set, but has no effect)
fix: check the agent's log messages on that node; the agent sets a promotion score once its data is up to date
then db is promoted on n1
dbs (clone) is active on n1 and n2; scores by node:
* n1: 0
* n2: 0
  db (ocf:heartbeat:pgsqlms) is unpromoted on n1
  db (ocf:heartbeat:pgsqlms) is unpromoted on n2

# Only one member of a promotable group sets a score.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2
primitive fs ocf:heartbeat:Dummy op monitor interval=10s
primitive db ocf:heartbeat:pgsqlms op monitor interval=15s role=Promoted op monitor interval=16s
group g fs db
clone gs g meta promotable=true
----

ask
mainstay explain gs
----
no instance of gs is promoted: the agent of db has not set a promotion score on any node (attribute master-db is missing)
fix: check the agent's log messages on that node; the agent sets a promotion score once its data is up to date
then fs and db are promoted on n1
note: fs has no monitor for the Promoted role, so the cluster cannot detect when the promoted instance fails
  remedy: mainstay crm configure monitor fs:Promoted 11s
gs (clone) is active on n1 and n2; scores by node:
* n1: 0
* n2: 0
  g:0 (group) is active on n1
  * n1: 0, promotion -1
    n2: 0
    fs (ocf:heartbeat:Dummy) is unpromoted on n1
    db (ocf:heartbeat:pgsqlms) is unpromoted on n1
  g:1 (group) is active on n2
  * n2: 0, promotion -1
    n1: -INFINITY
    fs (ocf:heartbeat:Dummy) is unpromoted on n2
    db (ocf:heartbeat:pgsqlms) is unpromoted on n2
# mainstay crm configure monitor fs:Promoted 11s
=> no resources are affected

# The promoted role has no monitor.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2
primitive db ocf:heartbeat:Dummy op monitor interval=10s
clone dbs db meta promotable=true
----

after
attribute n1 master-db 1001
attribute n2 master-db 1000
settle
----

ask
mainstay explain dbs
----
dbs is running on n1 and n2, promoted on n1: n1 has the higher promotion score: 1001 from the agent (master-db), against 1000 from the agent (master-db) on n2
note: db has no monitor for the Promoted role, so the cluster cannot detect when the promoted instance fails
  remedy: mainstay crm configure monitor db:Promoted 11s
dbs (clone) is active on n1 and n2; scores by node:
* n1: 0
* n2: 0
  db (ocf:heartbeat:Dummy) is promoted on n1
  db (ocf:heartbeat:Dummy) is unpromoted on n2
# mainstay crm configure monitor db:Promoted 11s
=> no resources are affected

# A failure of another resource put the node in standby.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2
primitive link ocf:heartbeat:Dummy op monitor interval=10s on-fail=standby
primitive web ocf:heartbeat:Dummy op monitor interval=10s
location l1 link 10: n1
location l2 web 10: n1
----

after
inject -i link_monitor_10000@n1=7
settle
----

ask
mainstay explain web
mainstay explain n1
mainstay explain link n1
----
web is running on n2, although it prefers n1 [l2]: n1 is in standby (on-fail=standby) because monitor of link failed there at 03:12:00: it was not running (exit code 7)
fix: fix the cause of the failure, then run: mainstay resource cleanup link --node n1
then link and web move from n2 to n1
web (ocf:heartbeat:Dummy) is started on n2; scores by node:
  n1: 10
      +10  location constraint [l2]
      -INFINITY  the node is in standby because an operation failed there (on-fail=standby)
* n2: 0
# mainstay resource cleanup link --node n1
=> link moves from n2 to n1 (down for about 0.1 s); web moves from n2 to n1 (down for about 0.1 s); nothing else is affected
n1 cannot run resources: n1 is in standby (on-fail=standby) because monitor of link failed there at 03:12:00: it was not running (exit code 7)
fix: fix the cause of the failure, then run: mainstay resource cleanup link --node n1
then link and web move from n2 to n1
link is running on n2, not on n1: n1 is in standby (on-fail=standby) because monitor of link failed there at 03:12:00: it was not running (exit code 7); monitor of link failed on n1 at 03:12:00: it was not running (exit code 7)
why it is not running on n1; any one of these fixes is enough:
  n1 is in standby (on-fail=standby) because monitor of link failed there at 03:12:00: it was not running (exit code 7)
    fix: fix the cause of the failure, then run: mainstay resource cleanup link --node n1
    then link and web move from n2 to n1
  monitor of link failed on n1 at 03:12:00: it was not running (exit code 7)
    fix: check the log on n1 to find out why link failed, fix the cause, then run: mainstay resource cleanup link
    then link and web move from n2 to n1
link (ocf:heartbeat:Dummy) is started on n2; scores by node:
  n1: 10
      +10  location constraint [l1]
      -INFINITY  the node is in standby because an operation failed there (on-fail=standby)
# mainstay resource cleanup link
=> link moves from n2 to n1 (down for about 0.1 s); web moves from n2 to n1 (down for about 0.1 s); nothing else is affected

# Standby is set as a transient attribute, and on n2 also permanently.
cluster
property stonith-enabled=false
primitive web ocf:heartbeat:Dummy op monitor interval=10s
----

after
attribute n1 standby on
attribute n2 standby on
run mainstay node standby n2
settle
----

ask
mainstay explain web n1
mainstay explain web n2
mainstay explain n1
----
web is running on n3, not on n1: n1 is in standby until it leaves the cluster (transient attribute); both nodes have the same score for web, and it is already on n3
why it is not running on n1; all of these must be fixed:
  n1 is in standby until it leaves the cluster (transient attribute)
    fix: mainstay node attribute n1 standby --delete --transient
  both nodes have the same score for web, and it is already on n3
    fix: mainstay resource move web n1
then web moves from n3 to n1
web (ocf:heartbeat:Dummy) is started on n3; scores by node:
  n1: 0
      -INFINITY  the node is in standby
# mainstay node attribute n1 standby --delete --transient
=> no resources are affected
# mainstay resource move web n1
=> no resources are affected
web is running on n3, not on n2: n2 is in standby until it leaves the cluster (transient attribute); n2 is in standby; both nodes have the same score for web, and it is already on n3
why it is not running on n2; all of these must be fixed:
  n2 is in standby until it leaves the cluster (transient attribute)
    fix: mainstay node attribute n2 standby --delete --transient
  n2 is in standby
    fix: mainstay node online n2
  both nodes have the same score for web, and it is already on n3
    fix: mainstay resource move web n2
then web moves from n3 to n2
web (ocf:heartbeat:Dummy) is started on n3; scores by node:
  n2: 0
      -INFINITY  the node is in standby
# mainstay node attribute n2 standby --delete --transient
=> no resources are affected
# mainstay node online n2
=> no resources are affected
# mainstay resource move web n2
=> no resources are affected
n1 cannot run resources: n1 is in standby until it leaves the cluster (transient attribute)
fix: mainstay node attribute n1 standby --delete --transient

# A ban has expired, and another will.
cluster
property stonith-enabled=false
rsc_defaults resource-stickiness=100
primitive web ocf:heartbeat:Dummy op monitor interval=10s
location home web 50: n1
----

after
run mainstay resource ban web n1
settle
run mainstay resource clear web
configure location cli-ban-web-on-n1 web role=Started rule -inf: #uname eq n1 and date lt "2026-11-21 02:00:00Z"
run mainstay resource ban web n3 --lifetime 2h
----

ask
mainstay explain web
mainstay explain web n3
mainstay explain cli-ban-web-on-n1
----
web is running on n2, although it prefers n1 [home]: stickiness 100 for n2 outweighs score 50 [home] for n1
fix: mainstay resource move web n1
then web moves from n2 to n1
note: the ban cli-ban-web-on-n1 expired at 02:00:00 and no longer affects where web runs
  remedy: to remove it: mainstay crm configure delete cli-ban-web-on-n1
web (ocf:heartbeat:Dummy) is started on n2; scores by node:
* n2: 100
      +100  it is already running there (resource-stickiness)
  n1: 50
      +50  location constraint [home]
  n3: -INFINITY
      -INFINITY  location constraint [cli-ban-web-on-n3]
# mainstay resource move web n1
=> web moves from n2 to n1 (down for about 0.1 s); nothing else is affected
# mainstay crm configure delete cli-ban-web-on-n1
=> no resources are affected
web is running on n2, not on n3: a constraint left by "resource ban" or "resource move" keeps web off n3 [cli-ban-web-on-n3]; it expires at 05:12:00; n2 is preferred because of stickiness 100, and nothing favors n3
why it is not running on n3; all of these must be fixed:
  a constraint left by "resource ban" or "resource move" keeps web off n3 [cli-ban-web-on-n3]; it expires at 05:12:00
    fix: mainstay resource clear web n3
  n2 is preferred because of stickiness 100, and nothing favors n3
    fix: mainstay resource move web n3
then web moves from n2 to n3
note: the ban cli-ban-web-on-n1 expired at 02:00:00 and no longer affects where web runs
  remedy: to remove it: mainstay crm configure delete cli-ban-web-on-n1
web (ocf:heartbeat:Dummy) is started on n2; scores by node:
  n3: -INFINITY
      -INFINITY  location constraint [cli-ban-web-on-n3]
# mainstay resource clear web n3
=> no resources are affected
# mainstay resource move web n3
=> web moves from n2 to n3 (down for about 0.1 s); nothing else is affected
cli-ban-web-on-n1 gives web the score -INFINITY where the node name is n1 and the date is before 2026-11-21 02:00:00Z; it expired at 02:00:00; removing it would change nothing right now

# Node names are misspelt.
cluster
node 1: alpha
node 2: bravo
property symmetric-cluster=false stonith-enabled=false
primitive web ocf:heartbeat:Dummy op monitor interval=10s
primitive ip ocf:heartbeat:Dummy op monitor interval=10s
location web-home web 100: alhpa
location ip-a ip 10: alpha
location ip-b ip rule 100: #uname eq bravo.example.com
----

ask
mainstay explain web
mainstay explain ip
----
web is not running: location constraint web-home names node "alhpa", which is not in the cluster; no location constraint allows web on alpha and bravo, and this is an opt-in cluster (symmetric-cluster=false)
why it is not running; any one of these fixes is enough:
  location constraint web-home names node "alhpa", which is not in the cluster
    fix: if you meant alpha: cibadmin --modify --xml-text '<rsc_location id="web-home" node="alpha"/>'
    then web starts on alpha
  no location constraint allows web on alpha and bravo, and this is an opt-in cluster (symmetric-cluster=false)
    fix: mainstay crm configure location web-on-alpha web 0: alpha
    then web starts on alpha
web (ocf:heartbeat:Dummy) is stopped; scores by node:
  alpha: -
      -INFINITY  no location constraint allows it there, and this is an opt-in cluster (symmetric-cluster=false)
  bravo: -
      -INFINITY  no location constraint allows it there, and this is an opt-in cluster (symmetric-cluster=false)
# cibadmin --modify --xml-text '<rsc_location id="web-home" node="alpha"/>'
=> web starts on alpha; nothing else is affected
# mainstay crm configure location web-on-alpha web 0: alpha
=> web starts on alpha; nothing else is affected
ip is running on alpha: a location constraint prefers that node [ip-a]
note: location constraint ip-b names node "bravo.example.com", which is not in the cluster; after the remedy, ip moves from alpha to bravo
  remedy: if you meant bravo: cibadmin --modify --xml-text '<expression id="ip-b-rule-expression" value="bravo"/>'
ip (ocf:heartbeat:Dummy) is started on alpha; scores by node:
* alpha: 10
      +10  location constraint [ip-a]
  bravo: -
      -INFINITY  no location constraint allows it there, and this is an opt-in cluster (symmetric-cluster=false)
# cibadmin --modify --xml-text '<expression id="ip-b-rule-expression" value="bravo"/>'
=> ip moves from alpha to bravo (down for about 0.1 s); nothing else is affected

# An attribute is misspelt on a node, and a value in a rule.
cluster
property stonith-enabled=false
node 1: n1 attributes storage=fast
node 2: n2 attributes stroage=fast
primitive web ocf:heartbeat:Dummy op monitor interval=10s
primitive db ocf:heartbeat:Dummy op monitor interval=10s
location needs web rule -inf: not_defined storage
location likes db rule -inf: storage ne fats
----

ask
mainstay explain web n2
mainstay explain db
----
web is running on n1, not on n2: n2 has the attribute "stroage", but location constraint needs tests "storage"; both nodes have the same score for web, and it is already on n1
why it is not running on n2; all of these must be fixed:
  n2 has the attribute "stroage", but location constraint needs tests "storage"
    fix: if you meant storage: mainstay node attribute n2 storage=fast
  both nodes have the same score for web, and it is already on n1
    fix: mainstay resource move web n2
then web moves from n1 to n2
web (ocf:heartbeat:Dummy) is started on n1; scores by node:
  n2: -INFINITY
      -INFINITY  location constraint [needs]
# mainstay node attribute n2 storage=fast
=> no resources are affected
# mainstay resource move web n2
=> no resources are affected
db is not running: location constraint likes compares storage with "fats", a value that no node has; a location constraint bans db on nodes where storage is not fats [likes]: n1 has storage=fast, n2 has no storage
why it is not running; any one of these fixes is enough:
  location constraint likes compares storage with "fats", a value that no node has
    fix: if you meant fast: cibadmin --modify --xml-text '<expression id="likes-rule-expression" value="fast"/>'
    then db starts on n1
  a location constraint bans db on nodes where storage is not fats [likes]: n1 has storage=fast, n2 has no storage
    fix: fix the condition that sets storage
    then db starts on n2
note: n2 has the attribute "stroage", but location constraint likes tests "storage"
  remedy: if you meant storage: mainstay node attribute n2 storage=fast
db (ocf:heartbeat:Dummy) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  location constraint [likes]
  n2: -INFINITY
      -INFINITY  location constraint [likes]
# cibadmin --modify --xml-text '<expression id="likes-rule-expression" value="fast"/>'
=> db starts on n1; nothing else is affected

# Meta-attributes are misspelt or misplaced.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2
primitive web ocf:heartbeat:Dummy params migration-threshold=1 meta target_role=Stopped op monitor interval=10s
----

ask
mainstay explain web
----
web is running on n1: no other node has a higher score
note: the meta-attribute target_role of web has no effect because its name is unknown; after the remedy, web stops on n1
  remedy: if you meant the meta-attribute target-role: mainstay crm resource meta web set target-role Stopped
note: migration-threshold has no effect because it is a parameter of web instead of a meta-attribute
  remedy: if you meant the meta-attribute migration-threshold: mainstay crm resource meta web set migration-threshold 1
web (ocf:heartbeat:Dummy) is started on n1; scores by node:
* n1: 0
  n2: 0
# mainstay crm resource meta web set target-role Stopped
=> web stops on n1; nothing else is affected
# mainstay crm resource meta web set migration-threshold 1
=> no resources are affected

# A ban names a group member, which "resource clear" does not reach.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2
primitive ip ocf:heartbeat:Dummy op monitor interval=10s
primitive web ocf:heartbeat:Dummy op monitor interval=10s
group g ip web
----

after
run crm_resource --ban -r web -N n1
settle
----

ask
mainstay explain g n1
----
g is running on n2, not on n1: a constraint left by "resource ban" or "resource move" keeps web off n1 [cli-ban-web-on-n1]; both nodes have the same score for g, and it is already on n2
why it is not running on n1; all of these must be fixed:
  a constraint left by "resource ban" or "resource move" keeps web off n1 [cli-ban-web-on-n1]
    fix: mainstay crm configure delete cli-ban-web-on-n1
  both nodes have the same score for g, and it is already on n2
    fix: mainstay resource move g n1
then ip and web move from n2 to n1
g (group) is active on n2; scores by node:
  n1: 0
  ip (ocf:heartbeat:Dummy) is started on n2
    n1: -INFINITY
  web (ocf:heartbeat:Dummy) is started on n2
    n1: -INFINITY
        -INFINITY  location constraint [cli-ban-web-on-n1]
# mainstay crm configure delete cli-ban-web-on-n1
=> no resources are affected
# mainstay resource move g n1
=> no resources are affected

# A set with a rule overrides what "resource start" writes.
cluster
property stonith-enabled=false
node 1: n1
node 2: n2
primitive web ocf:heartbeat:Dummy meta 1: target-role=Started meta 2: rule date gt 2026-01-01 target-role=Stopped op monitor interval=10s
----

ask
mainstay explain web
----
web is not running: web is disabled (target-role=Stopped while the date is after 2026-01-01)
fix: wait until the rule no longer applies or, if the rule is no longer needed: cibadmin --delete --xml-text '<nvpair id="web-meta_attributes-0-target-role"/>'
then web starts on n1
web (ocf:heartbeat:Dummy) is stopped, disabled; scores by node:
  n1: -INFINITY
      -INFINITY  it is disabled (target-role)
  n2: -INFINITY
      -INFINITY  it is disabled (target-role)
# cibadmin --delete --xml-text '<nvpair id="web-meta_attributes-0-target-role"/>'
=> web starts on n1; nothing else is affected
