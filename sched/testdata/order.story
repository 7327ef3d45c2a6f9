# One after the other.
plan
option stonith-enabled false
nodes a b
rsc one
rsc two
ran one a monitor 7
ran one b monitor 7
ran two a monitor 7
ran two b monitor 7
order o one two
----
Start one (a)
Start two (b)
  one_start_0 a
  two_start_0 b <- one_start_0 a

# A restart of the first restarts the second.
plan
option stonith-enabled false
nodes a b
rsc one mon=10s
rsc two
ran one a start 0
ran two b start 0
ran one b monitor 7
ran two a monitor 7
order o one two
ran one a monitor 7 10000
----
Recover one (a)
Restart two (b) due to required one start
  one_start_0 a <- one_stop_0 a
  one_stop_0 a <- two_stop_0 b
  one_monitor_10000 a <- one_start_0 a
  two_start_0 b <- one_start_0 a, two_stop_0 b
  two_stop_0 b

# Optional does not.
plan
option stonith-enabled false
nodes a b
rsc one mon=10s
rsc two
ran one a start 0
ran two b start 0
ran one b monitor 7
ran two a monitor 7
order o one two kind=Optional
ran one a monitor 7 10000
----
Recover one (a)
  one_start_0 a <- one_stop_0 a
  one_stop_0 a
  one_monitor_10000 a <- one_start_0 a

# What cannot start keeps the second from starting.
plan
option stonith-enabled false
nodes a b
rsc one
rsc two
ran one a monitor 7
ran one b monitor 7
ran two a monitor 7
ran two b monitor 7
location l1 one a -INFINITY
location l2 one b -INFINITY
order o one two
----
Start two (a) due to unrunnable one start blocked

# Stopping goes the other way round.
plan
option stonith-enabled false
nodes a b
rsc one target-role=Stopped
rsc two target-role=Stopped
ran one a start 0
ran two b start 0
ran one b monitor 7
ran two a monitor 7
order o one two
----
Stop one (a) due to node availability
Stop two (b) due to node availability
  one_stop_0 a <- two_stop_0 b
  two_stop_0 b

# A restart is passed on along the chain, with its reason.
plan
option stonith-enabled false
nodes a
rsc x mon=10s
rsc y
rsc z
order o1 x y
order o2 y z
ran x a start 0
ran y a start 0
ran z a start 0
ran x a monitor 7 10000
----
Recover x (a)
Restart y (a) due to required x start
Restart z (a) due to required y start
  x_start_0 a <- x_stop_0 a
  x_stop_0 a <- y_stop_0 a
  x_monitor_10000 a <- x_start_0 a
  y_start_0 a <- x_start_0 a, y_stop_0 a
  y_stop_0 a <- z_stop_0 a
  z_start_0 a <- y_start_0 a, z_stop_0 a
  z_stop_0 a

# symmetrical=false: only the starts are ordered.
plan
option stonith-enabled false
nodes a
rsc x target-role=Stopped
rsc y
order o x y symmetrical=false
ran x a start 0
ran y a start 0
----
Stop x (a) due to node availability
  x_stop_0 a

# kind=Optional: only if both happen.
plan
option stonith-enabled false
nodes a
rsc x target-role=Stopped
rsc y
order o x y kind=Optional
ran x a start 0
ran y a start 0
----
Stop x (a) due to node availability
  x_stop_0 a

# kind=Serialize: not at the same time.
plan
option stonith-enabled false
nodes a
rsc x
rsc y
order o x y kind=Serialize
ran x a monitor 7
ran y a monitor 7
----
Start x (a)
Start y (a)
  x_start_0 a
  y_start_0 a <- x_start_0 a

# A probe comes before the restart that it might cause.
plan
option stonith-enabled false
nodes a b
rsc x
rsc y
order o x y
ran x a start 0
ran y a start 0
ran y b monitor 7
----
Move y (a -> b)
  x_monitor_0 b
  y_start_0 b <- y_stop_0 a
  y_stop_0 a <- x_monitor_0 b

# A loop of orders: nothing is lost.
plan
option stonith-enabled false
nodes a
rsc x
rsc y
order o1 x y
order o2 y x
ran x a start 0
ran y a start 0
----

# An order with nothing is reported and ignored.
plan
option stonith-enabled false
nodes a
rsc x
order o x nobody
ran x a monitor 7
----
Start x (a)
  x_start_0 a
warning o: constraint refers to nobody, which does not exist; define it or remove the constraint

# What cannot start because of a colocation keeps what waits for it stopped, too: with
# a restart behind it the same plan came up for ever.
plan
option stonith-enabled false
nodes a
rsc gone target-role=Stopped
rsc near
rsc mid
rsc last
order o1 gone near
colocation c mid near INFINITY
order o2 mid last
ran gone a monitor 7
ran near a monitor 7
ran mid a monitor 7
ran last a start 0
----
Start near (a) due to unrunnable gone start blocked
Start mid (a) due to colocation with near blocked
Stop last (a) due to required mid start
  last_stop_0 a

