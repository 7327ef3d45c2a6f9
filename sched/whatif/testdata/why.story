# Somebody stopped it.
why web
node a
node b
property stonith-enabled=false
primitive web ocf:heartbeat:Dummy meta target-role=Stopped
----
web is disabled (target-role=Stopped)
    mainstay resource start web
    web starts on a

# What it runs with was stopped.
why web
node a
node b
property stonith-enabled=false
primitive vip ocf:heartbeat:Dummy meta target-role=Stopped
primitive web ocf:heartbeat:Dummy
colocation web-with-vip inf: web vip
----
web must be colocated with vip [web-with-vip]; vip is disabled (target-role=Stopped)
    mainstay resource start vip
    vip and web start on a

# What it starts after cannot start, because it failed everywhere.
why web
node a
node b
property stonith-enabled=false
primitive db ocf:heartbeat:Dummy
primitive web ocf:heartbeat:Dummy
order db-web Mandatory: db web
state:
error db a start 1 cannot bind: address already in use
error db b start 1 cannot bind: address already in use
----
web starts after db [db-web]; start of db failed on a at 21:56:40: "cannot bind: address already in use"; it also failed on b; a failed start bans it from the node (start-failure-is-fatal)
    fix the error that the agent reported, then run: mainstay resource cleanup db
    db starts on a; web starts on b

# An earlier member of its group.
why web
node a
property stonith-enabled=false
primitive fs ocf:heartbeat:Dummy
primitive ip ocf:heartbeat:Dummy
primitive web ocf:heartbeat:Dummy
group g fs ip web
state:
error fs a start 5 the file system tools are not installed
----
web starts after ip in group g; ip starts after fs in group g; start of fs failed on a at 21:56:40: "the file system tools are not installed"
    install the software that the agent requires on a, then run: mainstay resource cleanup fs
    fs, ip and web start on a

# Fencing is on and there is no device.
why web
node a
node b
primitive web ocf:heartbeat:Dummy
----
fencing is enabled but no fence device is configured, so no resource can start
    configure a fence device for every node or, only in a test cluster with no valuable data, disable fencing: mainstay crm configure property stonith-enabled=false
    web starts on a

# A partition without quorum.
why web
node a
node b
node c
property stonith-enabled=false
primitive web ocf:heartbeat:Dummy
state:
noquorum
offline b
offline c
----
this partition has no quorum, so it cannot start resources (no-quorum-policy=stop)
    restore contact with b and c
    web starts on a

# The only node that may run it is in standby.
why web
node a attributes standby=on
node b
property stonith-enabled=false
primitive web ocf:heartbeat:Dummy
location never-b web -inf: b
----
a location constraint bans web on b [never-b]; a is in standby
    mainstay node online a
    web starts on a

# A forgotten ban and a node that is away.
why web
node a
node b
property stonith-enabled=false
primitive web ocf:heartbeat:Dummy
location cli-ban-web-on-a web -inf: a
state:
offline b
----
a constraint left by "resource ban" or "resource move" keeps web off a [cli-ban-web-on-a]
    mainstay resource clear web
    web starts on a
b is offline
    run "systemctl start mainstay" on b
    web starts on b

# A rule on what ping sees.
why web
node a
node b
property stonith-enabled=false
primitive ping ocf:pacemaker:ping
clone pings ping
primitive web ocf:heartbeat:Dummy
location connected web rule -inf: not_defined pingd or pingd lt 1
state:
attr a pingd 0
attr b pingd 0
----
a location constraint bans web on nodes where pingd is not set or pingd is below 1 [connected]: a has pingd=0, b has pingd=0
    fix the condition that sets pingd: ping sets it from the number of hosts that it can reach
    web starts on a

# A ticket that this site does not have.
why web
node a
property stonith-enabled=false
primitive web ocf:heartbeat:Dummy
rsc_ticket web-needs-T T: web loss-policy=stop
----
web requires ticket T, which is not granted to this site [web-needs-T]
    if booth manages the ticket, run "mainstay ticket grant T"; otherwise, make sure that no other site holds it and run: crm_ticket --ticket T --grant --force
    web starts on a

# An opt-in cluster that nobody opted into.
why web
node a
node b
property stonith-enabled=false symmetric-cluster=false
primitive web ocf:heartbeat:Dummy
----
no location constraint allows web on a and b, and this is an opt-in cluster (symmetric-cluster=false)
    mainstay crm configure location web-on-a web 0: a
    web starts on a

# The whole cluster in maintenance.
why web
node a
property stonith-enabled=false maintenance-mode=true
primitive web ocf:heartbeat:Dummy
----
the cluster is in maintenance mode and does not start or stop resources (maintenance-mode=true)
    mainstay crm configure property maintenance-mode=false
    web starts on a

