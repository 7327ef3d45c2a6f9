# An order "demote, then stop" with symmetrical=false. Pacemaker blocks the stop if there is nothing
# to demote.

# The primary has been demoted and stopped, and no instance can start. Its node can still shut down.
plan
option stonith-enabled false
nodes a b
rsc db ocf:x:db
clone c db promotable=true notify=true
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
location ban c b -INFINITY
shutdown a
ran db a stop 0
ran db b monitor 7
----
Stop ip (a) due to node availability
  ip_stop_0 a
  do_shutdown-a a <- ip_stop_0 a

# The primary has been demoted, and no instance can be promoted.
plan
option stonith-enabled false
nodes a b
rsc db ocf:x:db
clone c db promotable=true notify=true
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
ran db a demote 0
ran db b start 0
----
Stop ip (a) due to node availability
  ip_stop_0 a

# The same without notifications.
plan
option stonith-enabled false
nodes a b
rsc db ocf:x:db
clone c db promotable=true
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
ran db a demote 0
ran db b start 0
----
Stop ip (a) due to node availability
  ip_stop_0 a

# The primary has been demoted, and another instance is promoted. The address follows it.
plan
option stonith-enabled false
nodes a b
rsc db ocf:x:db
clone c db promotable=true
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=demote then-action=stop symmetrical=false
order p c ip first-action=promote then-action=start symmetrical=false
attr b master-db 100
ran ip a start 0
ran ip b monitor 7
ran db a demote 0
ran db b start 0
----
Promote db:1 (Unpromoted -> Promoted b)
Move ip (a -> b)
  db_promote_0 b <- c_promote_0
  c_promoted_0 (milestone) <- db_promote_0 b
  c_promote_0 (milestone)
  ip_start_0 b <- c_promoted_0, ip_stop_0 a
  ip_stop_0 a

# The order waits for a stop of the clone, which is stopped already.
plan
option stonith-enabled false
nodes a b
rsc db ocf:x:db
clone c db promotable=true target-role=Stopped
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=stop then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
ran db a stop 0
ran db b stop 0
----
Stop ip (a) due to node availability
  ip_stop_0 a

# A demotion that is needed still comes first.
plan
option stonith-enabled false
nodes a b
rsc db ocf:x:db
clone c db promotable=true target-role=Unpromoted
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
ran db a promote 0
ran db b start 0
----
Demote db:0 (Promoted -> Unpromoted a)
Stop ip (a) due to node availability
  db_demote_0 a <- c_demote_0
  c_demoted_0 (milestone) <- db_demote_0 a, c_demote_0
  c_demote_0 (milestone)
  ip_stop_0 a <- c_demoted_0

# A primary that is lost and cannot be fenced still blocks the stop.
plan
option stonith-enabled true
nodes a b
rsc db ocf:x:db
clone c db promotable=true
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
rsc power stonith:fence_x
ran power a monitor 7
noquorum
unclean b
shutdown a
ran db a stop 0
ran db b promote 0
----
Stop db:0 (Promoted b) due to node availability blocked
Stop ip (a) due to node availability blocked

# A lost standby does not, as it would not if the demotion were in the same transition.
plan
option stonith-enabled true
nodes a b
rsc db ocf:x:db
clone c db promotable=true
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
rsc power stonith:fence_x
ran power a monitor 7
noquorum
unclean b
shutdown a
ran db a stop 0
ran db b start 0
----
Stop db:0 (Unpromoted b) due to node availability blocked
Stop ip (a) due to node availability
  ip_stop_0 a
  do_shutdown-a a <- ip_stop_0 a

# An unmanaged clone blocks the stop, as in Pacemaker.
plan
option stonith-enabled false
nodes a b
rsc db ocf:x:db
clone c db promotable=true is-managed=false
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
shutdown a
ran db a stop 0
ran db b stop 0
----
Stop ip (a) due to node availability blocked

# So does a primary that is blocked after a failed stop.
plan
option stonith-enabled false
nodes a b
rsc db ocf:x:db
clone c db promotable=true
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
shutdown a
ran db a demote 1
ran db a stop 1
ran db b stop 0
location ban c b -INFINITY
----
Stop ip (a) due to node availability blocked

