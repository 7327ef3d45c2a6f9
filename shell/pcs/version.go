package pcs

import (
	"slices"
	"strings"
)

// layoutVersion is the version of pcs whose text layout Mainstay prints. Scripts use the
// version to choose a parser, so it stays behind the newest syntax that is accepted.
const layoutVersion = "0.11.5"

// capabilities are those IDs of pcs's capabilities.xml that Mainstay provides. Each entry is
// an ID, followed by the suffixes that make further IDs of it.
var capabilities = []string{
	"booth.ticket.cleanup .auto", "booth.ticket.standby",
	"cluster.config.backup-local", "cluster.config.restore-local", "cluster.config.uuid", "cluster.report", "cluster.verify",
	"cluster.create .enable .local .separated-name-and-address .start .start.wait",
	"corosync.config.get .struct", "corosync.config.reload", "corosync.config.update",
	"corosync.link.add", "corosync.link.remove .list", "corosync.quorum .set-expected-votes-runtime .status .unblock",
	"node.attributes .set-list-for-node", "node.confirm-off", "node.fence", "node.guest", "node.kill", "node.remote .onfail-demote", "node.remove-from-caches",
	"node.maintenance .all .list .wait", "node.standby .all .list .wait", "node.utilization .set-list-for-node", "node.start-stop-enable-disable",
	"pcmk.acl.enable-disable", "pcmk.acl.group", "pcmk.acl.role .create-with-permissions .delete-with-users-groups", "pcmk.acl.user", "pcmk.alert",
	"pcmk.cib.checkpoints .diff", "pcmk.cib.edit", "pcmk.cib.get .scope", "pcmk.cib.roles.promoted-unpromoted", "pcmk.cib.set",
	"pcmk.constraint.config.output-formats", "pcmk.constraint.hide-expired", "pcmk.constraint.no-autocorrect",
	"pcmk.constraint.colocation.set .options", "pcmk.constraint.colocation.simple .options .options.score",
	"pcmk.constraint.location.simple .options .options.score .resource-regexp .rule .rule.node-attr-type-number .rule.options .rule.pcmk3-date-options .rule.rule-as-one-argument",
	"pcmk.constraint.order.set .options", "pcmk.constraint.order.simple .options", "pcmk.constraint.ticket.set .options", "pcmk.constraint.ticket.simple .constraint-id",
	"pcmk.properties.cluster .config.output-formats .defaults .describe .describe.output-formats .set_properties.iso8601duration",
	"pcmk.properties.operation-defaults " + defaultsCapabilities, "pcmk.properties.resource-defaults " + defaultsCapabilities,
	"pcmk.resource.ban-move-clear .clear-expired .clone", "pcmk.resource.move.autoclean .default",
	"pcmk.resource.bundle .container-docker .container-docker.promoted-max .container-podman .container-podman.promoted-max .reset .wait",
	"pcmk.resource.cleanup .one-resource .strict", "pcmk.resource.refresh .one-resource .strict",
	"pcmk.resource.clone .custom-id .meta-in-create .wait", "pcmk.resource.promotable .custom-id .meta-in-create .wait",
	"pcmk.resource.create .clone.custom-id .group.future .in-existing-bundle .meta .meta.future .no-master .operations .operations.onfail-demote .promotable .promotable.custom-id .wait",
	"pcmk.resource.config.output-formats", "pcmk.resource.debug", "pcmk.resource.delete .list", "pcmk.resource.failcount",
	"pcmk.resource.disable.safe .brief .tag", "pcmk.resource.disable.simulate .brief .tag", "pcmk.resource.enable-disable .list .tag .wait",
	"pcmk.resource.group .add-remove-list .wait", "pcmk.resource.manage-unmanage .list .tag .with-monitor",
	"pcmk.resource.relations", "pcmk.resource.relocate", "pcmk.resource.restart", "pcmk.resource.utilization -set-list-for-resource",
	"pcmk.resource.update .meta .operations .operations.onfail-demote .wait -meta -meta.list -meta.wait -operations -operations.onfail-demote",
	"pcmk.stonith.cleanup .one-resource .strict", "pcmk.stonith.refresh .one-resource .strict",
	"pcmk.stonith.create .meta .operations .operations.onfail-demote .wait", "pcmk.stonith.delete .list", "pcmk.stonith.enable-disable .list .wait", "pcmk.stonith.update",
	"pcmk.stonith.history.cleanup", "pcmk.stonith.history.show", "pcmk.stonith.history.update",
	"pcmk.stonith.levels .add-remove-devices-list .add-with-id .clear .config.output-formats .node-attr .node-regexp .verify",
	"pcmk.tag .output-formats .resources", "pcs.cfg-in-file.cib", "pcs.yes-to-confirm-commands",
	"resource-agents.describe", "resource-agents.list .detailed", "resource-agents.ocf.version-1-0", "resource-agents.ocf.version-1-1", "resource-agents.self-validation",
	"stonith-agents.describe", "stonith-agents.list .detailed", "stonith-agents.ocf.version-1-0", "stonith-agents.ocf.version-1-1",
	"status.corosync.membership", "status.pcmk.query.resource", "status.pcmk.wait", "status.pcmk.xml",
	"status.pcmk.resources.hide-inactive", "status.pcmk.resources.id", "status.pcmk.resources.node",
}

const defaultsCapabilities = ".config.output-formats .multiple .rule .rule-rsc-op .rule.hide-expired .rule.node-attr-type-number .rule.pcmk3-date-options"

// printVersion prints the version, and with --full the capabilities on a second line.
func (s *shell) printVersion() {
	s.print("%s\n", layoutVersion)
	if !s.opt.has("full") {
		return
	}
	var ids []string
	for _, entry := range capabilities {
		words := strings.Fields(entry)
		ids = append(ids, words[0])
		for _, suffix := range words[1:] {
			ids = append(ids, words[0]+suffix)
		}
	}
	slices.Sort(ids)
	s.print("%s\n", strings.Join(ids, " "))
}
