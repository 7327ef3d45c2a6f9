# Requests wait until every member has sent its summary. Arguments are NODE CLIENT, or lists of nodes.
run
join 1 10
install 1 2 3
deliver 1
votes 1 1 0
----

# The next membership completes.
run
install 1 2
join 2 20
send 2 20 5
deliver 1 2
votes 1 1 0
votes 1 1 0
----
1: {View:1.2{1,2} Joined:[1 2] Left:[] Ahead:[]}
2: {View:1.2{1,2} Joined:[1 2] Left:[] Ahead:[]}
1: clients [10] get joined [{1 10}], members [{1 10}]
1: clients [10] get joined [{2 20}], members [{1 10} {2 20}]
1: clients [10] get 5 bytes from {2 20}
2: clients [20] get joined [{2 20}], members [{1 10} {2 20}]
2: clients [20] get 5 bytes from {2 20}
1: {View:1.2{1,2} Quorate:true}

# Invalid requests.
run
join 1 10
leave 1 11
send 1 11 1
send 1 10 1048576
----
join 1 10: the process has already joined
leave 1 11: the client is not in a group
send 1 11 1: the client is not in a group
send 1 10 1048576: invalid size or order of fragments

# A client's messages precede its departure, and it sees its own leave.
run
join 1 11
send 1 11 6
leave 1 11
join 2 21
send 2 21 7
disconnect 2 21
deliver 1 2
----
1: clients [10 11] get joined [{1 11}], members [{1 10} {1 11} {2 20}]
1: clients [10 11] get 6 bytes from {1 11}
1: clients [10 11] get left [{1 11}], members [{1 10} {2 20}]
2: clients [20] get joined [{1 11}], members [{1 10} {1 11} {2 20}]
2: clients [20] get 6 bytes from {1 11}
2: clients [20] get left [{1 11}], members [{1 10} {2 20}]
1: clients [10] get joined [{2 21}], members [{1 10} {2 20} {2 21}]
1: clients [10] get 7 bytes from {2 21}
1: clients [10] get process down [{2 21}], members [{1 10} {2 20}]
2: clients [20 21] get joined [{2 21}], members [{1 10} {2 20} {2 21}]
2: clients [20 21] get 7 bytes from {2 21}
2: clients [20 21] get process down [{2 21}], members [{1 10} {2 20}]

# A frame that the ring carries into the next membership is delivered once.
run
send 1 10 8
submit 1
install 1 2
deliver 1 2
----
1: {View:1.3{1,2} Joined:[] Left:[] Ahead:[]}
2: {View:1.2{1,2} Quorate:false}
2: {View:1.3{1,2} Joined:[] Left:[] Ahead:[]}
1: clients [10] get 8 bytes from {1 10}
2: clients [20] get 8 bytes from {1 10}

# Node 1 passes through a membership that never synchronizes. Nobody has missed anything, so nobody is down.
run
install 1 3
deliver 1
install 1 2
deliver 1 2
----
1: {View:1.3{1,2} Quorate:false}
1: {View:1.5{1,2} Joined:[] Left:[] Ahead:[]}
2: {View:1.3{1,2} Quorate:false}
2: {View:1.5{1,2} Joined:[] Left:[] Ahead:[]}

# Node 2 misses a message. Although both are in the next membership, each sees the other leave and join.
run
send 1 10 9
deliver 1
install 1 2
deliver 1 2
----
1: clients [10] get 9 bytes from {1 10}
1: {View:1.5{1,2} Quorate:false}
1: clients [10] get node down [{2 20}], members [{1 10}]
1: clients [10] get node up [{2 20}], members [{1 10} {2 20}]
1: {View:1.6{1,2} Joined:[2] Left:[2] Ahead:[]}
2: {View:1.5{1,2} Quorate:false}
2: clients [20] get node down [{1 10}], members [{2 20}]
2: clients [20] get node up [{1 10}], members [{1 10} {2 20}]
2: {View:1.6{1,2} Joined:[1] Left:[1] Ahead:[]}