# After a failed demotion, the stop is blocked until the instance has been stopped.
plan
option stonith-enabled false
nodes a b
rsc db ocf:x:db
clone c db promotable=true
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
ran db a demote 1
ran db b start 0
----
Recover db:0 (Unpromoted a)
Stop ip (a) due to node availability blocked
  db_start_0 a <- db_stop_0 a, c_start_0
  db_stop_0 a <- c_stop_0
  c_stopped_0 (milestone) <- db_stop_0 a, c_stop_0
  c_stop_0 (milestone)
  c_running_0 (milestone) <- db_start_0 a, c_start_0
  c_start_0 (milestone) <- c_stopped_0

# A demotion in progress comes first.
plan
option stonith-enabled false
nodes a b
rsc db ocf:x:db
clone c db promotable=true
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
ran db a promote 0
pending db a demote
ran db b start 0
----
Demote db:0 (Promoted -> Unpromoted a)
Stop ip (a) due to node availability
  db_demote_0 a <- c_demote_0
  c_demoted_0 (milestone) <- db_demote_0 a, c_demote_0
  c_demote_0 (milestone)
  ip_stop_0 a <- c_demoted_0

# A standby on a node in maintenance does not block the stop.
plan
option stonith-enabled false
nodes a b
rsc db ocf:x:db
clone c db promotable=true
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
maintenance b
ran db a demote 0
ran db b start 0
----
Stop ip (a) due to node availability
  ip_stop_0 a

# The same order between two clones, whose instances are paired.
plan
option stonith-enabled false
nodes a
rsc db ocf:x:db
clone c db promotable=true interleave=true target-role=Stopped
rsc fs
clone d fs interleave=true target-role=Stopped
order o c d first-action=demote then-action=stop symmetrical=false
ran db a stop 0
ran fs a start 0
----
Stop fs:0 (a) due to node availability
  fs_stop_0 a <- d_stop_0
  d_stopped_0 (milestone) <- fs_stop_0 a, d_stop_0
  d_stop_0 (milestone)

# The same order as a set, before a group.
plan
option stonith-enabled false
nodes a
rsc db ocf:x:db
clone c db promotable=true
rsc ip
rsc pool
group g ip pool
location ban g a -INFINITY
raw constraints <rsc_order id="o" symmetrical="false"><resource_set id="s" action="demote"><resource_ref id="c"/></resource_set><resource_set id="t" action="stop"><resource_ref id="g"/></resource_set></rsc_order>
ran db a demote 0
ran ip a start 0
ran pool a start 0
----
Stop ip (a) due to node availability
Stop pool (a) due to node availability
  g_stopped_0 (milestone) <- ip_stop_0 a, pool_stop_0 a, g_stop_0
  g_stop_0 (milestone)
  ip_stop_0 a <- pool_stop_0 a, g_stop_0
  pool_stop_0 a <- g_stop_0

# A start is still blocked, as in Pacemaker.
plan
option stonith-enabled false
nodes a
rsc db ocf:x:db
clone c db promotable=true
rsc x
order o c x first-action=demote then-action=start symmetrical=false
ran db a demote 0
ran x a monitor 7
----
Start x (a) due to unrunnable c demoted blocked

# The stop waits for a probe, which may find a primary.
plan
option stonith-enabled false
nodes a b
rsc db ocf:x:db
clone c db promotable=true
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
order p c ip first-action=promote then-action=start symmetrical=false
ran db b start 0
----
Start db:1 (a)
Stop ip (a) due to node availability blocked
  db:1_start_0 a <- c_start_0
  db:1_monitor_0 a
  c_running_0 (milestone) <- db:1_start_0 a, c_start_0
  c_start_0 (milestone) <- db:1_monitor_0 a

# A failed probe leaves the role unknown, and blocks the stop.
plan
option stonith-enabled false
nodes a b
rsc db ocf:x:db
clone c db promotable=true
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
ran db a monitor 1
ran db b start 0
----
Recover db:0 (Unpromoted a)
Stop ip (a) due to node availability blocked
  db_start_0 a <- db_stop_0 a, c_start_0
  db_stop_0 a <- c_stop_0
  c_stopped_0 (milestone) <- db_stop_0 a, c_stop_0
  c_stop_0 (milestone)
  c_running_0 (milestone) <- db_start_0 a, c_start_0
  c_start_0 (milestone) <- c_stopped_0

