"""Maintains service users and endpoints. The caller appends the calls to make."""

import os
from collections.abc import Callable
from typing import Any

from keystoneauth1 import exceptions, session
from keystoneauth1.identity import v3
from keystoneclient.v3 import client

url = os.environ["OS_AUTH_URL"]
region = os.environ["OS_REGION_NAME"]


def connect(user: str, password: str, **scope: str) -> Any:
    login = v3.Password(auth_url=url, username=user, password=password, **scope)
    # A response can be lost when a node fails.
    return session.Session(auth=login, timeout=float(os.environ["ANSWER_TIME"]))


# The catalog may not list Keystone yet, or may list an outdated URL.
keystone = client.Client(
    session=connect(
        "admin",
        os.environ["OS_PASSWORD"],
        project_name="admin",
        user_domain_name="Default",
        project_domain_name="Default",
    ),
    endpoint_override=url,
    connect_retries=10,
)


def find_or_create(manager: Any, name: str, create: Callable[[], Any], **where: Any) -> Any:
    return next((x for x in manager.list(**where) if x.name == name), None) or create()


def ensure_role(name: str) -> Any:
    return find_or_create(keystone.roles, name, lambda: keystone.roles.create(name))


def ensure_user(name: str, password: str, domain: str) -> Any:
    user = next(iter(keystone.users.list(name=name, domain=domain)), None)
    if user is None:
        return keystone.users.create(name, domain=domain, password=password)
    try:
        connect(name, password, user_domain_id=domain).get_token()
    except exceptions.Unauthorized:
        # Setting a password revokes the user's tokens, even if it is the same password.
        keystone.users.update(user, password=password)
    return user


def add_user(name: str, password: str) -> None:
    project = find_or_create(
        keystone.projects, "service", lambda: keystone.projects.create("service", domain="default"), domain="default"
    )
    user = ensure_user(name, password, "default")
    for role in ("admin", "service"):
        keystone.roles.grant(ensure_role(role), user=user, project=project)


def copy_roles(name: str, to: str) -> None:
    """Includes the roles that the operator has granted in the project to which the services log in."""
    [project] = keystone.projects.list(name="service", domain="default")
    [target] = keystone.users.list(name=to, domain="default")
    for user in keystone.users.list(name=name, domain="default"):
        for assignment in keystone.role_assignments.list(user=user, project=project, effective=True):
            keystone.roles.grant(assignment.role["id"], user=target, project=project)


def remove_user(name: str) -> None:
    for user in keystone.users.list(name=name, domain="default"):
        keystone.users.delete(user)


def add_service(name: str, kind: str, internal: str, public: str) -> None:
    service = next(iter(keystone.services.list(type=kind)), None) or keystone.services.create(name, type=kind)
    for interface, wanted in (("public", public), ("internal", internal), ("admin", internal)):
        endpoint = next(iter(keystone.endpoints.list(service=service, interface=interface, region_id=region)), None)
        if endpoint is None:
            keystone.endpoints.create(service, wanted, interface=interface, region=region)
        elif endpoint.url.startswith("https:") and wanted.startswith("http:"):
            print(
                f"warning: the {interface} endpoint of {name} stays {endpoint.url}, because {wanted} is not encrypted\n"
                f"    remedy: enable TLS in the description, or run: openstack endpoint set --url '{wanted}' {endpoint.id}"
            )
        elif endpoint.url != wanted:
            keystone.endpoints.update(endpoint, url=wanted)


def remove_service(kind: str) -> None:
    for service in keystone.services.list(type=kind):
        for endpoint in keystone.endpoints.list(service=service, region_id=region):
            keystone.endpoints.delete(endpoint)
        if not keystone.endpoints.list(service=service):  # other regions may still have it
            keystone.services.delete(service)


def add_heat_domain(password: str) -> None:
    domain = find_or_create(keystone.domains, "heat", lambda: keystone.domains.create("heat"))
    user = ensure_user("heat_domain_admin", password, domain.id)
    keystone.roles.grant(ensure_role("admin"), user=user, domain=domain)
    for role in ("heat_stack_owner", "heat_stack_user"):
        ensure_role(role)
