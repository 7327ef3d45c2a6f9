# The group is stopped by target-role, and a member asked about.
cluster
property stonith-enabled=false
primitive ip ocf:heartbeat:IPaddr2 op monitor interval=10s
primitive web ocf:heartbeat:nginx op monitor interval=10s
group site ip web meta target-role=Stopped
----

ask
mainstay explain web
mainstay explain site
----
web is not running: site is disabled (target-role=Stopped)
fix: mainstay resource start site
then ip and web start on n1
web (ocf:heartbeat:nginx) is stopped, disabled; scores by node:
  n1: -INFINITY
      -INFINITY  it must be colocated with ip
      -INFINITY  it is disabled (target-role)
  n2: -INFINITY
      -INFINITY  it must be colocated with ip
      -INFINITY  it is disabled (target-role)
  n3: -INFINITY
      -INFINITY  it must be colocated with ip
      -INFINITY  it is disabled (target-role)
# mainstay resource start site
=> ip starts on n1; web starts on n1; nothing else is affected
site is not running: site is disabled (target-role=Stopped)
fix: mainstay resource start site
then ip and web start on n1
site (group), disabled; scores by node:
  n1: 0
  n2: 0
  n3: 0
  ip (ocf:heartbeat:IPaddr2) is stopped, disabled
    n1: -INFINITY
        -INFINITY  it is disabled (target-role)
    n2: -INFINITY
        -INFINITY  it is disabled (target-role)
    n3: -INFINITY
        -INFINITY  it is disabled (target-role)
  web (ocf:heartbeat:nginx) is stopped, disabled
    n1: -INFINITY
        -INFINITY  it must be colocated with ip
        -INFINITY  it is disabled (target-role)
    n2: -INFINITY
        -INFINITY  it must be colocated with ip
        -INFINITY  it is disabled (target-role)
    n3: -INFINITY
        -INFINITY  it must be colocated with ip
        -INFINITY  it is disabled (target-role)

# A member of a group is stopped, and the one behind it with it.
cluster
property stonith-enabled=false
primitive ip ocf:heartbeat:IPaddr2 op monitor interval=10s meta target-role=Stopped
primitive web ocf:heartbeat:nginx op monitor interval=10s
group site ip web
----

ask
mainstay explain web
mainstay explain site
----
web is not running: ip is disabled (target-role=Stopped)
  web starts after ip in group site
fix: mainstay resource start ip
then ip and web start on n1
web (ocf:heartbeat:nginx) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  it must be colocated with ip
  n2: -INFINITY
      -INFINITY  it must be colocated with ip
  n3: -INFINITY
      -INFINITY  it must be colocated with ip
# mainstay resource start ip
=> ip starts on n1; web starts on n1; nothing else is affected
site is not running: ip is disabled (target-role=Stopped)
fix: mainstay resource start ip
then ip and web start on n1
site (group); scores by node:
  n1: 0
  n2: 0
  n3: 0
  ip (ocf:heartbeat:IPaddr2) is stopped, disabled
    n1: -INFINITY
        -INFINITY  it is disabled (target-role)
    n2: -INFINITY
        -INFINITY  it is disabled (target-role)
    n3: -INFINITY
        -INFINITY  it is disabled (target-role)
  web (ocf:heartbeat:nginx) is stopped
    n1: -INFINITY
        -INFINITY  it must be colocated with ip
    n2: -INFINITY
        -INFINITY  it must be colocated with ip
    n3: -INFINITY
        -INFINITY  it must be colocated with ip

# All by default stopped: rsc_defaults.
cluster
property stonith-enabled=false
rsc_defaults target-role=Stopped
primitive web ocf:heartbeat:nginx op monitor interval=10s
----

ask
mainstay explain web
----
web is not running: web is disabled (target-role=Stopped in rsc_defaults)
fix: mainstay resource start web
then web starts on n1
web (ocf:heartbeat:nginx) is stopped, disabled; scores by node:
  n1: -INFINITY
      -INFINITY  it is disabled (target-role)
  n2: -INFINITY
      -INFINITY  it is disabled (target-role)
  n3: -INFINITY
      -INFINITY  it is disabled (target-role)
