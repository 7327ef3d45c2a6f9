# A service could not start on any node, and what starts after it waits.
cluster
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op monitor interval=10s meta target-role=Stopped
primitive api ocf:heartbeat:anything op monitor interval=10s
primitive front ocf:heartbeat:IPaddr2 op monitor interval=10s
order api-after-db Mandatory: db api
colocation front-with-api inf: front api
----

after
configure primitive db ocf:heartbeat:pgsql op monitor interval=10s
settle -F db_start_0@n1=1 -F db_start_0@n2=1 -F db_start_0@n3=1
said db n1 cannot open /var/lib/pgsql/data: permission denied
said db n2 cannot open /var/lib/pgsql/data: permission denied
said db n3 cannot open /var/lib/pgsql/data: permission denied
----

ask
mainstay explain db
mainstay explain api
mainstay explain front
mainstay explain front n2
----
db does not run: start of db failed on n1 at 03:12:00: "cannot open /var/lib/pgsql/data: permission denied"; it failed on n2 and n3, too; a failed start is final for a node (start-failure-is-fatal)
fix: mend what the agent complains of, then: mainstay resource cleanup db
then db starts on n1; api and front start on n2
db (ocf:heartbeat:pgsql) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  it failed there as often as it may (migration-threshold)
  n2: -INFINITY
      -INFINITY  it failed there as often as it may (migration-threshold)
  n3: -INFINITY
      -INFINITY  it failed there as often as it may (migration-threshold)
# mainstay resource cleanup db
=> db starts on n1; api starts on n2; front starts on n2; nothing else is touched
api does not run: start of db failed on n1 at 03:12:00: "cannot open /var/lib/pgsql/data: permission denied"; it failed on n2 and n3, too; a failed start is final for a node (start-failure-is-fatal)
  api starts after db [api-after-db]
fix: mend what the agent complains of, then: mainstay resource cleanup db
then db starts on n1; api and front start on n2
next: Start api ( n1 ) due to the start of db, which cannot be done (blocked)
api (ocf:heartbeat:anything) is stopped; scores by node:
  -INFINITY  it waits for db
  n1: 0
  n2: 0
  n3: 0
front does not run: start of db failed on n1 at 03:12:00: "cannot open /var/lib/pgsql/data: permission denied"; it failed on n2 and n3, too; a failed start is final for a node (start-failure-is-fatal)
  front runs only with api [front-with-api]
  api starts after db [api-after-db]
fix: mend what the agent complains of, then: mainstay resource cleanup db
then db starts on n1; api and front start on n2
next: Start front ( n1 ) due to colocation with api (blocked)
front (ocf:heartbeat:IPaddr2) is stopped; scores by node:
  -INFINITY  it runs only with api [front-with-api]
  n1: 0
  n2: -INFINITY
      -INFINITY  it runs only with api [front-with-api]
  n3: -INFINITY
      -INFINITY  it runs only with api [front-with-api]
front runs neither on n2 nor elsewhere: start of db failed on n1 at 03:12:00: "cannot open /var/lib/pgsql/data: permission denied"; it failed on n2 and n3, too; a failed start is final for a node (start-failure-is-fatal)
  front runs only with api [front-with-api]
  api starts after db [api-after-db]
fix: mend what the agent complains of, then: mainstay resource cleanup db
then db starts on n1; api and front start on n2
next: Start front ( n1 ) due to colocation with api (blocked)
front (ocf:heartbeat:IPaddr2) is stopped; scores by node:
  -INFINITY  it runs only with api [front-with-api]
  n2: -INFINITY
      -INFINITY  it runs only with api [front-with-api]

# The program of the agent is not installed on one node, and the other is in standby.
cluster
node 1: n1
node 2: n2 attributes standby=on
property stonith-enabled=false
----

after
configure primitive web ocf:heartbeat:nginx op monitor interval=10s
settle -F web_start_0@n1=5
said web n1 Setup problem: couldn't find command: nginx
----