# A partition. Quorum is not reported while it is pending (votes NODE QUORATE PENDING).
run
install 1
deliver 1
votes 1 1 1
votes 1 0 0
----
1: {View:1.6{1,2} Quorate:false}
1: clients [10] get node down [{2 20}], members [{1 10}]
1: {View:1.7{1} Joined:[] Left:[2] Ahead:[]}
1: {View:1.7{1} Quorate:false}

# The merge, with a node that had not noticed the partition.
run
install 1 2
deliver 1 2
----
1: clients [10] get node up [{2 20}], members [{1 10} {2 20}]
1: {View:1.8{1,2} Joined:[2] Left:[] Ahead:[]}
2: {View:1.6{1,2} Quorate:false}
2: clients [20] get node down [{1 10}], members [{2 20}]
2: clients [20] get node up [{1 10}], members [{1 10} {2 20}]
2: {View:1.8{1,2} Joined:[1] Left:[1] Ahead:[]}

# A daemon restarts within one membership change.
run
restart 2
install 1 2
deliver 1 2
----
1: {View:1.8{1,2} Quorate:false}
1: clients [10] get node down [{2 20}], members [{1 10}]
1: {View:1.9{1,2} Joined:[2] Left:[2] Ahead:[]}
2: {View:1.9{1,2} Joined:[1 2] Left:[] Ahead:[]}

# Node 3 runs an older release, and sends no summary.
run
install 1 3
deliver 1
unsupported 1 3
----
1: {View:1.9{1,2} Quorate:false}
1: {View:1.a{1,3} Joined:[3] Left:[2] Ahead:[]}

# Fragments must add up (fragment NODE CLIENT PART TOTAL LENGTH).
run
fragment 1 10 2 10 4
fragment 1 10 1 10 4
fragment 1 10 2 10 7
fragment 1 10 3 10 5
fragment 1 10 3 11 6
fragment 1 10 3 10 6
deliver 1
----
fragment 1 10 2 10 4: the group changed between two fragments
fragment 1 10 2 10 7: invalid size or order of fragments
fragment 1 10 3 10 5: invalid size or order of fragments
fragment 1 10 3 11 6: invalid size or order of fragments
1: clients [10] get 4 bytes from {1 10}
1: clients [10] get 6 bytes from {1 10}

# A new member lacks the first fragment, so the sender must begin again.
run
fragment 1 10 1 10 4
join 1 12
deliver 1
fragment 1 10 3 10 6
----
1: clients [10] get 4 bytes from {1 10}
1: clients [10 12] get joined [{1 12}], members [{1 10} {1 12}]
fragment 1 10 3 10 6: the group changed between two fragments

# All three have quorum.
run
install 1 2 3
deliver 1 2 3
votes 1 1 0
votes 2 1 0
votes 3 1 0
----
1: {View:1.a{1,3} Quorate:false}
1: {View:1.b{1,2,3} Joined:[2 3] Left:[3] Ahead:[]}
2: {View:1.9{1,2} Quorate:false}
2: {View:1.b{1,2,3} Joined:[1 3] Left:[1] Ahead:[]}
3: {View:1.b{1,2,3} Joined:[1 2 3] Left:[] Ahead:[]}
1: {View:1.b{1,2,3} Quorate:true}
2: {View:1.b{1,2,3} Quorate:true}
3: {View:1.b{1,2,3} Quorate:true}

# Node 1 stalls, and merges back without a membership of its own. Only it reports a loss of quorum.
run
install 2 3
deliver 2 3
votes 2 1 0
votes 3 1 0
install 1 2 3
deliver 1 2 3
votes 1 1 0
----
2: {View:2.c{2,3} Joined:[] Left:[1] Ahead:[]}
3: {View:2.c{2,3} Joined:[] Left:[1] Ahead:[]}
2: {View:2.c{2,3} Quorate:true}
3: {View:2.c{2,3} Quorate:true}
1: {View:1.b{1,2,3} Quorate:false}
1: {View:1.d{1,2,3} Joined:[2 3] Left:[2 3] Ahead:[2 3]}
2: {View:1.d{1,2,3} Joined:[1] Left:[] Ahead:[]}
3: {View:1.d{1,2,3} Joined:[1] Left:[] Ahead:[]}
1: {View:1.d{1,2,3} Quorate:true}
