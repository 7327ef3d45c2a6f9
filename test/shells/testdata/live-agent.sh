#!/bin/sh
# The resource agent of the live comparison. It logs every call with its environment to the
# shared storage, and fails when the test asks it to. Installed as "modern" it follows OCF 1.1,
# and as "legacy" OCF 1.0.
action=$1

if [ "$action" = meta-data ]; then
    version=1.1 fixed='' tunable='reloadable="1"' reload=reload-agent
    [ "${0##*/}" = legacy ] && version=1.0 fixed='unique="1"' tunable='' reload=reload
    text='<longdesc lang="en">Test</longdesc><shortdesc lang="en">Test</shortdesc>'
    echo "<?xml version=\"1.0\"?><resource-agent name=\"${0##*/}\" version=\"1\"><version>$version</version>$text<parameters>"
    for p in "name=\"fixed\" $fixed" "name=\"tunable\" $tunable" 'name="password"' 'name="favorite"'; do
        echo "<parameter $p>$text<content type=\"string\"/></parameter>"
    done
    echo '</parameters><actions>'
    for a in start stop monitor promote demote notify migrate_to migrate_from $reload meta-data validate-all; do
        echo "<action name=\"$a\" timeout=\"20s\"/>"
    done
    echo '</actions></resource-agent>'
    exit 0
fi
[ "$action" = validate-all ] && exit 0

read -r node </etc/hostname
file=/run/resource-agents/live-$OCF_RESOURCE_INSTANCE
fault=/srv/san/faults/$OCF_RESOURCE_INSTANCE.$node.$action

# The state is the exit code of a monitor. A fault applies to one call.
state=7 rc=0
[ -s "$file" ] && read -r state <"$file"
if [ -s "$fault" ]; then
    read -r rc <"$fault"
    : >"$fault"
elif [ "$action" = monitor ]; then
    rc=$state
fi

# One write, so that the entries of concurrent calls do not mix.
printf %s "call $node $OCF_RESOURCE_INSTANCE $action $rc
$(export -p)
end
"  >>/srv/san/calls

[ "$rc" = hang ] && exec sleep 100
if [ "$rc" != 0 ]; then
    echo "ocf-exit-reason:$action returns $rc" >&2
    exit "$rc"
fi

case $action in
start | migrate_from | demote) echo 0 >"$file" ;;
promote) echo 8 >"$file" ;;
stop | migrate_to) echo 7 >"$file" ;;
esac

if [ -n "${OCF_RESKEY_favorite:-}" ]; then
    case $action in
    start) crm_attribute --promotion -v $(((${node#node} + OCF_RESKEY_favorite) % 3 * 100 + 10)) ;;
    stop) crm_attribute --promotion -D ;;
    esac
fi
exit 0
