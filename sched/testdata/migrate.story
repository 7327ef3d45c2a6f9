# allow-migrate moves without a stop first.
plan
option stonith-enabled false
nodes a b
rsc ip mon=10s allow-migrate=true
ran ip a start 0
ran ip a monitor 0 10000
ran ip b monitor 7
location l ip b 100
----
Migrate ip (a -> b)
  ip_migrate_from_0 b <- ip_migrate_to_0 a
  ip_migrate_to_0 a
  ip_monitor_10000 b <- ip_start_0
  ip_start_0 (milestone) <- ip_stop_0 a, ip_migrate_from_0 b
  ip_stop_0 a <- ip_migrate_from_0 b

# A failed resource is not migrated.
plan
option stonith-enabled false
nodes a b
rsc ip mon=10s allow-migrate=true
ran ip a start 0
ran ip a monitor 0 10000
ran ip b monitor 7
ran ip a monitor 7 10000
location l ip b 100
----
Recover ip (a -> b)
  ip_monitor_10000 b <- ip_start_0 b
  ip_start_0 b <- ip_stop_0 a
  ip_stop_0 a

# With a clone that only leaves the old node, it still migrates.
plan
option stonith-enabled false
nodes a b
standby a
rsc vm allow-migrate=true
rsc net
clone nets net interleave=true
order o nets vm
ran vm a start 0
ran net a start 0
ran net b start 0
ran vm b monitor 7
----
Migrate vm (a -> b)
Stop net:0 (a) due to node availability
  vm_migrate_from_0 b <- vm_migrate_to_0 a
  vm_migrate_to_0 a
  vm_start_0 (milestone) <- vm_stop_0 a, vm_migrate_from_0 b
  vm_stop_0 a <- vm_migrate_from_0 b
  net_stop_0 a <- nets_stop_0
  nets_stopped_0 (milestone) <- net_stop_0 a, nets_stop_0
  nets_stop_0 (milestone) <- vm_stop_0 a

# A pending start cannot migrate.
plan
option stonith-enabled false
nodes a b
standby a
rsc vm allow-migrate=true
pending vm a start
ran vm b monitor 7
----
Move vm (a -> b)
  vm_stop_0 a
  vm_start_0 b <- vm_stop_0 a

# A failed migration, then a stop at the source: at the target it starts anew.
plan
option stonith-enabled false
nodes a b
rsc vm allow-migrate=true
standby a
ran vm b monitor 7
ran vm a start 0
ran vm a migrate_to 1 migrate_source=a migrate_target=b
ran vm a stop 0
----
Restart vm (b)
  vm_start_0 b

# That it once came to the target and left it again says nothing of the migration
# that is under way.
plan
nodes a b c
rsc fence stonith:fence_x
ran fence b start 0
rsc vm allow-migrate=true
ran vm c monitor 7
ran vm b migrate_from 0 transition-magic=0:0;9:3:0:x migrate_source=a migrate_target=b
ran vm b migrate_to 0 transition-magic=0:0;9:4:0:x migrate_source=b migrate_target=a
ran vm b stop 0 transition-magic=0:0;8:4:0:x
ran vm a migrate_from 0 transition-magic=0:0;7:4:0:x migrate_source=b migrate_target=a
ran vm a migrate_to 0 transition-magic=0:0;9:7:0:x migrate_source=a migrate_target=b
location l vm c 100
----
Move vm (b -> c)
  fence_monitor_0 c
  fence_monitor_0 a
  vm_start_0 c <- vm_stop_0 b, vm_stop_0 a
  vm_stop_0 a
  vm_stop_0 b

# Nor of one that failed.
plan
nodes a b c
rsc fence stonith:fence_x
ran fence b start 0
rsc vm allow-migrate=true
ran vm c monitor 7
ran vm b migrate_from 0 transition-magic=0:0;9:3:0:x migrate_source=a migrate_target=b
ran vm b migrate_to 0 transition-magic=0:0;9:4:0:x migrate_source=b migrate_target=a
ran vm b stop 0 transition-magic=0:0;8:4:0:x
ran vm a migrate_from 0 transition-magic=0:0;7:4:0:x migrate_source=b migrate_target=a
ran vm a migrate_to 1 transition-magic=4:1;9:7:0:x migrate_source=a migrate_target=b
location l vm c 100
----
Recover vm (b -> c)
  fence_monitor_0 c
  fence_monitor_0 a
  vm_start_0 c <- vm_stop_0 a, vm_stop_0 b
  vm_stop_0 b
  vm_stop_0 a

