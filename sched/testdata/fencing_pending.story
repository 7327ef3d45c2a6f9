# Active resources stay, and others avoid the node.
plan
option stonith-enabled false
nodes a b
fencing b
rsc old
rsc new
location l new b 100
ran old a monitor 7
ran old b start 0
ran new a monitor 7
ran new b monitor 7
----
Start new (a)
  new_start_0 a

# A stopped group member waits.
plan
option stonith-enabled false
nodes a b
fencing b
rsc x
rsc y
group g x y
ran x a monitor 7
ran y a monitor 7
ran x b start 0
ran y b monitor 7
----
Start y (b) blocked

# A failed resource is recovered elsewhere.
plan
option stonith-enabled false
nodes a b
fencing b
rsc x
location l x b 100
ran x a monitor 7
ran x b start 0
ran x b monitor 1 10000
----
Recover x (b -> a)
  x_start_0 a <- x_stop_0 b
  x_stop_0 b
  x_monitor_10000 b <- x_stop_0 b

# No instance starts there.
plan
option stonith-enabled false
nodes a b
fencing b
rsc x
clone c x
ran x a monitor 7
ran x b monitor 7
----
Start x:0 (a)
  x_start_0 a <- c_start_0
  c_running_0 (milestone) <- x_start_0 a, c_start_0
  c_start_0 (milestone)

# An instance stays, but is not promoted.
plan
option stonith-enabled false
nodes a b
fencing b
rsc x
clone c x promotable=true
attr a master-x 5
attr b master-x 10
ran x a start 0
ran x b start 0
----
Promote x:0 (Unpromoted -> Promoted a)
  x_promote_0 a <- c_promote_0
  c_promoted_0 (milestone) <- x_promote_0 a
  c_promote_0 (milestone)

# A promoted instance keeps its role.
plan
option stonith-enabled false
nodes a b
fencing b
rsc x
clone c x promotable=true
attr a master-x 5
attr b master-x 10
ran x a start 0
ran x b start 0
ran x b promote 0
----