ask
mainstay explain web
----
web does not run: n2 is in standby; start of web failed on n1 at 03:12:00: "Setup problem: couldn't find command: nginx"
why it does not run; any one of these fixes is enough:
  n2 is in standby
    fix: mainstay node online n2
    then web starts on n2
  start of web failed on n1 at 03:12:00: "Setup problem: couldn't find command: nginx"
    fix: install on n1 what the agent asks for, then: mainstay resource cleanup web
    then web starts on n1
web (ocf:heartbeat:nginx) is stopped; scores by node:
  n2: 0
      -INFINITY  the node is in standby
  n1: -INFINITY
      -INFINITY  it failed there in a way that trying again on the same node cannot help
      -INFINITY  it failed there as often as it may (migration-threshold)
# mainstay node online n2
=> web starts on n2; nothing else is touched
# mainstay resource cleanup web
=> web starts on n1; nothing else is touched

# A parameter is wrong: no node can help.
cluster
property stonith-enabled=false
----

after
configure primitive ip ocf:heartbeat:IPaddr2 params ip=10.0.0.300 op monitor interval=10s
settle -F ip_start_0@n1=6
said ip n1 [10.0.0.300] is not a valid IP address
----

ask
mainstay explain ip
----
ip does not run: start of ip failed on n1 at 03:12:00: "[10.0.0.300] is not a valid IP address"
fix: correct the parameters: mainstay crm configure edit ip, then: mainstay resource cleanup ip
then ip starts on n1
ip (ocf:heartbeat:IPaddr2) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  it failed because of its configuration, which no node can help
      -INFINITY  it failed there as often as it may (migration-threshold)
  n2: -INFINITY
      -INFINITY  it failed because of its configuration, which no node can help
  n3: -INFINITY
      -INFINITY  it failed because of its configuration, which no node can help
# mainstay resource cleanup ip
=> ip starts on n1; nothing else is touched

# It failed a few times, and was moved away: migration-threshold.
cluster
property stonith-enabled=false
primitive web ocf:heartbeat:nginx op monitor interval=10s meta migration-threshold=2
location web-likes-n1 web 100: n1
----

after
inject -i web_monitor_10000@n1=7
settle
inject -i web_monitor_10000@n1=7
settle
said web n1 nginx process died
----

ask
mainstay explain web
mainstay explain web n1
mainstay explain n1
----
web runs on n2, although it prefers n1 [web-likes-n1]: monitor of web failed on n1 at 03:12:00: "nginx process died"; that was failure 2 there, and 2 are allowed (migration-threshold)
fix: mend what the agent complains of, then: mainstay resource cleanup web
then web moves from n2 to n1
web (ocf:heartbeat:nginx) is started on n2; scores by node:
* n2: 0
  n3: 0
  n1: -INFINITY
      +100  location constraint [web-likes-n1]
      -INFINITY  it failed there as often as it may (migration-threshold)
# mainstay resource cleanup web
=> web moves from n2 to n1, away 1.0 s; nothing else is touched
web runs on n2, not on n1: monitor of web failed on n1 at 03:12:00: "nginx process died"; that was failure 2 there, and 2 are allowed (migration-threshold)
fix: mend what the agent complains of, then: mainstay resource cleanup web
then web moves from n2 to n1
web (ocf:heartbeat:nginx) is started on n2; scores by node:
  n1: -INFINITY
      +100  location constraint [web-likes-n1]
      -INFINITY  it failed there as often as it may (migration-threshold)
n1 is fine, and runs nothing; web failed there and stays away: mainstay explain web n1

# The stop failed and there is no fencing: it is blocked.
cluster
property stonith-enabled=false
primitive fs ocf:heartbeat:Filesystem op monitor interval=10s
primitive db ocf:heartbeat:pgsql op monitor interval=10s
group store fs db
----

after
configure node 1: n1 attributes standby=on
configure node 2: n2
configure node 3: n3
settle -F db_stop_0@n1=1
said db n1 server does not shut down
----

