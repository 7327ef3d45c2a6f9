# An address waits for a database that somebody stopped: the overview says so of both
# members of its group, in words.
cluster
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op monitor interval=10s meta target-role=Stopped
primitive vip ocf:heartbeat:IPaddr2 op monitor interval=10s
primitive web ocf:heartbeat:nginx
group front vip web
order db-first Mandatory: db front
----

overview
----
down: vip and web are down
vip does not run: db is disabled (target-role=Stopped)
web does not run: db is disabled (target-role=Stopped)

# Its stop failed, and nothing can cut the node off: the cluster leaves it alone.
cluster
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op monitor interval=10s on-fail=block
primitive web ocf:heartbeat:nginx op monitor interval=10s
----

failed db
----

overview
----
down: db has failed and is blocked until the failure is cleaned up: monitor on n1: supposed
monitor of db on n1: not running "supposed", count 0; fix the cause if the failure recurs; a cleanup clears it

# Nobody manages it, and it does not run.
cluster
property stonith-enabled=false
primitive db ocf:heartbeat:pgsql op monitor interval=10s meta is-managed=false
primitive web ocf:heartbeat:nginx op monitor interval=10s
----

overview
----
down: db is down: db is unmanaged, so the cluster does not start or stop it (is-managed=false)
db does not run: db is unmanaged, so the cluster does not start or stop it (is-managed=false)

# Somebody has a node cut off that is up.
cluster
property stonith-enabled=true
primitive power stonith:fence_x params pcmk_host_list="n1 n2 n3"
----

fencing n2
----

overview
----
busy: n2 is being fenced
