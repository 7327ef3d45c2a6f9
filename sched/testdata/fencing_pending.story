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

# A changed parameter stops a resource and its dependents, but starts nothing there.
plan
option stonith-enabled false
nodes a b
fencing b
rsc w
rsc x par:p=new mon=10s
rsc y
rsc z
group g w x y
order o g z
location l g b 100
ran w a monitor 7
ran x a monitor 7
ran y a monitor 7
ran z b monitor 7
ran w b start 0
ran x b start 0 0 op-digest=old id=x_last_0
ran y b start 0
ran z a start 0
----
Stop z (a) due to required g running
Stop x (b) due to resource definition change
Stop y (b) due to required x start
  z_stop_0 a
  g_stopped_0 (milestone) <- x_stop_0 b, y_stop_0 b, g_stop_0
  g_stop_0 (milestone) <- z_stop_0 a
  g_start_0 (milestone) <- g_stopped_0
  x_stop_0 b <- y_stop_0 b, g_stop_0
  y_stop_0 b <- g_stop_0

# Nor does a restart that follows from an ordering.
plan
option stonith-enabled false
nodes a b
fencing b
rsc x
rsc y
order o x y
location l y b 100
ran x a monitor 7
ran x b monitor 7
ran y a monitor 7
ran y b start 0
----
Start x (a)
Stop y (b) due to required x start
  x_start_0 a
  y_stop_0 b

# The other instances of a clone restart.
plan
option stonith-enabled false
nodes a b
fencing b
rsc x par:p=new
clone c x promotable=true
attr a master-x 5
attr b master-x 10
ran x a start 0 0 op-digest=old id=x_last_0
ran x b promote 0 0 op-digest=old id=x_last_0
----
Restart x:0 (Unpromoted a) due to resource definition change
Stop x:1 (Promoted b) due to resource definition change
  x_stop_0 a <- c_stop_0
  x_start_0 a <- x_stop_0 a, c_start_0
  x_stop_0 b <- x_demote_0 b, c_stop_0
  x_demote_0 b <- c_demote_0
  c_demoted_0 (milestone) <- x_demote_0 b, c_demote_0
  c_demote_0 (milestone)
  c_stopped_0 (milestone) <- x_stop_0 a, x_stop_0 b, c_stop_0
  c_stop_0 (milestone) <- c_demoted_0
  c_running_0 (milestone) <- x_start_0 a, c_start_0
  c_start_0 (milestone) <- c_stopped_0, c_demoted_0