# What comes to the old node waits until the resource has left, which by their order
# may arrive only behind it: a live migration would wait for itself, so it is stopped first.
plan
option stonith-enabled false
nodes a b c
standby a
rsc db
rsc vm allow-migrate=true
colocation apart vm db -INFINITY
order o db vm kind=Optional
ran db a start 0
ran vm b start 0
ran vm a monitor 7
ran vm c monitor 7
ran db b monitor 7
ran db c monitor 7
----
Move db (a -> b)
Move vm (b -> c)
  db_start_0 b <- db_stop_0 a, vm_stop_0 b
  db_stop_0 a <- vm_stop_0 b
  vm_start_0 c <- db_start_0 b, vm_stop_0 b
  vm_stop_0 b
warning vm: live migration would cause an ordering loop; the resource is stopped and started instead; check the order and colocation constraints between it and the resources that are moving to its node

# The resource went to b. That b was probed before, in the same transition, says nothing
# else, though the clock of b is ahead: it arrives there and is started nowhere else.
plan
option stonith-enabled false
nodes a b
rsc vm allow-migrate=true
location l vm b 100
ran vm a start 0
ran vm b monitor 7 transition-key=1:5:7:u last-rc-change=1699999990
ran vm a migrate_to 0 migrate_source=a migrate_target=b transition-key=2:5:0:u last-rc-change=1699999950
----
Migrate vm (a -> b)
  vm_migrate_from_0 b
  vm_start_0 (milestone) <- vm_stop_0 a, vm_migrate_from_0 b
  vm_stop_0 a <- vm_migrate_from_0 b

# A resource leaves a remote node live, through the connection as it is, before that moves.
plan
option fencing-enabled false
nodes ann bob
guest r1
rsc vm allow-migrate=true
rsc r1 ocf:pacemaker:remote
location l1 vm ann INFINITY
location l2 r1 bob INFINITY
ran vm r1 start 0
ran vm ann monitor 7
ran vm bob monitor 7
ran r1 ann start 0
ran r1 bob monitor 7
----
Migrate vm (r1 -> ann)
Migrate r1 (ann -> bob)
  vm_migrate_from_0 ann <- vm_migrate_to_0 r1
  vm_migrate_to_0 r1
  vm_start_0 (milestone) <- vm_stop_0 r1, vm_migrate_from_0 ann
  vm_stop_0 r1 <- vm_migrate_from_0 ann
  r1_migrate_from_0 bob <- r1_migrate_to_0 ann
  r1_migrate_to_0 ann
  r1_start_0 (milestone) <- r1_stop_0 ann, r1_migrate_from_0 bob
  r1_stop_0 ann <- vm_stop_0 r1, vm_migrate_to_0 r1, r1_migrate_from_0 bob

# The same to a guest node that moves itself.
plan
option fencing-enabled false
nodes ann bob
guest g1
rsc vm allow-migrate=true
rsc host remote-node=g1
location l vm g1 INFINITY
location l2 host bob INFINITY
ran vm bob start 0
ran vm ann monitor 7
ran vm g1 monitor 7
ran host ann start 0
ran g1 ann start 0
ran host bob monitor 7
ran g1 bob monitor 7
----
Migrate vm (bob -> g1)
Move host (ann -> bob)
Move g1 (ann -> bob)
  vm_migrate_from_0 g1 <- vm_migrate_to_0 bob
  vm_migrate_to_0 bob
  vm_start_0 (milestone) <- vm_stop_0 bob, vm_migrate_from_0 g1
  vm_stop_0 bob <- vm_migrate_from_0 g1
  host_start_0 bob <- host_stop_0 ann
  host_stop_0 ann <- g1_stop_0 ann
  g1_monitor_30000 bob <- g1_start_0 bob
  g1_start_0 bob <- host_start_0 bob, g1_stop_0 ann
  g1_stop_0 ann <- vm_migrate_from_0 g1

# What could migrate off a remote node that is disabled is stopped there, then the connection.
plan
option fencing-enabled false
nodes ann bob
guest r1
rsc vm allow-migrate=true
rsc r1 ocf:pacemaker:remote target-role=Stopped
ran vm r1 start 0
ran vm ann monitor 7
ran vm bob monitor 7
ran r1 ann start 0
ran r1 bob monitor 7
----
Move vm (r1 -> ann) due to unmigrateable r1 stop
Stop r1 (ann) due to node availability
  vm_start_0 ann <- vm_stop_0 r1
  vm_stop_0 r1
  r1_stop_0 ann <- vm_stop_0 r1

