"""Lets uWSGI skip requests whose client has left. Written by "mainstay openstack apply".

When a client leaves, HAProxy closes its connection to the server and sends the next queued
request at once, although the worker is still busy. If many clients time out together, HAProxy's
whole queue thus moves into the server's backlog, and later requests would wait behind it.
"""

# Bound now, because eventlet removes poll from the module when the application is loaded.
from select import POLLRDHUP, poll

import uwsgi


def route_request() -> bytes:
    connection = poll()
    connection.register(uwsgi.connection_fd(), POLLRDHUP)
    return b"break 499 Client Closed Request" if connection.poll(0) else b"next"


uwsgi.register_rpc("skip_abandoned", route_request)
