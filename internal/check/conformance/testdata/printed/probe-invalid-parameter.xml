<cib have-quorum="1" dc-uuid="2" execution-date="1700000100" validate-with="pacemaker-4.0" crm_feature_set="3.20.0" admin_epoch="0" epoch="1" num_updates="0">
<configuration>
<crm_config>
<cluster_property_set id="o">
<nvpair id="oo" name="stonith-enabled" value="true"/>
<nvpair id="oc" name="concurrent-fencing" value="true"/>
</cluster_property_set>
</crm_config>
<nodes>
<node id="1" uname="n1"/>
<node id="2" uname="n2"/>
</nodes>
<resources>
<primitive id="fence" class="stonith" type="fence_xvm"/>
<primitive id="a" class="ocf" provider="pacemaker" type="Dummy">
<meta_attributes id="i">
<nvpair id="ii" name="priority" value="0"/>
</meta_attributes>
<operations>
<op id="a-probe" name="monitor" interval="0"/>
</operations>
</primitive>
<primitive id="b" class="ocf" provider="pacemaker" type="Dummy"/>
</resources>
<constraints/>
</configuration>
<status>
<node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
<transient_attributes id="1">
<instance_attributes id="s1">
<nvpair id="s1m" name="master-a" value="5"/>
<nvpair id="f" name="fail-count-a#monitor_0" value="1"/>
<nvpair id="l" name="last-failure-a#monitor_0" value="1700000000"/>
</instance_attributes>
</transient_attributes>
<lrm id="1">
<lrm_resources>
<lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="a_last_0" operation_key="a_monitor_0" operation="monitor" transition-key="2:1:7:12345678-1234-1234-1234-123456789012" transition-magic="0:2;2:1:7:12345678-1234-1234-1234-123456789012" on_node="n1" call-id="2" rc-code="2" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="a_last_failure_0" operation_key="a_monitor_0" operation="monitor" transition-key="2:1:7:12345678-1234-1234-1234-123456789012" transition-magic="0:2;2:1:7:12345678-1234-1234-1234-123456789012" on_node="n1" call-id="2" rc-code="2" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="b_last_0" operation_key="b_monitor_0" operation="monitor" transition-key="1:1:7:12345678-1234-1234-1234-123456789012" transition-magic="0:7;1:1:7:12345678-1234-1234-1234-123456789012" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
</lrm_resources>
</lrm>
</node_state>
<node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
<transient_attributes id="2">
<instance_attributes id="s2">
<nvpair id="s2m" name="master-a" value="5"/>
</instance_attributes>
</transient_attributes>
<lrm id="2">
<lrm_resources>
<lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="a_last_0" operation_key="a_monitor_0" operation="monitor" transition-key="1:1:7:12345678-1234-1234-1234-123456789012" transition-magic="0:7;1:1:7:12345678-1234-1234-1234-123456789012" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="b_last_0" operation_key="b_monitor_0" operation="monitor" transition-key="1:1:7:12345678-1234-1234-1234-123456789012" transition-magic="0:7;1:1:7:12345678-1234-1234-1234-123456789012" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
</lrm_resources>
</lrm>
</node_state>
</status>
</cib>