# A resource that is on its way to a guest node is there: it is stopped there, too, before it
# starts elsewhere.
plan
option fencing-enabled false
nodes ann bob
guest g1
rsc vm allow-migrate=true
rsc host remote-node=g1
location l vm bob INFINITY
ran host ann start 0
ran g1 ann start 0
ran host bob monitor 7
ran g1 bob monitor 7
ran vm bob monitor 7 transition-key=1:3:7:u
ran vm g1 monitor 7 transition-key=2:3:7:u
ran vm ann start 0 transition-key=3:4:0:u
ran vm ann migrate_to 0 migrate_source=ann migrate_target=g1 transition-key=2:5:0:u
----
Move vm (ann -> bob)
  vm_start_0 bob <- vm_stop_0 ann, vm_stop_0 g1
  vm_stop_0 g1
  vm_stop_0 ann
  g1_monitor_30000 ann

# A resource that is arriving runs there, also when its source's history is gone.
plan
option fencing-enabled false
nodes ann bob
rsc vm allow-migrate=true
location l vm ann 100
ran vm bob monitor 7
pending vm bob migrate_from
----
Migrate vm (bob -> ann)
  vm_migrate_from_0 ann <- vm_migrate_to_0 bob
  vm_migrate_to_0 bob <- vm_monitor_0 ann
  vm_start_0 (milestone) <- vm_monitor_0 ann, vm_stop_0 bob, vm_migrate_from_0 ann
  vm_stop_0 bob <- vm_migrate_from_0 ann
  vm_monitor_0 ann

# Nothing is sent to a remote node until its connection is there.
plan
option fencing-enabled false
nodes ann
guest r1
rsc vm allow-migrate=true
rsc r1 ocf:pacemaker:remote
location l vm r1 INFINITY
pending r1 ann start
ran vm r1 monitor 7
ran vm ann start 0
----
Migrate vm (ann -> r1)
  vm_migrate_from_0 r1 <- vm_migrate_to_0 ann, r1_start_0 ann
  vm_migrate_to_0 ann <- r1_start_0 ann
  vm_start_0 (milestone) <- vm_stop_0 ann, vm_migrate_from_0 r1
  vm_stop_0 ann <- vm_migrate_from_0 r1
  r1_start_0 ann

# It also runs there when its source has stopped it meanwhile.
plan
option fencing-enabled false
nodes ann bob
rsc vm allow-migrate=true target-role=Stopped
ran vm ann migrate_to 0 migrate_source=ann migrate_target=bob transition-key=2:5:0:u
ran vm ann stop 0 transition-key=2:6:0:u
ran vm bob monitor 7 transition-key=1:3:7:u
ran vm bob migrate_from 193 op-status=-1 call-id=-1 migrate_source=ann migrate_target=bob transition-key=3:5:0:u
----
Stop vm (bob) due to node availability
  vm_stop_0 bob

# A stop at the source does not end a resource that was sent to a remote node.
plan
option fencing-enabled false
nodes ann bob
guest r1
rsc vm allow-migrate=true
rsc r1 ocf:pacemaker:remote
location l vm bob INFINITY
ran r1 ann start 0
ran r1 bob monitor 7
ran vm bob monitor 7 transition-key=1:3:7:u
ran vm r1 monitor 7 transition-key=2:3:7:u
ran vm ann migrate_to 0 migrate_source=ann migrate_target=r1 transition-key=2:5:0:u
ran vm ann stop 0 transition-key=2:6:0:u
----
Move vm (r1 -> bob)
  vm_start_0 bob <- vm_stop_0 r1
  vm_stop_0 r1

# A frozen partition does not start again what it has sent to a member that it cannot fence.
plan
option no-quorum-policy freeze
nodes ann bob
unclean bob
noquorum
rsc power stonith:fence_lab
rsc vm allow-migrate=true
ran power ann start 0
ran vm bob monitor 7 transition-key=1:3:7:u
ran vm ann start 0 transition-key=3:4:0:u
ran vm ann migrate_to 0 migrate_source=ann migrate_target=bob transition-key=2:5:0:u
----
Stop vm (ann)
  vm_stop_0 ann
