"""Checks that a Ceph user can work with a pool, without changing anything.

Reads the request as JSON from standard input. Prints the step that failed and its errno, or "ok".
"""

import errno
import json
import os
import sys
import uuid
from typing import Any, NoReturn

import rados
import rbd


def finish(step: str, detail: object = 0) -> NoReturn:
    """Reports the result, and exits without waiting for the library's threads."""
    print(step, detail, flush=True)
    os._exit(0)


def check(request: dict[str, Any]) -> NoReturn:
    step = "config"
    try:
        config = os.memfd_create("ceph.conf")
        os.write(config, request["config"].encode())
        cluster = rados.Rados(rados_id=request["user"], conffile=f"/proc/self/fd/{config}")
        for option in ("client_mount_timeout", "rados_mon_op_timeout", "rados_osd_op_timeout"):
            cluster.conf_set(option, str(request["timeout"]))
        for option in ("keyring", "log_file", "admin_socket"):
            cluster.conf_set(option, "")
        cluster.conf_set("key", request["key"])

        step = "connect"
        cluster.connect()
        if cluster.get_fsid() != request["fsid"]:
            finish("fsid", errno.EINVAL)

        step = "pool"
        pool = cluster.open_ioctx(request["name"])

        # Ceph checks the permission first, so a request for something that cannot exist tests it.
        step = "write"
        try:
            pool.remove_object(f"mainstay-check-{uuid.uuid4()}")
        except rados.ObjectNotFound:
            pass
        rbd.RBD().list(pool)

        step = "blocklist"
        command = {"prefix": "osd blocklist", "blocklistop": "add", "addr": "not-an-address/0"}
        code, _, _ = cluster.mon_command(json.dumps(command), b"")
        finish("ok" if code == -errno.EINVAL else step, -code)
    except (rados.Error, rbd.Error) as error:
        finish(step, abs(getattr(error, "errno", None) or errno.EIO))


if __name__ == "__main__":
    check(json.load(sys.stdin))
