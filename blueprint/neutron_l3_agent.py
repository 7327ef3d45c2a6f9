#!/usr/bin/python3
"""Runs neutron-l3-agent. Written by "mainstay openstack apply".

All instances of an HA router have the same MAC addresses, so any frame from a backup draws the
router's traffic to that backup for several seconds. In Neutron 21, a backup sends frames in two cases:

- All backups have the same VRRP priority, so they become primary at the same instant. Here each
  node has its own priority. Routers do not preempt, so it only orders the takeover.
- A starting agent turns IPv6 forwarding off, upon which a former primary sends MLD reports. Here an
  existing namespace keeps its setting.
"""

import glob
import os
import sys
from typing import Any

AGENT = "/usr/bin/neutron-l3-agent"
PRIORITY = 50


def run_patched() -> None:
    # This import comes first, because it lets eventlet patch the standard library.
    from neutron.cmd.eventlet.agents.l3 import main
    from neutron.agent.l3.ha_router import HaRouterNamespace
    from neutron.agent.linux import keepalived

    create = HaRouterNamespace.create

    def create_keeping_forwarding(self: Any) -> None:
        use_ipv6 = self.use_ipv6
        self.use_ipv6 = use_ipv6 and not self.exists()
        try:
            create(self)
        finally:
            self.use_ipv6 = use_ipv6

    HaRouterNamespace.create = create_keeping_forwarding
    keepalived.HA_DEFAULT_PRIORITY = PRIORITY
    sys.exit(main())


if __name__ == "__main__":
    if glob.glob("/usr/lib/python3/dist-packages/neutron-21.*"):
        run_patched()
    os.execv(AGENT, [AGENT, *sys.argv[1:]])