ask
mainstay explain db
mainstay explain fs
mainstay explain store
mainstay status
----
----
db is stuck on n1: stop of db failed on n1 at 03:12:00: "server does not shut down"; since then the cluster leaves it alone
fix: mend what the agent complains of, then: mainstay resource cleanup db
then fs and db move from n1 to n2
db (ocf:heartbeat:pgsql) is started on n1, failed, blocked, unmanaged; scores by node:
  n2: 0
* n1: -INFINITY
      -INFINITY  it could not be stopped there
      +INFINITY  it runs there, and the cluster does not manage it
      -INFINITY  it failed there as often as it may (migration-threshold)
      -INFINITY  the node is in standby
  n3: -INFINITY
      -INFINITY  it runs only with fs
# mainstay resource cleanup db
=> fs moves from n1 to n2, away 2.0 s; db moves from n1 to n2, away 10.0 s; nothing else is touched
fs is stuck on n1: stop of db failed on n1 at 03:12:00: "server does not shut down"; since then the cluster leaves it alone
  fs waits for db
fix: mend what the agent complains of, then: mainstay resource cleanup db
then fs and db move from n1 to n2
next: Stop fs ( n1 ) due to the stop of db, which cannot be done (blocked)
fs (ocf:heartbeat:Filesystem) is started on n1; scores by node:
  -INFINITY  it waits for db
  -INFINITY  it has to stop first where it is, and cannot
  n2: 0
  n3: 0
* n1: -INFINITY
      -INFINITY  the node is in standby
store is stuck on n1: stop of db failed on n1 at 03:12:00: "server does not shut down"; since then the cluster leaves it alone
fix: mend what the agent complains of, then: mainstay resource cleanup db
then fs and db move from n1 to n2
store (group) is active on n1; scores by node:
* n1: 0
  n2: 0
  n3: 0
  fs (ocf:heartbeat:Filesystem) is started on n1
    -INFINITY  it waits for db
    -INFINITY  it has to stop first where it is, and cannot
    n2: 0
    n3: 0
  * n1: -INFINITY
        -INFINITY  the node is in standby
  db (ocf:heartbeat:pgsql) is started on n1, failed, blocked, unmanaged
    n2: 0
  * n1: -INFINITY
        -INFINITY  it could not be stopped there
        +INFINITY  it runs there, and the cluster does not manage it
        -INFINITY  it failed there as often as it may (migration-threshold)
        -INFINITY  the node is in standby
    n3: -INFINITY
        -INFINITY  it runs only with fs
Cluster Summary:
  * Stack: unknown
  * Current DC: n1 (version unknown) - partition with quorum
  * Last updated: Sat Nov 21 03:12:00 2026
  * Last change:  
  * 3 nodes configured
  * 2 resource instances configured (1 BLOCKED from further action due to failure)

Node List:
  * Node n1: standby (with active resources)
  * Online: [ n2 n3 ]

Full List of Resources:
  * Resource Group: store:
    * fs	(ocf:heartbeat:Filesystem):	 Started n1
    * db	(ocf:heartbeat:pgsql):	 FAILED n1 (blocked)

Failed Resource Actions:
  * db stop on n1 returned 'error' (server does not shut down) at Sat Nov 21 03:12:00 2026
----
----

# on-fail=block.
cluster
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op monitor interval=10s on-fail=block
----

after
inject -i db_monitor_10000@n1=1
settle
said db n1 replication is broken
----

ask
mainstay explain db
mainstay status
----
----
db is stuck on n1: monitor of db failed on n1 at 03:12:00: "replication is broken"; since then the cluster leaves it alone
fix: mend what the agent complains of, then: mainstay resource cleanup db
db (ocf:heartbeat:pgsql) is started on n1, failed, blocked, unmanaged; scores by node:
* n1: INFINITY
      +INFINITY  it runs there, and the cluster does not manage it
  n2: 0
  n3: 0
# mainstay resource cleanup db
=> no service is touched
Cluster Summary:
  * Stack: unknown
  * Current DC: n1 (version unknown) - partition with quorum
  * Last updated: Sat Nov 21 03:12:00 2026
  * Last change:  
  * 3 nodes configured
  * 1 resource instance configured (1 BLOCKED from further action due to failure)

