<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="1" admin_epoch="0" have-quorum="1" dc-uuid="1">
<configuration>
<crm_config><cluster_property_set id="o"><nvpair id="o-s" name="stonith-enabled" value="true"/></cluster_property_set></crm_config>
<nodes>
<node id="1" uname="node1"/>
<node id="2" uname="node2"/>
<node id="3" uname="node3"/></nodes>
<resources>
<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>
<clone id="kept"><meta_attributes id="kept-m"><nvpair id="kept-m-1" name="is-managed" value="false"/></meta_attributes>
<primitive id="k" class="ocf" provider="pacemaker" type="Dummy"/></clone>
<clone id="one"><meta_attributes id="one-m"><nvpair id="one-m-1" name="clone-max" value="1"/></meta_attributes>
<group id="g">
<primitive id="x" class="ocf" provider="pacemaker" type="Dummy"/>
<primitive id="y" class="ocf" provider="pacemaker" type="Dummy"/></group></clone>
<group id="half">
<primitive id="up" class="ocf" provider="pacemaker" type="Dummy"/>
<primitive id="off" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="off-m"><nvpair id="off-m-1" name="target-role" value="Stopped"/></meta_attributes></primitive></group>
<primitive id="probed" class="ocf" provider="pacemaker" type="Dummy"/></resources>
<constraints></constraints>
</configuration>
<status>
<node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
<transient_attributes id="1"><instance_attributes id="t"><nvpair id="t-1" name="fail-count-gone#monitor_10000" value="3"/><nvpair id="t-2" name="fail-count-probed#monitor_10000" value="2"/></instance_attributes></transient_attributes>
<lrm id="1">
<lrm_resources>
<lrm_resource id="x" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="x_last_0" operation_key="x_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;2:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795000400" exec-time="10" queue-time="0"/>
<lrm_rsc_op id="x_monitor_20000" operation_key="x_monitor_20000" operation="monitor" crm_feature_set="3.16.1" transition-key="1:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="-1:193;1:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node1" call-id="-1" rc-code="193" op-status="-1" interval="20000" last-rc-change="1990000000" exec-time="10" queue-time="0"/></lrm_resource>
<lrm_resource id="y" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="y_last_0" operation_key="y_start_0" operation="start" crm_feature_set="3.16.1" transition-key="3:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;3:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node1" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1795000400" exec-time="10" queue-time="0"/></lrm_resource>
<lrm_resource id="gone" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="gone_last_0" operation_key="gone_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="5:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:7;5:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node1" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1795000400" exec-time="10" queue-time="0"/></lrm_resource>
<lrm_resource id="probed" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="probed_last_0" operation_key="probed_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="5:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:7;5:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node1" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1795000400" exec-time="10" queue-time="0"/></lrm_resource>
<lrm_resource id="up" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="up_last_0" operation_key="up_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;2:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795000400" exec-time="10" queue-time="0"/></lrm_resource></lrm_resources></lrm></node_state>
<node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
<lrm id="2">
<lrm_resources>
<lrm_resource id="x" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="x_last_0" operation_key="x_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="5:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:7;5:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node1" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1795000400" exec-time="10" queue-time="0"/></lrm_resource>
<lrm_resource id="y" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="y_last_0" operation_key="y_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="5:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:7;5:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node1" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1795000400" exec-time="10" queue-time="0"/></lrm_resource>
<lrm_resource id="left" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="left_last_0" operation_key="left_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;2:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795000400" exec-time="10" queue-time="0"/></lrm_resource></lrm_resources></lrm></node_state>
<node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
<lrm id="3">
<lrm_resources></lrm_resources></lrm></node_state>
<node_state id="far" uname="far" remote_node="true" in_ccm="true">
<lrm id="far">
<lrm_resources>
<lrm_resource id="k" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="k_last_0" operation_key="k_start_0" operation="start" crm_feature_set="3.16.1" transition-key="9:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;9:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node1" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1795000400" exec-time="10" queue-time="0"/></lrm_resource></lrm_resources></lrm></node_state>
</status>
</cib>
