# Commands come on standard input. The shells read the configuration file of the
# membership layer at its usual place. With "no" nothing waits for the cluster.
[ -L /usr/sbin/crm_mon ] && ln -sf /etc/mainstay/cluster.conf /etc/corosync/corosync.conf
cat >/tmp/commands
rm -f /var/lib/pacemaker/cib/shadow.*
# crmsh would start this viewer on a host that has Graphviz.
rm -f /usr/bin/dotty
for i in $(seq 120); do
    [ "$(crm_mon -1 2>/dev/null | grep -c 'Online: \[ node1 node2 node3 \]')" = 1 ] && break
    sleep 0.5
done
crm_attribute -n stonith-enabled -v false
while IFS= read -r line; do
    [ "$1" = no ] || timeout 20 crm_resource --wait >/dev/null 2>&1 </dev/null
    printf '\n### %s\n' "$line"
    timeout 60 sh -c "$line" </dev/null 2>&1
    printf '\n=== %s' $?
done </tmp/commands
