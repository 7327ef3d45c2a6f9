"""Forks a Neutron worker at the worst moment, and prints how many changes it fails to send."""

import eventlet

eventlet.monkey_patch()

import os  # noqa: E402
import time  # noqa: E402

from neutron.plugins.ml2 import ovo_rpc  # noqa: E402


def main() -> None:
    handler = ovo_rpc._ObjectChangeHandler("port", None, None)
    # The handler's wait times out while the process is busy, which schedules a wake-up.
    deadline = time.monotonic() + handler.MAX_IDLE_FOR + 0.1
    while time.monotonic() < deadline:
        pass
    eventlet.sleep(0)
    if os.fork() != 0:
        os.wait()
        return
    eventlet.hubs.use_hub()  # as oslo.service does in a worker
    handler._resources_to_push.put(("port", None))
    eventlet.sleep(0.1)
    print("unsent:", handler._resources_to_push.qsize(), flush=True)
    os._exit(0)


main()
