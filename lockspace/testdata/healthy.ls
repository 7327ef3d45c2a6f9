dlm lockspaces
name          data
id            0xaa5ad063
flags         0x00000000 
change        member 2 joined 1 remove 0 failed 0 seq 2,2
members       1 2 

