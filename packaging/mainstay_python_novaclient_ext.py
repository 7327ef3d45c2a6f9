"""Adds "nova failover" to python-novaclient, which loads modules by this ending."""

from novaclient import utils


@utils.arg("server", metavar="<server>", help="Name or ID of a fault-tolerant server.")
def do_failover(client, args):
    """Have the secondary of a server go on in its primary's place."""
    server = utils.find_resource(client.servers, args.server)
    client.client.post("/servers/%s/action" % server.id, body={"failover": None})
