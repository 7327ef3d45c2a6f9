# A move ends when the resource is there, if something holds it.
cluster
<primitive id="vip" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="m"><nvpair id="s" name="resource-stickiness" value="1"/></meta_attributes></primitive>
----

is vip n1
----

move vip n2
----
under way: move of vip to n2 until 03:09:05

show
----
<rsc_location id="cli-prefer-vip" rsc="vip" role="Started"><rule id="errand-move-vip" score="INFINITY" boolean-op="and"><expression id="cli-prefer-expr-vip" attribute="#uname" operation="eq" value="n2" type="string"/><date_expression id="cli-prefer-lifetime-end-vip" operation="lt" end="2030-01-02 03:09:05Z"/></rule></rsc_location>
Move vip (n1 -> n2)

next busy
----
under way: move of vip to n2 until 03:09:05

next held
----
under way: move of vip to n2 until 03:09:05

is vip n2
----
under way: move of vip to n2 until 03:09:05

next idle
----
move of vip to n2: it is running on n2 now

show
----

# Away from where it is.
leave vip n2
----
under way: move of vip away from n2 until 03:09:05

is vip n3
----
under way: move of vip away from n2 until 03:09:05

next held
----
move of vip away from n2: it is running on n3 now

show
----

# Where it would go back, the constraint stays.
prefer vip n1 100
----

move vip n2
----
under way: move of vip to n2 until 03:09:05

is vip n2
----
under way: move of vip to n2 until 03:09:05

next idle
----
move of vip to n2: it is running on n2 now; the constraint is kept because the resource would otherwise move back

show
----
<rsc_location id="own" rsc="vip" node="n1" score="100"/>
<rsc_location id="cli-prefer-vip" rsc="vip" role="Started" node="n2" score="INFINITY"/>

# It does not get there.
move vip n3
----
under way: move of vip to n3 until 03:09:05

next idle
----
move of vip to n3: it did not move and is running on n2

leave vip n2
----
under way: move of vip away from n2 until 03:09:05

is vip
----
under way: move of vip away from n2 until 03:09:05

next busy 6m
----
move of vip away from n2: timed out: it did not move and is not running on any node

# What a person gave a lifetime is taken away when that is over.
raw
<rsc_location id="cli-prefer-vip" rsc="vip" role="Started"><rule id="cli-prefer-rule-vip" score="INFINITY" boolean-op="and"><expression id="cli-prefer-expr-vip" attribute="#uname" operation="eq" value="n3" type="string"/><date_expression id="cli-prefer-lifetime-end-vip" operation="lt" end="2030-01-02 04:00:00Z"/></rule></rsc_location>
----

next idle
----

next busy 56m
----
stay of vip to n3: its lifetime has expired

show
----
<rsc_location id="own" rsc="vip" node="n1" score="100"/>
Start vip (n1)
