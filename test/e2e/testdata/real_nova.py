"""Runs the installed Nova and Placement in one process, for TestNovaContract.

The API, conductor, scheduler and compute manager are real. They use SQLite, the in-memory message
transport and the fake virt driver; Keystone, Glance and Neutron are stubs. The API listens on
DIRECTORY/nova.sock. The first line of output is Nova's version, and means that it is ready.
"""

# Nova's monkey patching must precede all other imports.
import nova.monkey_patch  # noqa: F401

import logging
import socket
import sqlite3
import sys
import uuid
from typing import Any
from unittest import mock

import eventlet
import eventlet.wsgi
import placement.conf
import placement.db.sqlalchemy.migration
import placement.db_api
import placement.deploy
import sqlalchemy
import webob
import webob.dec
from nova import config, context, exception, objects, service, version
from nova.api import openstack
from nova.api.openstack import compute
from nova.compute import claims, manager
from nova.conductor import api as conductor
from nova.db import migration
from nova.image import glance
from nova.network import neutron
from nova.objects import host_mapping
from nova.virt import fake
from oslo_config import cfg

directory = sys.argv[1]
faults: set[str] = set()
computes: dict[str, Any] = {}
guests: dict[str, dict[str, Any]] = {}

CLOSE_EVACUATIONS = """UPDATE migrations SET status = 'error' WHERE instance_uuid = ?
AND migration_type = 'evacuation' AND status IN ('accepted', 'pre-migrating', 'done')"""

SETTINGS = f"""
[DEFAULT]
transport_url = fake:/
compute_driver = fake.MediumFakeDriver
state_path = {directory}
my_ip = 127.0.0.1
report_interval = 1
service_down_time = 600
[oslo_concurrency]
lock_path = {directory}
[api_database]
connection = sqlite:///{directory}/api.db
sqlite_synchronous = false
[database]
connection = sqlite:///{directory}/cell1.db
sqlite_synchronous = false
[glance]
api_servers = http://127.0.0.1:9292
[quota]
driver = nova.quota.NoopQuotaDriver
[placement]
auth_type = admin_token
token = admin
endpoint = http://127.0.0.1:8778
"""


def start_placement() -> None:
    conf = cfg.ConfigOpts()
    placement.conf.register_opts(conf)
    conf.set_override("connection", f"sqlite:///{directory}/placement.db", "placement_database")
    conf.set_override("sqlite_synchronous", False, "placement_database")
    conf.set_override("auth_strategy", "noauth2", "api")
    conf([], default_config_files=[], default_config_dirs=[])
    placement.db_api.configure(conf)
    placement.db.sqlalchemy.migration.create_schema()
    eventlet.spawn(eventlet.wsgi.server, eventlet.listen(("127.0.0.1", 8778)), placement.deploy.loadapp(conf), log_output=False)


def create_databases() -> None:
    migration.db_sync(database="api")
    admin = context.get_admin_context()
    for name, cell_id in (("cell0", objects.CellMapping.CELL0_UUID), ("cell1", str(uuid.uuid4()))):
        cell = objects.CellMapping(
            admin, name=name, uuid=cell_id, transport_url="fake:/", database_connection=f"sqlite:///{directory}/{name}.db"
        )
        cell.create()
        with context.target_cell(admin, cell) as targeted:
            migration.db_sync(context=targeted)
    objects.Flavor(admin, name="tiny", flavorid="1", memory_mb=64, vcpus=1, root_gb=1).create()


def stub_other_services() -> None:
    def get_image(_self: Any, _context: Any, image_id: str, **_options: Any) -> dict[str, Any]:
        return {"id": image_id, "name": "empty", "status": "active", "size": 1, "disk_format": "raw", "properties": {}}

    # From 2023.1, Nova keeps a host's identity in a file, which all hosts would share here.
    manager.ComputeManager._ensure_existing_node_identity = lambda *_args: None
    glance.API.get = get_image
    client = mock.Mock()
    for kind in ("ports", "networks", "extensions"):
        getattr(client, "list_" + kind).return_value = {kind: []}
    neutron.get_client = lambda *_args, **_options: client


def fail_during(fault: str, owner: type, method: str, error: Any) -> None:
    original = getattr(owner, method)

    def call(*args: Any, **options: Any) -> Any:
        if fault in faults:
            raise error(reason=fault)
        return original(*args, **options)

    setattr(owner, method, call)


def inject_faults() -> None:
    spawn, rebuild = fake.FakeDriver.spawn, conductor.ComputeTaskAPI.rebuild_instance

    def spawn_slowly(driver: Any, *args: Any, **options: Any) -> None:
        while "stall" in faults or all(c.manager.driver is not driver for c in computes.values()):
            eventlet.sleep(0.2)
        spawn(driver, *args, **options)

    def send_rebuild(*args: Any, **options: Any) -> None:
        if "drop" not in faults:
            rebuild(*args, **options)

    def check_cell(connection: Any, *_args: Any) -> None:
        if "cell" in faults and "cell1" in str(connection.engine.url):
            raise ConnectionError("the cell's database is down")

    fake.FakeDriver.spawn = spawn_slowly
    fail_during("claim", claims.Claim, "_claim_test", exception.ComputeResourcesUnavailable)
    fail_during("spawn", fake.FakeDriver, "spawn", exception.InstancePowerOnFailure)
    fail_during("save", manager.ComputeManager, "_update_instance_after_spawn", exception.NovaException)
    conductor.ComputeTaskAPI.rebuild_instance = send_rebuild
    sqlalchemy.event.listen(sqlalchemy.engine.Engine, "before_cursor_execute", check_cell)


def start_service(name: str, host: str) -> Any:
    started = service.Service.create(host=host, binary="nova-" + name, topic=name, periodic_enable=False)
    if name == "compute":
        if "keep" in faults:
            started.manager.driver.instances.update(guests[host])
        guests[host] = started.manager.driver.instances
    started.start()
    return started


def kill_compute(host: str) -> None:
    if killed := computes.pop(host, None):
        killed.rpcserver.stop()
        killed.tg.stop()


def control(action: str, name: str) -> str:
    if action in ("start", "kill"):
        kill_compute(name)
    if action == "start":
        computes[name] = start_service("compute", name)
        host_mapping.discover_hosts(context.get_admin_context())
    elif action == "true":
        faults.add(name)
    elif action == "false":
        faults.discard(name)
    elif action == "close":
        with sqlite3.connect(f"{directory}/cell1.db") as database:
            database.execute(CLOSE_EVACUATIONS, (name,))
    elif action == "guests":
        return " ".join(guests[name])
    return ""


def main() -> None:
    logging.basicConfig(level=logging.ERROR)
    with open(f"{directory}/nova.conf", "w") as file:
        file.write(SETTINGS)
    objects.register_all()
    config.parse_args(["nova", "--config-file", file.name], default_config_files=[])
    start_placement()
    create_databases()
    stub_other_services()
    inject_faults()
    start_service("conductor", "controller")
    start_service("scheduler", "controller")
    api = openstack.FaultWrapper(compute.APIRouterV21())

    @webob.dec.wsgify
    def route(request: webob.Request) -> Any:
        if request.path_info_pop() == "control":
            return webob.Response(control(*request.path_info.split("/")[1:]))
        request.path_info_pop()
        request.environ["nova.context"] = context.RequestContext("admin", "admin", roles=["admin", "member", "reader"])
        return api

    listener = eventlet.listen(f"{directory}/nova.sock", socket.AF_UNIX)
    print(version.version_string(), flush=True)
    eventlet.wsgi.server(listener, route, log_output=False)


main()
