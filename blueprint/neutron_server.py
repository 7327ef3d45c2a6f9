#!/usr/bin/python3
"""Runs neutron-server. Written by "mainstay openstack apply".

Neutron 21 starts the green threads that send changes to its agents before it forks its workers.
A worker that is forked while their queue has a wake-up pending waits for that wake-up forever,
because it belongs to the parent's event loop. The worker then silently sends nothing, and the
ports that it binds stay down. This is most likely on a busy node, such as one that has just booted.

The workers also skip requests whose client has left. HAProxy passes the next queued request on as
soon as a client leaves, so a burst of timeouts would otherwise put its whole queue into the workers.
"""

import os
import sys

# Bound now, because eventlet removes poll from the module.
from select import POLLRDHUP, poll
from typing import Any

SERVER = "/usr/bin/neutron-server"


def forget_wakeups() -> None:
    module = sys.modules.get("neutron.plugins.ml2.ovo_rpc")
    # A release without these threads lacks the attributes.
    for handler in getattr(getattr(module, "_ObjectChangeHandler", None), "_TO_CLEAN", ()):
        queue = handler._resources_to_push
        if getattr(queue, "_event_unlock", None) is not None:
            queue._event_unlock = None


def skip_abandoned_requests() -> None:
    protocol = getattr(sys.modules.get("eventlet.wsgi"), "HttpProtocol", None)
    if protocol is None:
        return
    respond = protocol.handle_one_response

    def respond_if_connected(self: Any) -> None:
        connection = poll()
        connection.register(self.connection.fileno(), POLLRDHUP)
        if connection.poll(0):
            self.close_connection = 1
        else:
            respond(self)

    protocol.handle_one_response = respond_if_connected


if __name__ == "__main__":
    os.register_at_fork(after_in_child=forget_wakeups)
    os.register_at_fork(after_in_child=skip_abandoned_requests)
    # Importing runpy could load modules before eventlet has patched them.
    with open(SERVER) as script:
        code = compile(script.read(), SERVER, "exec")
    exec(code, {"__name__": "__main__"})
