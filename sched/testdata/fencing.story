# A lost node is fenced, then its resource starts elsewhere.
plan
nodes a b c
rsc power stonith:fence_lab
ran power c start 0
ran power a monitor 7
ran power b monitor 7
rsc ip mon=10s
ran ip a start 0
ran ip a monitor 0 10000
ran ip b monitor 7
unclean a
ran ip c monitor 7
----
Fence a () due to peer is no longer part of the cluster
Move ip (a -> b)
  ip_monitor_10000 b <- ip_start_0 b
  ip_start_0 b <- stonith-a-reboot a, ip_stop_0
  ip_stop_0 (milestone) <- stonith-a-reboot a
  stonith-a-reboot a

# A failed stop fences the node.
plan
nodes a b c
rsc power stonith:fence_lab
ran power c start 0
ran power a monitor 7
ran power b monitor 7
rsc ip
ran ip a start 0
ran ip a stop 1
ran ip b monitor 7
ran ip c monitor 7
----
Fence a () due to ip failed there
Recover ip (a -> b)
  ip_start_0 b <- stonith-a-reboot a, ip_stop_0
  ip_stop_0 (milestone) <- stonith-a-reboot a
  stonith-a-reboot a

# Without fencing a failed stop blocks.
plan
option stonith-enabled false
nodes a b
rsc ip
ran ip a start 0
ran ip a stop 1
ran ip b monitor 7
----

# Without quorum nobody is fenced who is gone.
plan
nodes a b c
rsc power stonith:fence_lab
ran power c start 0
ran power a monitor 7
ran power b monitor 7
noquorum
rsc ip mon=10s
ran ip a start 0
ran ip a monitor 0 10000
ran ip b monitor 7
unclean a
ran ip c monitor 7
----
Stop power (c) due to no quorum
Stop ip (a) due to no quorum blocked
  power_stop_0 c

# requires=nothing does not wait for the fencing.
plan
nodes a b c
rsc power stonith:fence_lab
ran power c start 0
ran power a monitor 7
ran power b monitor 7
rsc ip requires=nothing
ran ip a start 0
ran ip b monitor 7
ran ip c monitor 7
unclean a
----
Fence a () due to peer is no longer part of the cluster
Move ip (a -> b)
  ip_start_0 b <- ip_stop_0
  ip_stop_0 (milestone)
  stonith-a-reboot a

# Fencing is on and nothing can fence: nothing starts, since nobody could end it elsewhere.
plan
nodes a b
rsc ip mon=10s
ran ip a monitor 7
ran ip b monitor 7
----

# What runs stays where it is, even if it is preferred elsewhere.
plan
nodes a b
rsc ip mon=10s
ran ip a start 0
ran ip a monitor 0 10000
ran ip b monitor 7
location l ip b 100
----

# What could not be stopped is not started elsewhere.
plan
nodes a b
rsc ip mon=10s
ran ip a start 0
ran ip a stop 1
ran ip b monitor 7
----

# The reason is told.
reasons
nodes a b
rsc ip mon=10s
ran ip a monitor 7
ran ip b monitor 7
----
ip on : 0 unmanaged  fencing is enabled, but no fence device is configured

# priority-fencing-delay: the fencing of the lost half that matters more waits.
attributes
option priority-fencing-delay 15s
nodes a b
rsc power stonith:fence_lab
ran power a start 0
rsc db priority=10
ran db b start 0
unclean b
----
db_start_0 a of db priority 10: timeout=20000
db_monitor_0 a of db priority 10: op_target_rc=7 timeout=20000
stonith-b-reboot b: priority_fencing_delay=15 stonith_action=reboot

# Halves that matter alike: nobody waits, also not for a delay of the device's own.
attributes
option priority-fencing-delay 15s
nodes a b
rsc power stonith:fence_lab
ran power a start 0
rsc db
ran db b start 0
unclean b
----
db_start_0 a of db: timeout=20000
db_monitor_0 a of db: op_target_rc=7 timeout=20000
stonith-b-reboot b: priority_fencing_delay=0 stonith_action=reboot

