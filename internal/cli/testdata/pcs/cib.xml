<cib validate-with="pacemaker-4.0" crm_feature_set="3.16.2" admin_epoch="0" epoch="5" num_updates="44" have-quorum="1" dc-uuid="1">
 <configuration>
  <crm_config>
   <cluster_property_set id="cib-bootstrap-options">
    <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="walk" />
    <nvpair id="cib-bootstrap-options-batch-limit" name="batch-limit" value="10" />
   </cluster_property_set>
  </crm_config>
  <nodes>
   <node id="1" uname="n1">
    <instance_attributes id="nodes-1">
     <nvpair id="nodes-1-site" name="site" value="east" />
    </instance_attributes>
    <utilization id="nodes-1-utilization">
     <nvpair id="nodes-1-utilization-cpu" name="cpu" value="4" />
    </utilization>
   </node>
   <node id="2" uname="n2" />
  </nodes>
  <resources>
   <primitive id="a" class="ocf" provider="walk" type="Plain">
    <instance_attributes id="a-instance_attributes">
     <nvpair id="a-instance_attributes-fake" name="fake" value="1" />
     <nvpair id="a-instance_attributes-state" name="state" value="/a" />
    </instance_attributes>
    <meta_attributes id="a-meta_attributes">
     <nvpair id="a-meta_attributes-priority" name="priority" value="5" />
    </meta_attributes>
    <operations>
     <op id="a-monitor-interval-10s" name="monitor" interval="10s" timeout="20s" />
     <op id="a-start-interval-0s" name="start" interval="0s" timeout="20s" />
    </operations>
   </primitive>
   <primitive id="b" class="ocf" provider="walk" type="Plain" />
   <primitive id="off" class="ocf" provider="walk" type="Plain">
    <meta_attributes id="off-meta_attributes">
     <nvpair id="off-meta_attributes-target-role" name="target-role" value="Stopped" />
    </meta_attributes>
   </primitive>
   <primitive id="s" class="ocf" provider="walk" type="Roles">
    <operations>
     <op id="s-monitor-interval-10s" name="monitor" interval="10s" timeout="20s" role="Promoted" />
     <op id="s-monitor-interval-11s" name="monitor" interval="11s" role="Unpromoted" />
    </operations>
   </primitive>
   <group id="g">
    <primitive id="g1" class="ocf" provider="walk" type="Plain" />
    <primitive id="g2" class="ocf" provider="walk" type="Plain" />
   </group>
   <group id="one">
    <primitive id="only" class="ocf" provider="walk" type="Plain" />
   </group>
   <clone id="c-clone">
    <primitive id="c" class="ocf" provider="walk" type="Plain" />
   </clone>
   <clone id="cg-clone">
    <group id="cg">
     <primitive id="cg1" class="ocf" provider="walk" type="Plain" />
     <primitive id="cg2" class="ocf" provider="walk" type="Plain" />
    </group>
   </clone>
   <clone id="p-clone">
    <primitive id="p" class="ocf" provider="walk" type="Roles" />
    <meta_attributes id="p-clone-meta_attributes">
     <nvpair id="p-clone-meta_attributes-promotable" name="promotable" value="true" />
    </meta_attributes>
   </clone>
   <primitive id="f1" class="stonith" type="fence_walk">
    <instance_attributes id="f1-instance_attributes">
     <nvpair id="f1-instance_attributes-pcmk-host-list" name="pcmk-host-list" value="n1" />
    </instance_attributes>
   </primitive>
   <primitive id="f2" class="stonith" type="fence_walk" />
  </resources>
  <constraints>
   <rsc_location id="l1" rsc="a" node="n1" score="100" />
   <rsc_location id="l2" rsc="b">
    <rule id="l2-rule" score="50" boolean-op="and">
     <expression id="l2-e1" attribute="site" operation="eq" value="east" />
     <date_expression id="l2-e2" operation="gt" start="2020-01-01" />
    </rule>
   </rsc_location>
   <rsc_location id="old" rsc="b">
    <rule id="old-rule" score="-INFINITY">
     <date_expression id="old-e" operation="lt" end="2020-01-01" />
    </rule>
   </rsc_location>
   <rsc_location id="lp" rsc="p-clone" role="Promoted" node="n1" score="10" />
   <rsc_order id="o1" first="a" first-action="start" then="b" then-action="start" />
   <rsc_colocation id="c1" rsc="b" with-rsc="a" score="INFINITY" />
   <rsc_order id="o2" kind="Optional">
    <resource_set id="o2-set" sequential="true">
     <resource_ref id="g" />
     <resource_ref id="c-clone" />
    </resource_set>
   </rsc_order>
   <rsc_ticket id="t1" ticket="T" rsc="off" loss-policy="stop" />
  </constraints>
  <fencing-topology>
   <fencing-level id="fl1" index="1" target="n1" devices="f1" />
   <fencing-level id="fl2" index="2" target-pattern="n.*" devices="f1,f2" />
  </fencing-topology>
  <rsc_defaults>
   <meta_attributes id="rd">
    <nvpair id="rd-resource-stickiness" name="resource-stickiness" value="1" />
   </meta_attributes>
  </rsc_defaults>
  <op_defaults>
   <meta_attributes id="od">
    <nvpair id="od-timeout" name="timeout" value="30s" />
   </meta_attributes>
  </op_defaults>
  <alerts>
   <alert id="al" path="/bin/true">
    <recipient id="rc" value="x" />
   </alert>
  </alerts>
  <acls>
   <acl_role id="ro">
    <acl_permission id="ro-read" kind="read" xpath="/cib" />
   </acl_role>
   <acl_role id="rw" />
   <acl_target id="ann">
    <role id="ro" />
   </acl_target>
   <acl_group id="staff">
    <role id="ro" />
   </acl_group>
  </acls>
  <tags>
   <tag id="both">
    <obj_ref id="a" />
    <obj_ref id="b" />
   </tag>
  </tags>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="1">
    <instance_attributes id="status-1">
     <nvpair id="status-1-master-p" name="master-p" value="9" />
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="a" class="ocf" provider="walk" type="Plain">
      <lrm_rsc_op id="a_last_0" operation="start" crm_feature_set="3.20.0" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="2791fa516788fb9f83261bfe0d53ffbf" />
      <lrm_rsc_op id="a_monitor_10000" operation="monitor" crm_feature_set="3.20.0" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="3" rc-code="0" op-status="0" interval="10000" op-digest="16e1252fc2782096b1fb646058ceeede" />
     </lrm_resource>
     <lrm_resource id="b" class="ocf" provider="walk" type="Plain">
      <lrm_rsc_op id="b_last_0" operation="start" crm_feature_set="3.20.0" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
     </lrm_resource>
     <lrm_resource id="only" class="ocf" provider="walk" type="Plain">
      <lrm_rsc_op id="only_last_0" operation="start" crm_feature_set="3.20.0" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
     </lrm_resource>
     <lrm_resource id="c" class="ocf" provider="walk" type="Plain">
      <lrm_rsc_op id="c_last_0" operation="start" crm_feature_set="3.20.0" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
     </lrm_resource>
     <lrm_resource id="cg1" class="ocf" provider="walk" type="Plain">
      <lrm_rsc_op id="cg1_last_0" operation="start" crm_feature_set="3.20.0" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
     </lrm_resource>
     <lrm_resource id="cg2" class="ocf" provider="walk" type="Plain">
      <lrm_rsc_op id="cg2_last_0" operation="start" crm_feature_set="3.20.0" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
     </lrm_resource>
     <lrm_resource id="p" class="ocf" provider="walk" type="Roles">
      <lrm_rsc_op id="p_last_0" operation="promote" crm_feature_set="3.20.0" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="3" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
     </lrm_resource>
     <lrm_resource id="f1" class="stonith" type="fence_walk">
      <lrm_rsc_op id="f1_last_0" operation="start" crm_feature_set="3.20.0" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="e05066675730eeabd1dc87c4455a6f2b" />
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="2">
    <instance_attributes id="status-2">
     <nvpair id="status-2-master-p" name="master-p" value="8" />
    </instance_attributes>
   </transient_attributes>
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="s" class="ocf" provider="walk" type="Roles">
      <lrm_rsc_op id="s_last_0" operation="start" crm_feature_set="3.20.0" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
     </lrm_resource>
     <lrm_resource id="g1" class="ocf" provider="walk" type="Plain">
      <lrm_rsc_op id="g1_last_0" operation="start" crm_feature_set="3.20.0" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
     </lrm_resource>
     <lrm_resource id="g2" class="ocf" provider="walk" type="Plain">
      <lrm_rsc_op id="g2_last_0" operation="start" crm_feature_set="3.20.0" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
     </lrm_resource>
     <lrm_resource id="c" class="ocf" provider="walk" type="Plain">
      <lrm_rsc_op id="c_last_0" operation="start" crm_feature_set="3.20.0" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
     </lrm_resource>
     <lrm_resource id="cg1" class="ocf" provider="walk" type="Plain">
      <lrm_rsc_op id="cg1_last_0" operation="start" crm_feature_set="3.20.0" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
     </lrm_resource>
     <lrm_resource id="cg2" class="ocf" provider="walk" type="Plain">
      <lrm_rsc_op id="cg2_last_0" operation="start" crm_feature_set="3.20.0" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
     </lrm_resource>
     <lrm_resource id="p" class="ocf" provider="walk" type="Roles">
      <lrm_rsc_op id="p_last_0" operation="start" crm_feature_set="3.20.0" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
     </lrm_resource>
     <lrm_resource id="f2" class="stonith" type="fence_walk">
      <lrm_rsc_op id="f2_last_0" operation="start" crm_feature_set="3.20.0" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