# No node has room.
why big
node a utilization memory=4096
node b utilization memory=2048
property stonith-enabled=false placement-strategy=utilization
primitive small ocf:heartbeat:Dummy utilization memory=3000
primitive big ocf:heartbeat:Dummy utilization memory=3500
state:
run small a
----
big needs 3500 memory: a has 1096 of 4096 free after placing small, b has 2048 of 2048 free
    stop a less important resource, or give this one a higher priority; if the node actually has more capacity: mainstay crm node utilization a set memory 6500
    big starts on a

# The disk of one node is bad, the other is full of something that it must not meet.
why web
node a
node b
property stonith-enabled=false node-health-strategy=migrate-on-red
primitive other ocf:heartbeat:Dummy
primitive web ocf:heartbeat:Dummy
colocation apart -inf: web other
location other-b other inf: b
state:
run other b
attr a #health-disk red
----
web must not run on the same node as other, which is running on b [apart]; node a is unhealthy: #health-disk=red
    fix the problem on a; the health agent then sets the attribute to green
    web starts on a

# It prefers where it is.
why ip b
node a
node b
property stonith-enabled=false
rsc_defaults resource-stickiness=100
primitive ip ocf:heartbeat:Dummy
location likes-a ip 50: a
state:
run ip a
----
a is preferred because of stickiness 100 and score 50 [likes-a], and nothing favors b
    mainstay resource move ip b
    ip moves from a to b

# What it runs with prefers another node.
why web b
node a
node b
property stonith-enabled=false
rsc_defaults resource-stickiness=100
primitive ip ocf:heartbeat:Dummy
primitive web ocf:heartbeat:Dummy
colocation web-ip inf: web ip
state:
run ip a
run web a
----
a is preferred because of stickiness 200 (100 each from ip and web), and nothing favors b
    mainstay resource move web b
    ip and web move from a to b

# It failed there once too often.
why ip b
node a
node b
property stonith-enabled=false
primitive ip ocf:heartbeat:Dummy op monitor interval=10 meta migration-threshold=2
state:
run ip a
fail ip b 2
----
----
and ip failed on b; its fail count there is 2, and the limit is 2 (migration-threshold)
    fix the cause, then run: mainstay resource cleanup ip
    
and both nodes have the same score for ip, and it is already on a
    mainstay resource move ip b
    
----
----

# No instance may be promoted, says the agent.
why dbs promoted
node a
node b
property stonith-enabled=false
primitive db ocf:pacemaker:Stateful
clone dbs db meta promotable=true
state:
run db:0 a
run db:1 b
----
the agent of db has not set a promotion score on any node (attribute master-db is missing)
    check the agent's log messages on that node; the agent sets a promotion score once its data is up to date
    db is promoted on a

# Somebody keeps it from being promoted.
why dbs promoted
node a
node b
property stonith-enabled=false
primitive db ocf:pacemaker:Stateful
clone dbs db meta promotable=true target-role=Unpromoted
state:
run db:0 a
run db:1 b
attr a master-db 10
----
dbs is configured to stay unpromoted (target-role=Unpromoted)
    mainstay resource promote dbs
    db is promoted on a

# Nothing is in the way.
why ip
node a
property stonith-enabled=false
primitive ip ocf:heartbeat:Dummy
----

# Two things at once.
why web
node a
node b
property stonith-enabled=false stop-all-resources=true
primitive web ocf:heartbeat:Dummy meta target-role=Stopped
----
----
and web is disabled (target-role=Stopped)
    mainstay resource start web
    
and the cluster is configured to stop all resources (stop-all-resources=true)
    mainstay crm configure property stop-all-resources=false
    
----
----

# There are no nodes, or none that the asker may see.
why web
primitive web ocf:heartbeat:Dummy
----

# A group moves as a whole: one cure, whether the question names it or a member.
why shop b
node a
node b
property stonith-enabled=false
primitive ip ocf:heartbeat:Dummy
primitive web ocf:heartbeat:Dummy
group shop ip web
location home shop 100: a
location near web 7: a
rsc_defaults resource-stickiness=10
state:
run ip a
run web a
----
a is preferred because of stickiness 20 (10 each from ip and web), score 100 [home] and score 7 [near], and nothing favors b
    mainstay resource move shop b
    ip and web move from a to b

why web b
node a
node b
property stonith-enabled=false
primitive ip ocf:heartbeat:Dummy
primitive web ocf:heartbeat:Dummy
group shop ip web
location home shop 100: a
state:
run ip a
run web a
----
a is preferred because of score 100 [home], and nothing favors b
    mainstay resource move shop b
    ip and web move from a to b

why shop b
node a
node b
property stonith-enabled=false
primitive ip ocf:heartbeat:Dummy
primitive web ocf:heartbeat:Dummy
group shop ip web
location home shop 100: a
location cli-prefer-ip ip inf: a
state:
run ip a
run web a
----
----
and a constraint left by "resource move" keeps ip on a [cli-prefer-ip]
    mainstay resource clear ip
    
and a is preferred because of score 100 [home], and nothing favors b
    mainstay resource move shop b
    
----
----
