#!/bin/busybox sh
# The first process of a machine. All machines begin from one state, saved in the loop below.
set -e
/bin/busybox --install -s /bin
mkdir -p /proc /sys /dev /node /disk /root
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs dev /dev
for module in /modules/*; do insmod "$module" || true; done # crc32c-intel needs another processor

# The kernel asks QEMU for the serial number each time. A state with a mounted 9p cannot be saved.
echo "ready to be saved"
while read -r name </sys/block/vda/serial || true; [ "$name" = template ]; do usleep 20000; done

share() { mount -t 9p -o "trans=virtio,version=9p2000.L,msize=512000,noxattr,cache=$3" "$1" "$2"; }
share root /node loose,ro
mount -t ext4 -o noatime,noinit_itable /dev/vdf /disk
mount -t overlay -o noatime,lowerdir=/node,upperdir=/disk/upper,workdir=/disk/work root /root
share log /root/var/log mmap # written through, so that a power cut keeps the last lines
share shared /root/srv/san mmap
for dir in proc sys dev; do mount -o move /$dir /root/$dir; done
mkdir /root/dev/pts /root/dev/shm
mount -t devpts devpts /root/dev/pts
for dir in dev/shm tmp; do mount -t tmpfs tmpfs /root/$dir; done
mount -t tmpfs -o mode=755 tmpfs /root/run
mkdir -m 1777 /root/run/lock /root/run/resource-agents
mkdir -m 700 /root/run/lvm
ln -s /proc/self/fd /root/dev/fd
ln -s fd/0 /root/dev/stdin
ln -s fd/1 /root/dev/stdout
ln -s fd/2 /root/dev/stderr

# The shell stays pid 1 and collects orphans, unless the guest asks for systemd.
exec switch_root /root /bin/sh -c 'trap "exec /lib/systemd/systemd --show-status=0" USR1
  /usr/sbin/mainstay playground-guest & wait $!; echo o >/proc/sysrq-trigger; sleep 60'
