"""Adds "nova failover" to python-novaclient, which finds extensions by file name suffix."""

from novaclient import utils


@utils.arg("server", metavar="<server>", help="Name or ID of a fault-tolerant server.")
def do_failover(client, args):
    """Fail over a fault-tolerant server to its secondary."""
    server = utils.find_resource(client.servers, args.server)
    client.client.post("/servers/%s/action" % server.id, body={"failover": None})
