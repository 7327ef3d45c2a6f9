#!/usr/bin/env python3
"""Stalls and node loss at default settings, for bench/run. The working directory must be the lab's.

pauses  how many of eight pauses (node and network; 0.5, 1, 2 and 5 s) cause a fencing or a stop
off     seconds from a power cut until the address answers elsewhere
hang    the same for a node that keeps its power and answers nothing
queue   seconds from the deletion of the address until it is back, behind 20 slow starts
"""
import argparse
import contextlib
import importlib
import json
import os
import random
import signal
import sys
import time
from pathlib import Path
from typing import Any

PAUSES = (0.5, 1, 2, 5)
COROSYNC_TOKEN = 3000  # its default; the lab's driver always writes the key
SLOW_STARTS = 20


class Cluster:
    """One manager on the lab's nodes. The lab has no type annotations, hence Any."""

    def __init__(self, driver: str, nodes: int) -> None:
        sys.path.insert(0, os.getcwd())
        self.tools: Any = importlib.import_module("bench")
        self.bench = self.tools.Bench(argparse.Namespace(
            driver=driver, nodes=nodes, token=COROSYNC_TOKEN if driver == "pcmk" else 0, totem=[], iface=[], prop=[],
            crypto=True, state="disk", probe_ms=5, debug=False, corosync_only=False, quiet=0))
        self.lab, self.driver = self.bench.lab, self.bench.driver
        if nodes == 2:
            for file in Path(self.lab.dir).glob("n*/etc_*/*.conf"):
                file.write_text(file.read_text().replace("corosync_votequorum\n", "corosync_votequorum\n    two_node: 1\n"))

    def start(self, dummies: int) -> None:
        self.bench.ready(dict(self.tools.W_FAIL, fencing=True, dummies=dummies))

    def run(self, *command: str) -> None:
        self.lab.alive()[0].run(command)

    def holder(self) -> Any:
        return self.lab.node(self.bench.owner())

    def restart(self, node: Any) -> None:
        self.lab.crash(node)
        self.lab.boot(node)
        self.driver.start(node)
        time.sleep(2)
        self.bench.settle()

    def fencings(self) -> int:
        return sum(words[0] in ("off", "reboot") for _, _, words, _ in self.lab.pdu_log)


def signal_all(node: Any, number: signal.Signals) -> None:
    # nsenter stops along with its child, and has to be continued too. So would the parent of init.
    parents = [p.pid for p in node.spawned if number == signal.SIGCONT and p.poll() is None]
    for pid in [*node.pids().keys() - {node.pid}, *parents]:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def pause_node(c: Cluster, seconds: float) -> None:
    node = c.holder()
    signal_all(node, signal.SIGSTOP)
    time.sleep(seconds)
    with c.lab.lock:
        signal_all(node, signal.SIGCONT)


def pause_network(c: Cluster, seconds: float) -> None:
    c.lab.hub.ip("link set br0 down", "link set br1 down")
    time.sleep(seconds)
    c.lab.hub.ip("link set br0 up", "link set br1 up")


def harmful_pauses(c: Cluster, one_down: bool) -> list[float]:
    c.start(dummies=1)
    if one_down:
        spare = next(n for n in c.lab.nodes if n is not c.holder())
        c.driver.stop(spare)
        c.lab.crash(spare)
    harmful = 0
    for pause in (pause_node, pause_network):
        for seconds in PAUSES:
            c.bench.settle()
            node, fencings, boots = c.holder(), c.fencings(), {n: n.boots for n in c.lab.alive()}
            state = Path(node.path(c.driver.fail_marker(node, "d1")))
            state.write_text("not stopped")  # a stop removes the file
            pause(c, seconds)
            time.sleep(4)
            harmful += c.fencings() > fencings or not state.exists() or not state.read_text()
            c.bench.say(pause.__name__, seconds, "harmful so far:", harmful)
            for fenced in (n for n in boots if n.boots > boots[n]):
                c.driver.start(fenced)
    return [harmful]


def failovers(c: Cluster, hang: bool, opt_in: bool, reps: int) -> list[float]:
    c.start(dummies=0)
    if opt_in:
        c.run("crm_resource", "-r", "vip", "--meta", "-p", "move-on-suspicion", "-v", "true")
    times = []
    for _ in range(reps):
        time.sleep(1 + random.random())  # any phase of the heartbeats
        node, mark, fencings = c.holder(), c.lab.arp.mark(), c.fencings()
        began = time.monotonic()
        if hang:
            c.lab.hub.ip(f"link set {node.name}r0 down", f"link set {node.name}r1 down")
            signal_all(node, signal.SIGSTOP)
        else:
            c.lab.crash(node)
        answer = c.lab.arp.first(mark, node.name.__ne__, 60)
        if answer is None:
            raise SystemExit("the address did not move within 60 s")
        times.append(answer[0] - began)
        if opt_in:
            c.tools.wait_for(lambda before=fencings: c.fencings() > before, 60, what="the fencing")
        time.sleep(1)
        c.restart(node)
    return times


def recovery_behind_starts(c: Cluster) -> list[float]:
    c.start(dummies=0)
    node = c.holder()
    slow = "".join(
        f'<primitive id="slow{i}" class="ocf" provider="heartbeat" type="Delay"><instance_attributes id="slow{i}-p">'
        f'<nvpair id="slow{i}-a" name="startdelay" value="10"/><nvpair id="slow{i}-b" name="mondelay" value="0"/>'
        "</instance_attributes></primitive>" for i in range(SLOW_STARTS))
    c.run("cibadmin", "--create", "--scope", "constraints", "--xml-text",
          f'<rsc_location id="pin" rsc-pattern="^slow" node="{node.name}" score="INFINITY"/>')
    c.run("cibadmin", "--modify", "--allow-create", "--scope", "resources", "--xml-text", f"<resources>{slow}</resources>")
    c.tools.wait_for(lambda: "sleep" in node.pids().values(), 60, what="the slow starts")
    time.sleep(3)
    node.run(["ip", "addr", "del", c.tools.VIP + "/24", "dev", "r0"])
    began = time.monotonic()
    time.sleep(0.01)  # answers that are under way
    answer = c.lab.arp.first(c.lab.arp.mark(), bool, 300)
    if answer is None:
        raise SystemExit("the address did not return within 300 s")
    return [answer[0] - began]


def main() -> None:
    p = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    p.add_argument("what", choices=["pauses", "off", "hang", "queue"])
    p.add_argument("--driver", required=True)
    p.add_argument("--nodes", type=int, default=3)
    p.add_argument("--one-down", action="store_true", help="shut one node down first")
    p.add_argument("--opt-in", action="store_true", help="set move-on-suspicion on the address")
    p.add_argument("--reps", type=int, default=3)
    p.add_argument("--out", required=True)
    o = p.parse_args()
    c = Cluster(o.driver, o.nodes)
    try:
        if o.what == "pauses":
            values = harmful_pauses(c, o.one_down)
        elif o.what == "queue":
            values = recovery_behind_starts(c)
        else:
            values = failovers(c, o.what == "hang", o.opt_in, o.reps)
    finally:
        c.lab.close()
    c.bench.say("==", o.what, values)
    Path(o.out).write_text(json.dumps({"results": {o.what: {"values": values}}}) + "\n")


if __name__ == "__main__":
    main()