Node List:
  * Online: [ n1 n2 n3 ]

Full List of Resources:
  * db	(ocf:heartbeat:pgsql):	 FAILED n1 (blocked)

Failed Resource Actions:
  * db 10s-interval monitor on n1 returned 'error' (replication is broken) at Sat Nov 21 03:12:00 2026
----
----

# on-fail=stop.
cluster
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op monitor interval=10s on-fail=stop
----

after
inject -i db_monitor_10000@n1=1
settle
----

ask
mainstay explain db
----
db does not run: monitor of db failed on n1 at 03:12:00: the agent gives no reason (exit code 1)
fix: look into the log of n1 for what db died of, and mend that, then: mainstay resource cleanup db
then db starts on n1
db (ocf:heartbeat:pgsql) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  it failed, and is to stay stopped then (on-fail=stop)
  n2: -INFINITY
      -INFINITY  it failed, and is to stay stopped then (on-fail=stop)
  n3: -INFINITY
      -INFINITY  it failed, and is to stay stopped then (on-fail=stop)
# mainstay resource cleanup db
=> db starts on n1; nothing else is touched

# The monitor timed out and the service was restarted in place.
cluster
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op monitor interval=10s
----

after
inject -i db_monitor_10000@n1=1
settle
timeout db n1
----

ask
mainstay explain db
----
db runs on n1: no other node has a better score; it was restarted there after its monitor failed at 03:12:00: it did not end in time (timeout)
db (ocf:heartbeat:pgsql) is started on n1; scores by node:
* n1: 0
  n2: 0
  n3: 0

# A start failed once, and that is fatal for the node.
cluster
property stonith-enabled=false
rsc_defaults resource-stickiness=100
primitive db ocf:heartbeat:pgsql op monitor interval=10s meta target-role=Stopped
location db-likes-n1 db 500: n1
----

after
configure primitive db ocf:heartbeat:pgsql op monitor interval=10s
settle -F db_start_0@n1=1
said db n1 disk quota exceeded
----

ask
mainstay explain db
mainstay explain db n1
----
db runs on n2, although it prefers n1 [db-likes-n1]: start of db failed on n1 at 03:12:00: "disk quota exceeded"; a failed start is final for a node (start-failure-is-fatal)
fix: mend what the agent complains of, then: mainstay resource cleanup db
then db moves from n2 to n1
db (ocf:heartbeat:pgsql) is started on n2; scores by node:
* n2: 100
      +100  it runs there, and stays if it can (resource-stickiness)
  n3: 0
  n1: -INFINITY
      +500  location constraint [db-likes-n1]
      -INFINITY  it failed there as often as it may (migration-threshold)
# mainstay resource cleanup db
=> db moves from n2 to n1, away 8.0 s; nothing else is touched
db runs on n2, not on n1: start of db failed on n1 at 03:12:00: "disk quota exceeded"; a failed start is final for a node (start-failure-is-fatal)
fix: mend what the agent complains of, then: mainstay resource cleanup db
then db moves from n2 to n1
db (ocf:heartbeat:pgsql) is started on n2; scores by node:
  n1: -INFINITY
      +500  location constraint [db-likes-n1]
      -INFINITY  it failed there as often as it may (migration-threshold)

# The probe failed on a node because of a broken installation.
cluster
property stonith-enabled=false
----

after
configure primitive db ocf:heartbeat:pgsql op monitor interval=10s
configure location db-n3 db 200: n3
settle -F db_monitor_0@n3=5
----

ask
mainstay explain db n3
----
db runs on n1, not on n3: monitor of db failed on n3 at 03:12:00: a program that it needs is not installed (exit code 5)
fix: install on n3 what the agent asks for, then: mainstay resource cleanup db
then db moves from n1 to n3
db (ocf:heartbeat:pgsql) is started on n1; scores by node:
  n3: -INFINITY
      -INFINITY  its agent cannot even look there whether it runs
      +200  location constraint [db-n3]
# mainstay resource cleanup db
=> db moves from n1 to n3, away 8.0 s; nothing else is touched
