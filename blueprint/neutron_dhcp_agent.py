#!/usr/bin/python3
"""Runs neutron-dhcp-agent. Written by "mainstay openstack apply".

In Neutron 21, all DHCP servers of a network without a router claim the same IPv6 metadata address.
The agent that detects the duplicate gives up on the network and ignores its new ports, so the
network has no backup server. Here that agent serves metadata over IPv4 only.
"""

import glob
import os
import sys
from typing import Any

AGENT = "/usr/bin/neutron-dhcp-agent"


def run_patched() -> None:
    # This import comes first, because it lets eventlet patch the standard library.
    from neutron.cmd.eventlet.agents.dhcp import main
    from neutron.agent.linux.ip_lib import AddressNotReady
    from neutron.agent.metadata.driver import MetadataDriver

    spawn = MetadataDriver.spawn_monitored_metadata_proxy

    def spawn_with_fallback(*args: Any, **options: Any) -> None:
        try:
            spawn(*args, **options)
        except AddressNotReady:
            spawn(*args, **options | {"bind_address_v6": None, "bind_interface": None})

    MetadataDriver.spawn_monitored_metadata_proxy = staticmethod(spawn_with_fallback)
    sys.exit(main())


if __name__ == "__main__":
    if glob.glob("/usr/lib/python3/dist-packages/neutron-21.*"):
        run_patched()
    os.execv(AGENT, [AGENT, *sys.argv[1:]])
