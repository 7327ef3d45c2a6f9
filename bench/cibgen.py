#!/usr/bin/env python3
"""Print a large CIB for scheduler benchmarks, in a schema that Pacemaker 2.1 also reads.

Of the resource instances, a fifth belong to clones that run on every node, a tenth to
promotable clones of two instances, and three tenths to groups of five. The rest are
primitives. Colocation, order and location constraints link them.

fresh   all nodes are online, and nothing has been probed
steady  everything runs; the history comes from Mainstay's crm_simulate
lost    the same, after the first node has failed

MAINSTAY names the program (default bin/mainstay).
"""
import argparse
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from xml.etree import ElementTree
from xml.etree.ElementTree import Element

PROGRAM = os.path.abspath(os.environ.get("MAINSTAY", Path(__file__).parent.parent / "bin" / "mainstay"))
STATES = ("fresh", "steady", "lost")


def add(parent: Element, tag: str, /, **attributes: object) -> Element:
    """Append an element. Underscores in attribute names stand for hyphens."""
    return ElementTree.SubElement(parent, tag, {k.replace("_", "-"): str(v) for k, v in attributes.items()})


def add_values(parent: Element, tag: str, owner: str, values: dict[str, str]) -> None:
    block = add(parent, tag, id=f"{owner}-values")
    for name, value in values.items():
        add(block, "nvpair", id=f"{owner}-{name}", name=name, value=value)


class Builder:
    """A CIB under construction."""

    def __init__(self, nodes: int) -> None:
        self.cib = Element("cib", {"validate-with": "pacemaker-3.9", "crm_feature_set": "3.16.1", "have-quorum": "1",
                                   "admin_epoch": "0", "epoch": "1", "num_updates": "0", "dc-uuid": str(nodes)})
        config = add(self.cib, "configuration")
        add_values(add(config, "crm_config"), "cluster_property_set", "options", {"stonith-enabled": "true"})
        members, self.resources, self.constraints = (add(config, tag) for tag in ("nodes", "resources", "constraints"))
        add_values(add(config, "rsc_defaults"), "meta_attributes", "defaults", {"resource-stickiness": "100"})
        add(self.resources, "primitive", id="power", type="fence_dummy").set("class", "stonith")
        status = add(self.cib, "status")
        self.states = []
        for i in range(1, nodes + 1):
            add(members, "node", id=i, uname=f"node{i}")
            self.states.append(add(status, "node_state", id=i, uname=f"node{i}", crmd="online", join="member", expected="member"))
            self.states[-1].set("in_ccm", "true")
        self.scores = [add(add(s, "transient_attributes", id=s.get("id")), "instance_attributes", id=f"status-{s.get('id')}")
                       for s in self.states]

    def add_primitive(self, parent: Element, name: str, agent: str = "Dummy") -> Element:
        primitive = add(parent, "primitive", id=name, provider="pacemaker", type=agent)
        primitive.set("class", "ocf")
        operations = add(primitive, "operations")
        add(operations, "op", id=f"{name}-monitor", name="monitor", interval="10s")
        return operations

    def add_clone(self, name: str) -> None:
        clone = add(self.resources, "clone", id=name)
        add_values(clone, "meta_attributes", name, {"interleave": "true"})
        self.add_primitive(clone, f"{name}-r")

    def add_promotable(self, name: str) -> None:
        clone = add(self.resources, "clone", id=name)
        add_values(clone, "meta_attributes", name, {"promotable": "true", "clone-max": "2"})
        add(self.add_primitive(clone, f"{name}-r", "Stateful"), "op", id=f"{name}-promoted", name="monitor", interval="9s", role="Promoted")
        for i, scores in enumerate(self.scores):
            add(scores, "nvpair", id=f"score-{i}-{name}", name=f"master-{name}-r", value=10)

    def add_group(self, name: str) -> None:
        group = add(self.resources, "group", id=name)
        for i in range(5):
            self.add_primitive(group, f"{name}-{i}")

    def order(self, first: str, then: str, **more: str) -> None:
        add(self.constraints, "rsc_order", id=f"{then}-after-{first}", first=first, then=then, **more)

    def colocate(self, rsc: str, primary: str, score: str = "INFINITY", **more: str) -> None:
        add(self.constraints, "rsc_colocation", id=f"{rsc}-with-{primary}", rsc=rsc, with_rsc=primary, score=score, **more)


def build_fresh(nodes: int, instances: int) -> Element:
    b = Builder(nodes)
    clones, promotables, groups = max(1, instances // 5 // nodes), max(1, instances // 20), instances * 3 // 50
    for i in range(clones):
        b.add_clone(f"clone{i}")
        if i:
            b.order(f"clone{i - 1}", f"clone{i}")
            b.colocate(f"clone{i}", f"clone{i - 1}")
    for i in range(promotables):
        b.add_promotable(f"db{i}")
    for i in range(groups):
        b.add_group(f"group{i}")
        b.order("clone0", f"group{i}")
        if i % 3 == 0:
            b.order(f"db{i // 3}", f"group{i}", first_action="promote", then_action="start")
            b.colocate(f"group{i}", f"db{i // 3}", with_rsc_role="Promoted")
        if i % 8 == 1:
            b.colocate(f"group{i}", f"group{i - 1}", "-100")
    for i in range(instances - clones * nodes - 2 * promotables - 5 * groups):
        b.add_primitive(b.resources, f"app{i}")
        add(b.constraints, "rsc_location", id=f"app{i}-home", rsc=f"app{i}", node=f"node{i % nodes + 1}", score=50)
        if i % 3 == 2:
            b.order(f"app{i - 1}", f"app{i}")
            b.colocate(f"app{i}", f"app{i - 1}")
    return b.cib


def converge(cib: Element) -> Element:
    """Simulate transitions until no action is due."""
    with tempfile.NamedTemporaryFile(suffix=".xml") as file:
        Path(file.name).write_bytes(ElementTree.tostring(cib))
        for _ in range(10):
            report = subprocess.run(["crm_simulate", "-x", file.name, "-S", "-O", file.name], executable=PROGRAM,
                                    check=True, stdout=subprocess.PIPE, text=True).stdout
            if "Resource action:" not in report:
                result = ElementTree.parse(file.name).getroot()
                result.attrib = cib.attrib  # the simulator may have upgraded the schema version
                return result
    raise SystemExit("the simulated cluster does not converge")


def generate(nodes: int, instances: int, state: str) -> bytes:
    cib = build_fresh(nodes, instances)
    if state != "fresh":
        cib = converge(cib)
    if state == "lost":
        next(cib.iter("node_state")).attrib.update(in_ccm="false", crmd="offline", join="down")
    return ElementTree.tostring(cib)


def main() -> None:
    p = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    p.add_argument("nodes", type=int)
    p.add_argument("instances", type=int)
    p.add_argument("state", choices=STATES)
    o = p.parse_args()
    if o.nodes < 2 or o.instances < o.nodes:
        p.error("specify at least two nodes, and at least as many instances as nodes")
    sys.stdout.buffer.write(generate(o.nodes, o.instances, o.state))


if __name__ == "__main__":
    main()
