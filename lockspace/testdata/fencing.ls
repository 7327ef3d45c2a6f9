dlm lockspaces
name          data
id            0xaa5ad063
flags         0x00000004 kern_stop
change        member 2 joined 1 remove 0 failed 0 seq 2,2
members       1 2 
new change    member 1 joined 0 remove 1 failed 1 seq 3,3
new status    wait fencing
new members   1 