# mainstay resource start web
=> web starts on n1; nothing else is affected

# Unmanaged: it is down and the cluster leaves it alone.
cluster
property stonith-enabled=false
primitive web ocf:heartbeat:nginx op monitor interval=10s
----

after
configure primitive web ocf:heartbeat:nginx op monitor interval=10s meta is-managed=false
inject -i web_monitor_10000@n1=7
settle
----

ask
mainstay explain web
----
web is not running: web is unmanaged, so the cluster does not start or stop it (is-managed=false)
fix: mainstay resource manage web
then web is restarted on n1
web (ocf:heartbeat:nginx) is stopped, unmanaged; scores by node:
  n1: 0
  n2: 0
  n3: 0
# mainstay resource manage web
=> web is recovered on n1; nothing else is affected

# Maintenance of a node: a service on it died.
cluster
node 1: n1
node 2: n2
property stonith-enabled=false
primitive web ocf:heartbeat:nginx op monitor interval=10s
----

after
configure node 1: n1 attributes maintenance=true
inject -i web_monitor_10000@n1=7
settle
----

ask
mainstay explain web
mainstay explain n1
----
web has failed on n1 and is not being recovered: monitor of web failed on n1 at 03:12:00: it was not running (exit code 7); n1 is in maintenance mode
why it is not being recovered; any one of these fixes is enough:
  monitor of web failed on n1 at 03:12:00: it was not running (exit code 7)
    fix: check the log on n1 to find out why web failed, fix the cause, then run: mainstay resource cleanup web
    then web starts on n2
  n1 is in maintenance mode
    fix: mainstay node ready n1
    then web is restarted on n1
web (ocf:heartbeat:nginx) is started on n1, failed, unmanaged; scores by node:
* n1: INFINITY
      +INFINITY  it is running there and is unmanaged
      -INFINITY  the node is in maintenance mode
  n2: 0
# mainstay resource cleanup web
=> web starts on n2; nothing else is affected
# mainstay node ready n1
=> web is recovered on n1 (down for about 1.0 s); nothing else is affected
n1 cannot run resources: n1 is in maintenance mode; web will stay there; see mainstay explain web
fix: mainstay node ready n1
then web is restarted on n1

# The whole cluster is in maintenance.
cluster
property stonith-enabled=false maintenance-mode=true
primitive web ocf:heartbeat:nginx op monitor interval=10s
----

ask
mainstay explain web
----
web is not running: the cluster is in maintenance mode and does not start or stop resources (maintenance-mode=true)
fix: mainstay crm configure property maintenance-mode=false
then web starts on n1
web (ocf:heartbeat:nginx) is stopped, unmanaged; scores by node:
  n1: 0
  n2: 0
  n3: 0
# mainstay crm configure property maintenance-mode=false
=> web starts on n1; nothing else is affected

# stop-all-resources was left on.
cluster
property stonith-enabled=false stop-all-resources=true
primitive web ocf:heartbeat:nginx op monitor interval=10s
primitive api ocf:heartbeat:anything op monitor interval=10s
colocation api-web inf: api web
----

ask
mainstay explain api
----
api is not running: the cluster is configured to stop all resources (stop-all-resources=true)
fix: mainstay crm configure property stop-all-resources=false
then web and api start on n1
api (ocf:heartbeat:anything) is stopped; scores by node:
  the cluster is configured to stop all resources (stop-all-resources)
  n1: -INFINITY
      -INFINITY  it must be colocated with web [api-web]
  n2: -INFINITY
      -INFINITY  it must be colocated with web [api-web]
  n3: -INFINITY
      -INFINITY  it must be colocated with web [api-web]
# mainstay crm configure property stop-all-resources=false
=> web starts on n1; api starts on n1; nothing else is affected

