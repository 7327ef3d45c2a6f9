"""The distribution's keepalived with one VRRP address, at its default advertisement interval of 1 s."""
from pathlib import Path
from typing import Any

from drivers import base
from lab import VIP

CONFIG = f"""vrrp_instance lab {{
    state BACKUP
    nopreempt
    interface r0
    virtual_router_id 7
    virtual_ipaddress {{
        {VIP}/24
    }}
}}
"""


class Driver(base.Driver):
    name = "keepalived"
    daemons = ("keepalived",)

    def configure(self) -> None:
        Path(self.lab.shared, "keepalived.conf").write_text(CONFIG)

    def start(self, node: Any) -> None:
        node.spawn(["/usr/sbin/keepalived", "--dont-fork", "--log-console", "--use-file", "/run/lab/keepalived.conf"], "daemons.out")

    def load(self, workload: dict[str, Any]) -> None:
        """The address is the only workload, and is in the configuration file."""

    def status(self) -> dict[str, Any]:
        holders = self.lab.arp.owner()
        holder = holders[0] if len(holders) == 1 else None
        return {"leader": holder, "nodes": {n.name: "online" for n in self.lab.alive()},
                "resources": {"vip": holder}, "idle": True, "quorate": True}
