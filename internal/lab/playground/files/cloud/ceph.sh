#!/bin/sh
# The smallest Ceph cluster that serves OpenStack: a monitor, one OSD that keeps its data in memory,
# and a manager without modules, which provides the free space that Nova and Cinder ask for.
set -eu
out=/srv/san/ceph data=/var/lib/ceph/playground
rm -rf $out $data
mkdir -p $out $data/mon $data/osd $data/mgr $data/modules /run/ceph
cd $out
exec >setup.log 2>&1
fsid=$(cat /proc/sys/kernel/random/uuid)
printf '[global]\n\tfsid = %s\n\tmon_host = %s\n' "$fsid" '[v2:{{.CephAddress}}:3300/0,v1:{{.CephAddress}}:6789/0]' >ceph.conf
{ cat ceph.conf; printf '\tkeyring = %s\n' $out/all.keyring; } >admin.conf
cat admin.conf - >/etc/ceph/ceph.conf <<END
	public_addr = {{.CephAddress}}
	log_file = $out/\$name.log
	mon_data = $data/mon
	mgr_data = $data/mgr
	osd_data = $data/osd
	mon_cluster_log_to_file = false
	mon_data_avail_crit = 0
	mon_data_avail_warn = 0
	mon_warn_on_pool_no_redundancy = false
	auth_allow_insecure_global_id_reclaim = false
	paxos_propose_interval = 0.1
	mgr_module_path = $data/modules
	mgr_initial_modules = ""
	ms_async_op_threads = 1
	osd_objectstore = memstore
	memstore_device_bytes = 107374182400
	osd_op_queue = wpq
	osd_op_num_shards = 1
	osd_op_num_threads_per_shard = 2
	osd_crush_chooseleaf_type = 0
	osd_pool_default_size = 1
	osd_pool_default_pg_autoscale_mode = off
END
ceph-authtool --create-keyring all.keyring --gen-key -n mon. --cap mon 'allow *'
ceph-authtool all.keyring --gen-key -n client.admin --cap mon 'allow *' --cap osd 'allow *' --cap mgr 'allow *'
ceph-authtool all.keyring --gen-key -n mgr.a --cap mon 'allow profile mgr' --cap osd 'allow *'
ceph-authtool all.keyring --gen-key -n osd.0 --cap mon 'allow profile osd' --cap osd 'allow *' --cap mgr 'allow profile osd'
# The users and capabilities of Ceph's manual.
ceph-authtool --create-keyring ceph.client.glance.keyring --gen-key -n client.glance --cap mon 'profile rbd' --cap osd 'profile rbd pool=images'
ceph-authtool --create-keyring ceph.client.cinder.keyring --gen-key -n client.cinder --cap mon 'profile rbd' \
  --cap osd 'profile rbd pool=volumes, profile rbd pool=vms, profile rbd-read-only pool=images'
cat all.keyring ceph.client.*.keyring >$data/initial.keyring
monmaptool --create --fsid "$fsid" --addv a '[v2:{{.CephAddress}}:3300,v1:{{.CephAddress}}:6789]' $data/monmap
ceph-mon --mkfs -i a --monmap $data/monmap --keyring $data/initial.keyring
ceph-mon -f -i a &
osd=$(cat /proc/sys/kernel/random/uuid)
ceph osd create "$osd"
ceph-osd -i 0 --mkfs --osd-uuid "$osd"
(cd / && exec ceph-osd -f -i 0) & # Debian's build looks for its plug-ins below the current directory
ceph-mgr -f -i a &
for pool in images volumes vms; do
  ceph osd pool create $pool 1
  rbd pool init $pool
done
ceph health mute MGR_MODULE_ERROR --sticky
touch ready
wait