# A forgotten ban of a colleague after "crm resource move".
cluster
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op monitor interval=10s
location cli-ban-db-on-n1 db -inf: n1
location cli-ban-db-on-n2 db -inf: n2
location cli-ban-db-on-n3 db -inf: n3
----

ask
mainstay explain db
mainstay explain cli-ban-db-on-n1
----
db is not running: a constraint left by "resource ban" or "resource move" keeps db off n1 [cli-ban-db-on-n1]; a constraint left by "resource ban" or "resource move" keeps db off n2 [cli-ban-db-on-n2]; a constraint left by "resource ban" or "resource move" keeps db off n3 [cli-ban-db-on-n3]
why it is not running; any one of these fixes is enough:
  a constraint left by "resource ban" or "resource move" keeps db off n1 [cli-ban-db-on-n1]
    fix: mainstay resource clear db n1
    then db starts on n1
  a constraint left by "resource ban" or "resource move" keeps db off n2 [cli-ban-db-on-n2]
    fix: mainstay resource clear db n2
    then db starts on n2
  a constraint left by "resource ban" or "resource move" keeps db off n3 [cli-ban-db-on-n3]
    fix: mainstay resource clear db n3
    then db starts on n3
db (ocf:heartbeat:pgsql) is stopped; scores by node:
  n1: -INFINITY
      -INFINITY  location constraint [cli-ban-db-on-n1]
  n2: -INFINITY
      -INFINITY  location constraint [cli-ban-db-on-n2]
  n3: -INFINITY
      -INFINITY  location constraint [cli-ban-db-on-n3]
# mainstay resource clear db n1
=> db starts on n1; nothing else is affected
# mainstay resource clear db n2
=> db starts on n2; nothing else is affected
# mainstay resource clear db n3
=> db starts on n3; nothing else is affected
cli-ban-db-on-n1 bans db from n1; without it, db starts on n1

# A forgotten cli-prefer holds it on its node.
cluster
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op monitor interval=10s
location cli-prefer-db db role=Started inf: n2
location db-likes-n1 db 100: n1
----

ask
mainstay explain db
mainstay explain db n1
----
db is running on n2, although it prefers n1 [db-likes-n1]: a constraint left by "resource move" keeps db on n2 [cli-prefer-db]
fix: mainstay resource clear db
then db moves from n2 to n1
db (ocf:heartbeat:pgsql) is started on n2; scores by node:
* n2: INFINITY
      +INFINITY  location constraint [cli-prefer-db]
  n1: 100
      +100  location constraint [db-likes-n1]
  n3: 0
# mainstay resource clear db
=> db moves from n2 to n1 (down for about 8.0 s); nothing else is affected
db is running on n2, not on n1: a constraint left by "resource move" keeps db on n2 [cli-prefer-db]
fix: mainstay resource clear db
then db moves from n2 to n1
db (ocf:heartbeat:pgsql) is started on n2; scores by node:
  n1: 100
      +100  location constraint [db-likes-n1]

# Stickiness is stronger than the preference.
cluster
property stonith-enabled=false
rsc_defaults resource-stickiness=200
primitive db ocf:heartbeat:pgsql op monitor interval=10s
----

after
configure location db-home db 100: n2
settle
----

ask
mainstay explain db
mainstay explain db n2
----
db is running on n1, although it prefers n2 [db-home]: stickiness 200 for n1 outweighs score 100 [db-home] for n2
fix: mainstay resource move db n2
then db moves from n1 to n2
db (ocf:heartbeat:pgsql) is started on n1; scores by node:
* n1: 200
      +200  it is already running there (resource-stickiness)
  n2: 100
      +100  location constraint [db-home]
  n3: 0
# mainstay resource move db n2
=> db moves from n1 to n2 (down for about 8.0 s); nothing else is affected
db is running on n1, not on n2: stickiness 200 for n1 outweighs score 100 [db-home] for n2
fix: mainstay resource move db n2
then db moves from n1 to n2
db (ocf:heartbeat:pgsql) is started on n1; scores by node:
  n2: 100
      +100  location constraint [db-home]
