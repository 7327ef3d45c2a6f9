#!/bin/sh
# The daemon's unit as a program of the playground: it is started with this, and
# stopped in good order when this is told to end.
inside() { nsenter -t "$(pgrep -xo systemd)" -p -m -C "$@"; }
until inside systemctl is-active -q dbus.socket 2>/dev/null; do sleep 0.05; done
trap 'inside systemctl stop mainstay.service; kill $!; exit 0' TERM
inside systemctl start mainstay.service || exit
sleep infinity &
wait
