#!/bin/sh
# The fence agent of the live comparison. It logs its input like live-agent.sh. A fenced node
# stays off until the test starts it, so that its return does not race with the recovery.
action='' target='' input=''
while IFS='=' read -r name value; do
    case $name in
    action) action=$value ;;
    port | plug) target=$value ;;
    esac
    input="${input}export $name='$value'
"
done
case $action in
off | reboot)
    printf %s "call $target fencing $action 0
${input}end
" >>/srv/san/calls
    exec fence_playground -o off -n "$target"
    ;;
metadata) exec fence_playground -o metadata ;;
status) exec fence_playground -o status -n "$target" ;;
esac
exit 0
