# A restart: what the person had set stays all the time, and counts again afterwards.
cluster
<primitive id="db" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="m"><nvpair id="r" name="target-role" value="Started"/></meta_attributes></primitive>
----

is db n1
----

restart db
----
under way: restart of db until 03:09:05

show
----
target-role of db: Started
Stop db (n1)

next busy
----
under way: restart of db until 03:09:05

next idle
----
restart of db: it did not stop on n1 and keeps running

restart db
----
under way: restart of db until 03:09:05

is db
----
under way: restart of db until 03:09:05

next held
----
restart of db: it has stopped and can start again

show
----
target-role of db: Started
Start db (n1)

# Other services fail without it and are started again, which cannot end before it is back.
is db n1
----

restart db
----
under way: restart of db until 03:09:05

# That its history is gone does not mean that it has stopped.
refresh
----
under way: restart of db until 03:09:05

next busy
----
under way: restart of db until 03:09:05

is db
----
under way: restart of db until 03:09:05

next busy
----
restart of db: it has stopped and can start again

# Somebody stops it for good meanwhile.
is db n1
----

restart db
----
under way: restart of db until 03:09:05

set db Stopped
----
under way: restart of db until 03:09:05

is db
----
under way: restart of db until 03:09:05

next idle
----
restart of db: it has stopped and can start again

show
----
target-role of db: Stopped

# A stop that takes too long.
cluster
<primitive id="db" class="ocf" provider="heartbeat" type="Dummy"/>
----

is db n2
----

restart db
----
under way: restart of db until 03:09:05

next busy 4m59s
----
under way: restart of db until 03:09:05

next held 4m59s
----
under way: restart of db until 03:09:05

next busy 5m
----
restart of db: timed out: it did not stop on n2 and keeps running

show
----

# A group whose member says itself that it runs, and a clone.
cluster
<group id="g"><primitive id="a" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="m"><nvpair id="r" name="target-role" value="Started"/></meta_attributes></primitive><primitive id="b" class="ocf" provider="heartbeat" type="Dummy"/></group>
<clone id="c"><primitive id="x" class="ocf" provider="heartbeat" type="Dummy"/></clone>
----

is a n1
----

is b n1
----

is x n1 n2 n3
----

restart g
----
under way: restart of g until 03:09:05

restart c n2
----
under way: restart of g until 03:09:05
under way: restart of c on n2 until 03:09:05

show
----
target-role of a: Started
<rsc_location id="errand-restart-ban-c-on-n2" rsc="c"><rule id="errand-restart-ban-c-on-n2.rule" score="-INFINITY" boolean-op="and"><expression id="errand-restart-ban-c-on-n2.node" attribute="#uname" operation="eq" value="n2" type="string"/><date_expression id="errand-restart-ban-c-on-n2.end" operation="lt" end="2030-01-02 03:09:05Z"/></rule></rsc_location>
Stop a (n1)
Stop b (n1)
Stop x:1 (n2)

is x n1 n3
----
under way: restart of g until 03:09:05
under way: restart of c on n2 until 03:09:05

next held
----
restart of c on n2: it has stopped and can start again
under way: restart of g until 03:09:05

next idle
----
restart of g: it did not stop on n1 and keeps running

show
----
target-role of a: Started
Start x:2 (n2)
