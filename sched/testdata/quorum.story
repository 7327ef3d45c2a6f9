# Without quorum everything stops.
plan
option stonith-enabled false
nodes a b
noquorum
rsc ip mon=10s
ran ip a start 0
ran ip a monitor 0 10000
ran ip b monitor 7
----
Stop ip (a) due to no quorum
  ip_stop_0 a

# Frozen, what runs goes on.
plan
option stonith-enabled false
nodes a b
noquorum
rsc ip mon=10s
ran ip a start 0
ran ip a monitor 0 10000
ran ip b monitor 7
option no-quorum-policy freeze
----

# Ignored, nothing changes.
plan
option stonith-enabled false
nodes a b
noquorum
rsc ip mon=10s
ran ip a start 0
ran ip a monitor 0 10000
ran ip b monitor 7
option no-quorum-policy ignore
----

# A partition that never had quorum is not fenced and starts nothing.
plan
nodes a b
noquorum
rsc f stonith:fence_dummy
ran f a monitor 7
ran f b monitor 7
rsc ip mon=10s
ran ip a monitor 7
ran ip b monitor 7
option no-quorum-policy fence
----
Start f (a) due to no quorum blocked
Start ip (b) due to no quorum blocked

# Without fencing and with the loss of quorum ignored a start needs nothing.
plan
option stonith-enabled false
option no-quorum-policy ignore
noquorum
nodes a
rsc web
----
Start web (a)
  web_start_0 a <- web_monitor_0 a
  web_monitor_0 a

# A remote node whose connection failed may be with a member that this partition does
# not see, whatever the scores say now: it is left alone, and so is what runs there.
plan
noquorum
nodes ann bob
offline bob
guest r1
rsc f stonith:fence_x
rsc r1 ocf:pacemaker:remote mon=10s
rsc db
location l r1 bob -INFINITY
ran f ann start 0
ran r1 ann start 0
ran r1 ann monitor 1 10000
ran db r1 start 0
ran db ann monitor 7
----
Stop f (ann) due to no quorum
Stop r1 (ann) due to no quorum
Stop db (r1) due to no quorum blocked
  f_stop_0 ann
  r1_stop_0 ann <- db_stop_0 r1 (never)

# All members are here, though without quorum: nobody else can have it.
plan
noquorum
nodes ann bob
guest r1
rsc f stonith:fence_x
rsc r1 ocf:pacemaker:remote mon=10s
rsc db
ran f ann start 0
ran r1 ann start 0
ran r1 ann monitor 1 10000
ran db r1 start 0
ran db ann monitor 7
----
Fence r1 () due to remote connection is unrecoverable
Stop f (ann) due to no quorum
Stop r1 (ann) due to no quorum
Stop db (r1) due to no quorum
  f_stop_0 ann
  f_monitor_0 bob
  r1_monitor_0 bob
  r1_stop_0 ann <- db_monitor_0 bob, db_stop_0
  db_stop_0 (milestone) <- stonith-r1-reboot r1
  db_monitor_0 bob
  stonith-r1-reboot r1

# It is fenced all the same if fence-remote-without-quorum says so.
plan
noquorum
option fence-remote-without-quorum true
nodes ann bob
offline bob
guest r1
rsc f stonith:fence_x
rsc r1 ocf:pacemaker:remote mon=10s
rsc db
ran f ann start 0
ran r1 ann start 0
ran r1 ann monitor 1 10000
ran db r1 start 0
ran db ann monitor 7
----
Fence r1 () due to remote connection is unrecoverable
Stop f (ann) due to no quorum
Stop r1 (ann) due to no quorum
Stop db (r1) due to no quorum
  f_stop_0 ann
  r1_stop_0 ann <- db_stop_0
  db_stop_0 (milestone) <- stonith-r1-reboot r1
  stonith-r1-reboot r1

# A clone stops here, though what starts after it runs on a node that is lost and cannot
# be fenced.
plan
nodes a b c
noquorum
rsc x
clone all x interleave=true
rsc ip
order o all ip
rsc f stonith:fence_dummy
ran x a start 0
ran x b start 0
ran x c start 0
ran ip c start 0
unclean b
unclean c
----
Stop x:0 (a) due to no quorum
Stop x:1 (b) due to node availability blocked
Stop x:2 (c) due to node availability blocked
Stop ip (c) due to no quorum blocked
Start f (a) due to no quorum blocked
  x_stop_0 a <- all_stop_0
  all_stopped_0 (milestone) <- x_stop_0 a, all_stop_0
  all_stop_0 (milestone) <- ip_monitor_0 a
  ip_monitor_0 a
  f_monitor_0 a
