# A failed monitor restarts.
plan
option stonith-enabled false
nodes a b
rsc ip mon=10s
ran ip a start 0
ran ip a monitor 0 10000
ran ip b monitor 7
ran ip a monitor 7 10000
----
Recover ip (a)
  ip_start_0 a <- ip_stop_0 a
  ip_stop_0 a
  ip_monitor_10000 a <- ip_start_0 a

# At migration-threshold it moves.
plan
option stonith-enabled false
nodes a b
rsc ip mon=10s migration-threshold=1
ran ip a start 0
ran ip a monitor 0 10000
ran ip b monitor 7
ran ip a monitor 7 10000
attr a fail-count-ip#monitor_10000 1
----
Recover ip (a -> b)
  ip_monitor_10000 b <- ip_start_0 b
  ip_start_0 b <- ip_stop_0 a
  ip_stop_0 a

# on-fail=block leaves it and says so.
plan
option stonith-enabled false
nodes a b
rsc ip on-fail:start=block
ran ip a start 1
ran ip b monitor 7
----

# on-fail=ignore goes on.
plan
option stonith-enabled false
nodes a b
rsc ip on-fail:start=ignore
ran ip a start 1
ran ip b monitor 7
----

# A missing agent keeps it away from that node.
plan
option stonith-enabled false
nodes a b
rsc ip
ran ip a monitor 5
ran ip b monitor 7
----
Start ip (b)
  ip_start_0 b

# After failure-timeout the count is cleared.
plan
option stonith-enabled false
nodes a b
rsc ip mon=10s failure-timeout=60s migration-threshold=1
ran ip a start 0
ran ip a monitor 0 10000
ran ip b monitor 7
ran ip a monitor 7 10000
attr a fail-count-ip#monitor_10000 1
attr a last-failure-ip#monitor_10000 1699990000
----
  ip_monitor_10000 a
  ip_clear_failcount_0 a

# A demotion without a configuration of its own fails as the promoted role's monitor says.
plan
option stonith-enabled false
nodes a b
rsc db mon:Promoted=10s,stop
clone dbs db promotable=true
ran db a start 0
ran db a promote 0
ran db a demote 1
ran db b monitor 7
----
Stop db:0 (Unpromoted a) due to node availability
  db_stop_0 a <- dbs_stop_0
  dbs_stopped_0 (milestone) <- db_stop_0 a, dbs_stop_0
  dbs_stop_0 (milestone)

# Too many failures of a member ban its whole group, where the group is a clone's.
scores
option stonith-enabled false
nodes a
rsc x migration-threshold=1
rsc y
group g x y
clone gs g
attr a fail-count-x#monitor_10000 1
attr a last-failure-x#monitor_10000 1699999999
ran x a start 0
ran y a start 0
----
pcmk__clone_assign: gs allocation score on a: -INFINITY
pcmk__clone_assign: g:0 allocation score on a: -INFINITY
pcmk__clone_assign: x:0 allocation score on a: -INFINITY
pcmk__clone_assign: y:0 allocation score on a: -INFINITY
pcmk__group_assign: g:0 allocation score on a: -INFINITY
pcmk__group_assign: x:0 allocation score on a: -INFINITY
pcmk__group_assign: y:0 allocation score on a: -INFINITY
pcmk__primitive_assign: x:0 allocation score on a: -INFINITY
pcmk__primitive_assign: y:0 allocation score on a: -INFINITY

# Its parameters were corrected since it failed to start: it starts there, at once.
plan
option fencing-enabled false
nodes ann bob
attr ann fail-count-db#start_0 INFINITY
attr ann last-failure-db#start_0 1699990001
rsc db par:a=b
ran db ann start 1 id=db_last_failure_0 op-digest=0123
ran db ann stop 0
ran db bob monitor 7
----
Start db (ann)
  db_start_0 ann
  db_clear_failcount_0 ann

# Of a clone, only the instance whose record that is: the others still keep the clone off the node.
plan
option fencing-enabled false
nodes ann bob
attr ann fail-count-db#start_0 INFINITY
attr ann last-failure-db#start_0 1699990001
rsc db par:a=b
clone c db
ran db ann start 1 id=db_last_failure_0 op-digest=0123
ran db ann stop 0
ran db bob monitor 7
----
Start db:0 (bob)
  db_start_0 bob <- c_start_0
  db_clear_failcount_0 ann
  c_running_0 (milestone) <- db_start_0 bob, c_start_0
  c_start_0 (milestone)

# Failures that have expired do not count, either.
plan
option fencing-enabled false
nodes ann bob
attr ann fail-count-db#monitor_10000 3
attr ann last-failure-db#monitor_10000 1699990002
rsc db mon=10s migration-threshold=2 failure-timeout=60
ran db ann start 0
ran db ann monitor 7 10000 id=db_last_failure_0
ran db bob monitor 7
----
  db_monitor_10000 ann
  db_clear_failcount_0 ann

# Failures are not forgotten on a node that is lost: its fencing ends them.
plan
nodes ann bob
unclean ann
rsc switch stonith:fence_x
attr ann fail-count-db#start_0 1
attr ann last-failure-db#start_0 1699990001
rsc db par:a=b
ran db ann start 1 id=db_last_failure_0 op-digest=0123
ran db ann stop 0
ran db bob monitor 7
ran switch bob start 0
----
Fence ann () due to peer is no longer part of the cluster
Start db (bob)
  db_start_0 bob <- stonith-ann-reboot ann
  stonith-ann-reboot ann

# A stop under way is the only record of a resource without a monitor: it is still active there.
plan
option stonith-enabled false
nodes a b
rsc x
pending x a stop
ran x b monitor 7
attr a standby true
----
Move x (a -> b)
  x_start_0 b <- x_stop_0 a
  x_stop_0 a