# The same if it does not run: it does not start.
plan
option stonith-enabled false
nodes a
rsc gone target-role=Stopped
rsc near
rsc mid
rsc last
order o1 gone near
colocation c mid near INFINITY
order o2 mid last
ran gone a monitor 7
ran near a monitor 7
ran mid a monitor 7
ran last a monitor 7
----
Start near (a) due to unrunnable gone start blocked
Start mid (a) due to colocation with near blocked
Start last (a) due to unrunnable mid start blocked

# What waits for a promotion that cannot be does not start.
plan
option stonith-enabled false
nodes a
attr a master-db 10
rsc gone target-role=Stopped
rsc db
clone dbs db promotable=true
rsc last
order o1 gone dbs
order o2 dbs last first-action=promote then-action=start
ran gone a monitor 7
ran db a monitor 7
ran last a monitor 7
----
Promote db:0 (Stopped -> Promoted a) blocked
Start last (a) due to unrunnable dbs promoted blocked

# Nothing is watched where the start of a clone that it waits for cannot be.
plan
option stonith-enabled false
nodes a
rsc gone target-role=Stopped
rsc c
clone cs c
rsc g1 mon=10s
rsc g2 mon=10s
group g g1 g2
order o1 gone cs
order o2 cs g
ran gone a monitor 7
ran c a monitor 7
ran g1 a monitor 7
ran g2 a monitor 7
----
Start c:0 (a) due to unrunnable gone start blocked
Start g1 (a) due to unrunnable cs running blocked
Start g2 (a) due to unrunnable cs running blocked

# The address cannot be stopped, so neither can the database, and the file system
# below it must not go: what waits for a stop that cannot be never begins.
plan
option fencing-enabled false
nodes a
rsc disk target-role=Stopped
rsc base
rsc addr
ran disk a start 0
ran base a start 0
ran addr a start 0
ran addr a stop 1
order o1 disk base
order o2 base addr
----
Stop disk (a) due to node availability
Stop base (a) due to required disk start blocked
  disk_stop_0 a <- base_stop_0 a (never)

# The same in a longer chain, with a group at its bottom that is to move.
plan
option fencing-enabled false
nodes a b
rsc lun
rsc disk
group below lun disk
rsc base
rsc web
rsc addr
ran lun a start 0
ran disk a start 0
ran base a start 0
ran web a start 0
ran addr a start 0
ran addr a stop 1
ran lun b monitor 7
ran disk b monitor 7
ran base b monitor 7
ran web b monitor 7
ran addr b monitor 7
order o1 below base
order o2 base web
order o3 web addr
location l below b INFINITY
----
Move lun (a -> b)
Move disk (a -> b)
Restart base (a) due to required below running
Stop web (a) due to required base start blocked
  below_stopped_0 (milestone) <- lun_stop_0 a, disk_stop_0 a, below_stop_0
  below_stop_0 (milestone) <- base_stop_0 a
  below_running_0 (milestone) <- lun_start_0 b, disk_start_0 b, below_start_0
  below_start_0 (milestone) <- below_stopped_0
  lun_start_0 b <- lun_stop_0 a, below_start_0
  lun_stop_0 a <- disk_stop_0 a, below_stop_0
  disk_start_0 b <- lun_start_0 b, disk_stop_0 a, below_start_0
  disk_stop_0 a <- below_stop_0
  base_start_0 a <- below_running_0, base_stop_0 a
  base_stop_0 a <- web_stop_0 a (never)

# So it is for a clone at the bottom.
plan
option fencing-enabled false
nodes ann bob
rsc fs target-role=Stopped
clone c fs
rsc db
rsc ip
ran fs ann start 0
ran fs bob start 0
ran db ann start 0
ran ip ann start 0
ran ip ann stop 1
order o c db
order o2 db ip
----
Stop fs:0 (ann) due to node availability
Stop fs:1 (bob) due to node availability
Stop db (ann) due to unrunnable c running blocked
  fs_stop_0 ann <- c_stop_0
  fs_stop_0 bob <- c_stop_0
  c_stopped_0 (milestone) <- fs_stop_0 ann, fs_stop_0 bob, c_stop_0
  c_stop_0 (milestone) <- db_monitor_0 bob, db_stop_0 ann (never)
  db_monitor_0 bob
  ip_monitor_0 bob

# A node that is to leave waits, and so does what is below.
plan
option fencing-enabled false
nodes ann bob
shutdown ann
rsc fs
rsc db
rsc ip
ran fs ann start 0
ran db ann start 0
ran ip ann start 0
ran ip ann stop 1
order o fs db
order o2 db ip
----
Move fs (ann -> bob)
Stop db (ann) blocked
  fs_start_0 bob <- fs_monitor_0 bob, fs_stop_0 ann
  fs_stop_0 ann <- db_monitor_0 bob, db_stop_0 ann (never)
  fs_monitor_0 bob
  db_monitor_0 bob
  ip_monitor_0 bob
