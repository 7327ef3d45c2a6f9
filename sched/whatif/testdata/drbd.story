# DRBD's handler has banned the node that missed writes. The cure is not to delete the ban.
why disks promoted
node a
node b
property stonith-enabled=false
primitive disk ocf:linbit:drbd params drbd_resource=r0
clone disks disk meta promotable=true
location drbd-fence-by-handler-r0-disks disks rule $role=Promoted -inf: #uname ne a
state:
offline a
run disk:0 b
attr b master-disk 1000
----
DRBD bans the promoted role of disk on b, which missed writes while replication was interrupted [drbd-fence-by-handler-r0-disks]
    bring the node with the newest data back online and let DRBD reconnect; the DRBD handler removes the ban after resynchronization
    disk is promoted on b

# The agent gives no score to a disk that is outdated.
why disks b promoted
node a
node b
property stonith-enabled=false
primitive disk ocf:linbit:drbd params drbd_resource=r0
clone disks disk meta promotable=true
state:
offline a
run disk:0 b
attr b drbd-state-r0 role:Secondary disk:Outdated connection:Connecting
----
the disk of DRBD resource r0 on b is Outdated: its peer continued without it
    bring the peer back online and let DRBD reconnect; if the peer is permanently lost, discard the writes that only it has with drbdadm primary --force r0
    disk is promoted on b
