# What does not come back, and why.
cluster
property stonith-enabled=false
primitive only ocf:heartbeat:Dummy
primitive any ocf:heartbeat:Dummy
location only-1 only inf: n1
location only-not-2 only -inf: n2
location only-not-3 only -inf: n3
location any-1 any 10: n1
----

survival
----
n1 down, fenced by "": only stays down; any is down for about 1.3 s, then recovers
  only stays down: no node is eligible to run it
  any is away 1.3 s, assumed [], [{detection 1} {start 0.3}]
n2 ok, fenced by "": no resource goes down
n3 ok, fenced by "": no resource goes down

# Two nodes are left of three: the next death takes the quorum.
gone n3
----

without n3
----

overview
----
warn: all resources are running; n3 is offline

survival
----
n1 down, fenced by "": only and any stay down
  only stays down: the remaining nodes have no quorum
  any stays down: the remaining nodes have no quorum
n2 down, fenced by "": only and any stay down
  only stays down: the remaining nodes have no quorum
  any stays down: the remaining nodes have no quorum

without n2 n3
----

overview
----
down: no quorum: 1 of 3 votes, 2 needed; n2 and n3 are missing

# Without a device nothing can be cut off, so nothing may start elsewhere.
cluster
property stonith-enabled=true
primitive any ocf:heartbeat:Dummy
----

overview
----
down: any is down: fencing is enabled, but no fence device is configured
any does not run: fencing is enabled, but no fence device is configured

# What ran on a node that awaits fencing is down already, and without quorum it stays down.
cluster
primitive power stonith:fence_dummy
primitive any ocf:heartbeat:Dummy
location any-3 any 10: n3
----

vanished n3 fencing
----

without n3
----

survival
----
n1 unknown, fenced by "power": outcome unknown: the remaining nodes have no quorum, so they cannot recover from the loss of n3
n2 unknown, fenced by "power": outcome unknown: the remaining nodes have no quorum, so they cannot recover from the loss of n3