# The last fence device is taken out of the configuration: while it runs, all else goes on, and it is stopped.
plan
nodes a b
rsc x
ran x a start 0
ran x b monitor 7
ran power a start 0
raw resources <primitive id="y" class="ocf" provider="heartbeat" type="Dummy"/>
----
Start y (b)
Stop power (a) due to node availability
  y_start_0 b <- y_monitor_0 a, y_monitor_0 b
  y_monitor_0 b
  y_monitor_0 a
  power_stop_0 a
  power_delete_0 a <- power_stop_0 a

# What is known of one instance on the lost node is known of the clone: its starts do not
# wait for the fencing. Of b nothing is known.
plan
nodes ann bob cat
unclean bob
rsc f stonith:fence_x
rsc a requires=quorum
clone c a
rsc b requires=quorum
ran f ann start 0
ran a bob start 0
----
Fence bob () due to peer is no longer part of the cluster
Move a:0 (bob -> cat)
Start a:1 (ann)
Start b (cat)
  f_monitor_0 cat
  a_start_0 cat <- a_stop_0, c_start_0
  a_stop_0 (milestone) <- c_stop_0
  a_monitor_0 cat
  a:1_start_0 ann <- c_start_0
  a:1_monitor_0 ann
  c_stopped_0 (milestone) <- a:1_monitor_0 ann, a_monitor_0 cat, a_stop_0, c_stop_0
  c_stop_0 (milestone)
  c_running_0 (milestone) <- a_start_0 cat, a:1_start_0 ann, c_start_0
  c_start_0 (milestone) <- a:1_monitor_0 ann, a_monitor_0 cat, c_stopped_0
  b_start_0 cat <- stonith-bob-reboot bob, b_monitor_0 ann, b_monitor_0 cat
  b_monitor_0 cat
  b_monitor_0 ann
  stonith-bob-reboot bob

# An instance that stops beside a fenced one is told of both stops.
attributes
nodes a b
rsc power stonith:fence_lab
ran power a monitor 7
rsc db
clone dbs db notify=true
ran db a start 0
ran db b start 0
standby a
unclean b
----
db_pre_notify_stop_0 a of db db:0: clone=0 clone_max=2 clone_node_max=1 globally_unique=false notify=true notify_active_resource=db:0 db:1 notify_active_uname=a b notify_all_uname=a b notify_available_uname=a b notify_demote_resource=  notify_demote_uname=  notify_inactive_resource=  notify_key_operation=stop notify_key_type=pre notify_master_resource=  notify_master_uname=  notify_operation=stop notify_promote_resource=  notify_promote_uname=  notify_promoted_resource=  notify_promoted_uname=  notify_slave_resource=  notify_slave_uname=  notify_start_resource=  notify_start_uname=  notify_stop_resource=db:0 db:1 notify_stop_uname=a b notify_type=pre notify_unpromoted_resource=  notify_unpromoted_uname=  timeout=20000
db_stop_0 a of db db:0: clone=0 clone_max=2 clone_node_max=1 globally_unique=false notify=true notify_active_resource=db:0 db:1 notify_active_uname=a b notify_all_uname=a b notify_available_uname=a b notify_demote_resource=  notify_demote_uname=  notify_inactive_resource=  notify_master_resource=  notify_master_uname=  notify_promote_resource=  notify_promote_uname=  notify_promoted_resource=  notify_promoted_uname=  notify_slave_resource=  notify_slave_uname=  notify_start_resource=  notify_start_uname=  notify_stop_resource=db:0 db:1 notify_stop_uname=a b notify_unpromoted_resource=  notify_unpromoted_uname=  timeout=20000
stonith-b-reboot b: stonith_action=reboot
