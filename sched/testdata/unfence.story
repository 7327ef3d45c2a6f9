# A node that was never unfenced is unfenced before anything starts there.
plan
nodes a b
rsc scsi stonith:fence_scsi provides=unfencing
rsc disk mon=10s
ran scsi a start 0
ran scsi b monitor 7
ran disk a monitor 7
ran disk b monitor 7
----
Fence b () due to required by disk start
Fence a () due to required by scsi start
Restart scsi (a) due to required stonith
Start disk (b)
  scsi_start_0 a <- stonith-a-on a, scsi_stop_0 a
  scsi_stop_0 a
  disk_monitor_10000 b <- disk_start_0 b
  disk_start_0 b <- stonith-b-on b
  stonith-b-on b
  stonith-a-on a

# Unfenced since it came up, it is not unfenced again.
plan
nodes a b
rsc scsi stonith:fence_scsi provides=unfencing
rsc disk mon=10s
ran scsi a start 0
ran scsi b monitor 7
ran disk a monitor 7
ran disk b monitor 7
attr a #node-unfenced 1699990000
attr b #node-unfenced 1699990000
----
Start disk (b)
  disk_monitor_10000 b <- disk_start_0 b
  disk_start_0 b

# A device that is configured otherwise than when the node was unfenced unfences it anew:
# what needs the device stops before, and starts after.
plan
nodes a b
rsc scsi stonith:fence_scsi provides=unfencing par:devices=/dev/sdb
rsc disk
ran scsi a start 0
ran scsi b monitor 7
ran disk b start 0
ran disk a monitor 7
attr a #node-unfenced 1699990000
attr b #node-unfenced 1699990000
attr b #digests-all scsi:fence_scsi:0123456789abcdef0123456789abcdef,
attr b #digests-secure scsi:fence_scsi:0123456789abcdef0123456789abcdef,
----
Fence b () due to definition of scsi changed
Restart disk (b) due to required stonith
  disk_start_0 b <- stonith-b-on b, disk_stop_0 b
  disk_stop_0 b
  stonith-b-on b <- disk_stop_0 b

# One resource that requires it makes all wait for it, though no device says that it provides it.
plan
nodes a
rsc power stonith:fence_ipmilan
rsc disk requires=unfencing
rsc web
----
Fence a () due to required by power monitor
Start power (a)
Start disk (a)
Start web (a)
  power_start_0 a <- stonith-a-on a, power_monitor_0 a
  power_monitor_0 a <- stonith-a-on a
  disk_start_0 a <- stonith-a-on a, disk_monitor_0 a
  disk_monitor_0 a <- stonith-a-on a
  web_start_0 a <- stonith-a-on a, web_monitor_0 a
  web_monitor_0 a <- stonith-a-on a
  stonith-a-on a
