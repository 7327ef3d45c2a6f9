#!/usr/bin/python3
"""Runs neutron-l3-agent. Written by "mainstay openstack apply".

All instances of an HA router have the same MAC addresses, so any frame from a backup draws the
router's traffic to that backup for several seconds. In Neutron 21, a backup sends frames in two cases:

- All backups have the same VRRP priority, so they become primary at the same instant. Here each
  node has its own priority. Routers do not preempt, so it only orders the takeover.
- A starting agent turns IPv6 forwarding off, upon which a former primary sends MLD reports. Here an
  existing namespace keeps its setting.

The agent also misses a takeover that happens while it stops or is down, and then never starts the
router's metadata proxy and radvd. Here a starting agent repeats that step for its primary routers.
"""

import glob
import os
import sys
from typing import Any

AGENT = "/usr/bin/neutron-l3-agent"
PRIORITY = 50


def read_state(router: Any) -> str:
    with open(router.ha_state_path) as state:
        return state.read()


def is_primary(router: Any) -> bool:
    from neutron.agent.linux import ip_lib

    # The state file alone could be from before a reboot. It is read last, because the query lets other
    # threads run, and a notification of a later change must not be overruled.
    device = ip_lib.IPDevice(router.get_ha_device_name(), namespace=router.ha_namespace)
    addresses = [address["cidr"] for address in device.addr.list()]
    return router._get_primary_vip() in addresses and read_state(router) == "primary"


def resume_primary(agent: Any, router: Any) -> None:
    # Enqueuing "primary" would open a window of 2 s in which the agent ignores a change to backup.
    agent.state_change_notifier.queue_event((router.router_id, "primary"))
    agent._configure_ipv6_params(router, "primary")
    if agent.conf.enable_metadata_proxy:
        agent._update_metadata_proxy(router, router.router_id, "primary")
    agent._update_radvd_daemon(router, "primary")
    # The cleanup after a change to backup may have run before these steps ended.
    if read_state(router) == "backup":
        agent.enqueue_state_change(router.router_id, "backup")


def run_patched() -> None:
    # This import comes first, because it lets eventlet patch the standard library.
    from neutron.cmd.eventlet.agents.l3 import main
    from neutron.agent.l3.agent import LOG, L3NATAgent
    from neutron.agent.l3.ha_router import HaRouter, HaRouterNamespace
    from neutron.agent.linux import keepalived

    create = HaRouterNamespace.create

    def create_keeping_forwarding(self: Any) -> None:
        use_ipv6 = self.use_ipv6
        self.use_ipv6 = use_ipv6 and not self.exists()
        try:
            create(self)
        finally:
            self.use_ipv6 = use_ipv6

    add_router = L3NATAgent._process_added_router

    def add_router_resuming_primary(self: Any, description: Any) -> None:
        add_router(self, description)
        router = self.router_info[description["id"]]
        try:
            if isinstance(router, HaRouter) and router.ha_port and is_primary(router):
                resume_primary(self, router)
        except Exception:  # the router works without this step
            LOG.exception("Cannot resume router %s as primary", description["id"])

    L3NATAgent._process_added_router = add_router_resuming_primary
    HaRouterNamespace.create = create_keeping_forwarding
    keepalived.HA_DEFAULT_PRIORITY = PRIORITY
    sys.exit(main())


if __name__ == "__main__":
    if glob.glob("/usr/lib/python3/dist-packages/neutron-21.*"):
        run_patched()
    os.execv(AGENT, [AGENT, *sys.argv[1:]])