# A standby that is blocked after a failed monitor does not block the stop.
plan
option stonith-enabled false
nodes a b
rsc db ocf:x:db mon:Unpromoted=10s,block
clone c db promotable=true
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
shutdown a
ran db a stop 0
ran db b start 0
ran db b monitor 1 10000
----
Stop ip (a) due to node availability
  ip_stop_0 a
  do_shutdown-a a <- ip_stop_0 a

# Nor does a standby that failed to start.
plan
option stonith-enabled false
nodes a b
rsc db ocf:x:db mon:Unpromoted=10s
clone c db promotable=true
rsc ip
colocation with ip c INFINITY with-rsc-role=Promoted
order o c ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
shutdown a
ran db a stop 0
ran db b start 1
----
Recover db:0 (Unpromoted b)
Stop ip (a) due to node availability
  db_monitor_10000 b <- db_start_0 b
  db_start_0 b <- db_stop_0 b, c_start_0
  db_stop_0 b <- c_stop_0
  c_stopped_0 (milestone) <- db_stop_0 b, c_stop_0
  c_stop_0 (milestone)
  c_running_0 (milestone) <- db_start_0 b, c_start_0
  c_start_0 (milestone) <- c_stopped_0
  ip_stop_0 a
  do_shutdown-a a <- ip_stop_0 a

# The resource of a bundle has been demoted.
plan
option stonith-enabled false
nodes a b
guest bb-0 bb-1
rsc db ocf:x:db
bundle bb db 10.0.0.1 replicas=2 promoted-max=1
rsc ip
location l ip a -INFINITY
order o bb ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
ran bb-ip-10.0.0.1 a start 0
ran bb-ip-10.0.0.1 b monitor 7
ran bb-podman-0 a start 0
ran bb-podman-0 b monitor 7
ran bb-0 a start 0
ran bb-0 b monitor 7
ran bb-ip-10.0.0.2 b start 0
ran bb-ip-10.0.0.2 a monitor 7
ran bb-podman-1 b start 0
ran bb-podman-1 a monitor 7
ran bb-1 b start 0
ran bb-1 a monitor 7
ran db bb-0 demote 0
ran db bb-1 start 0
----
Move ip (a -> b)
  bb-ip-10.0.0.1_monitor_60000 a
  bb-podman-0_monitor_60000 a
  bb-0_monitor_30000 a
  bb-ip-10.0.0.2_monitor_60000 b
  bb-podman-1_monitor_60000 b
  bb-1_monitor_30000 b
  ip_start_0 b <- ip_stop_0 a
  ip_stop_0 a

# The resource of a bundle is unmanaged, although its containers are not.
plan
option stonith-enabled false
nodes a b
guest bb-0 bb-1
rsc db ocf:x:db is-managed=false
bundle bb db 10.0.0.1 replicas=2 promoted-max=1
rsc ip
location l ip a -INFINITY
order o bb ip first-action=demote then-action=stop symmetrical=false
ran ip a start 0
ran ip b monitor 7
ran bb-ip-10.0.0.1 a start 0
ran bb-ip-10.0.0.1 b monitor 7
ran bb-podman-0 a start 0
ran bb-podman-0 b monitor 7
ran bb-0 a start 0
ran bb-0 b monitor 7
ran bb-ip-10.0.0.2 b start 0
ran bb-ip-10.0.0.2 a monitor 7
ran bb-podman-1 b start 0
ran bb-podman-1 a monitor 7
ran bb-1 b start 0
ran bb-1 a monitor 7
ran db bb-0 stop 0
ran db bb-1 start 0
----
Stop ip (a) due to unrunnable bb demoted blocked
  bb-ip-10.0.0.1_monitor_60000 a
  bb-podman-0_monitor_60000 a
  bb-0_monitor_30000 a
  bb-ip-10.0.0.2_monitor_60000 b
  bb-podman-1_monitor_60000 b
  bb-1_monitor_30000 b
