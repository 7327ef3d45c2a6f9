package runner

import "mainstay/agent"

// connection answers for ocf:pacemaker:remote where nobody makes connections. The agent that Pacemaker installs has
// metadata alone: to everything else it says that it failed, also when it is only asked
// whether there is a connection, and a cluster that believes it fences the remote node.
func connection(c agent.Call) error {
	switch c.Op {
	case "stop", "migrate_to":
		return &Refusal{agent.Done, agent.OK, ""}
	case "monitor":
		return &Refusal{agent.Done, agent.NotRunning, "not connected to remote node " + c.Rsc}
	}
	return &Refusal{agent.Done, agent.GenericError, "cannot connect to remote node " + c.Rsc + " from here"}
}

// IsConnection tells whether a call is about the connection to a remote node, not about its agent.
func IsConnection(c agent.Call) bool {
	return c.Name == agent.Connection() && !isMetadata(c.Op)
}

// connectionMetadata describes the agent of connections on machines to which no package
// brought its description.
const connectionMetadata = `<?xml version="1.0"?>
<resource-agent name="remote" version="1.1">
  <version>1.1</version>
  <longdesc lang="en">Connection to a remote node: a machine that runs resources but is not a cluster node. "mainstay remote" must be running on it.</longdesc>
  <shortdesc lang="en">Connection to a remote node</shortdesc>
  <parameters>
    <parameter name="server" unique-group="address">
      <longdesc lang="en">Address or host name of the remote node (default: the resource ID)</longdesc>
      <shortdesc lang="en">Address</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="port" unique-group="address">
      <longdesc lang="en">TCP port of the remote node</longdesc>
      <shortdesc lang="en">Port</shortdesc>
      <content type="integer" default="3121"/>
    </parameter>
    <parameter name="reconnect_interval" reloadable="1">
      <longdesc lang="en">Time to wait before reconnecting after the remote node is lost and fenced</longdesc>
      <shortdesc lang="en">Reconnect interval</shortdesc>
      <content type="string" default="0"/>
    </parameter>
  </parameters>
  <actions>
    <action name="start" timeout="60s"/>
    <action name="stop" timeout="60s"/>
    <action name="monitor" timeout="30s"/>
    <action name="migrate_to" timeout="60s"/>
    <action name="migrate_from" timeout="60s"/>
    <action name="reload-agent" timeout="60s"/>
    <action name="meta-data" timeout="5s"/>
  </actions>
</resource-agent>
`
