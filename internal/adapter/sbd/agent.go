package sbd

// AgentType is the type, in class stonith, of the fence agent that this program is.
const AgentType = "external/sbd"

// AgentMetadata is the metadata of that agent.
const AgentMetadata = `<?xml version="1.0"?>
<resource-agent name="external/sbd" shortdesc="Fence nodes through shared storage (SBD)">
<longdesc lang="en">Fences a node by writing a reset message to its slot on one to three shared disks. Each node monitors its slot; a node that cannot do so is reset by its watchdog.</longdesc>
<parameters>
	<parameter name="sbd_device" unique="1" required="0">
		<content type="string"/>
		<shortdesc lang="en">Semicolon-separated list of SBD devices; defaults to each node's SBD_DEVICE setting</shortdesc>
	</parameter>
	<parameter name="crashdump" required="0">
		<content type="boolean" default="false"/>
		<shortdesc lang="en">Trigger a crash dump instead of a reset</shortdesc>
	</parameter>
	<parameter name="timeout_bypass" required="0">
		<content type="boolean" default="false"/>
		<shortdesc lang="en">Ignored: the fencing timeout is derived from the timeouts on the disks</shortdesc>
	</parameter>
	<parameter name="port" required="0">
		<content type="string"/>
		<shortdesc lang="en">Node to fence; set by the cluster</shortdesc>
	</parameter>
</parameters>
<actions>
	<action name="reboot"/>
	<action name="off"/>
	<action name="list"/>
	<action name="monitor" timeout="20" interval="3600"/>
	<action name="metadata"/>
	<action name="validate-all"/>
</actions>
</resource-agent>
`
