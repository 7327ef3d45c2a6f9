<?xml version="1.0"?>
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="39" num_updates="12" admin_epoch="0" cib-last-written="Sat Nov 21 11:12:54 2026" update-origin="node1" update-client="cibadmin" update-user="root" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o-st" name="stonith-enabled" value="false"/>
        <nvpair id="o-ci" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-color" name="color" value="red"/>
        </instance_attributes>
        <utilization id="nodes-1-utilization">
          <nvpair id="nodes-1-utilization-cpu" name="cpu" value="4"/>
        </utilization>
      </node>
      <node id="2" uname="node2"/>
      <node id="3" uname="node3"/>
    </nodes>
    <resources>
      <primitive id="d1" class="ocf" provider="heartbeat" type="Dummy">
        <instance_attributes id="d1-ia">
          <nvpair id="d1-ia-fake" name="fake" value="three"/>
        </instance_attributes>
        <operations>
          <op id="d1-monitor-10s" name="monitor" interval="10s" timeout="20s"/>
        </operations>
        <meta_attributes id="d1-ma">
          <nvpair id="d1-ma-mt" name="migration-threshold" value="3"/>
        </meta_attributes>
        <utilization id="d1-u">
          <nvpair id="d1-u-cpu" name="cpu" value="2"/>
        </utilization>
      </primitive>
      <primitive id="d2n" class="ocf" provider="heartbeat" type="Dummy">
        <meta_attributes id="d2-ma">
          <nvpair id="d2-ma-tr" name="target-role" value="Stopped"/>
        </meta_attributes>
      </primitive>
      <template id="tm" class="ocf" provider="pacemaker" type="Dummy">
        <instance_attributes id="tm-ia">
          <nvpair id="tm-ia-fake" name="fake" value="tmpl"/>
        </instance_attributes>
      </template>
      <primitive id="t1" template="tm"/>
      <group id="g1">
        <meta_attributes id="g1-ma">
          <nvpair id="g1-ma-p" name="priority" value="7"/>
        </meta_attributes>
        <primitive id="d3" class="ocf" provider="pacemaker" type="Dummy"/>
        <primitive id="d4" class="ocf" provider="pacemaker" type="Dummy"/>
      </group>
      <clone id="cl1">
        <meta_attributes id="cl1-ma">
          <nvpair id="cl1-ma-i" name="interleave" value="true"/>
        </meta_attributes>
        <primitive id="dc" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
      <clone id="ms1">
        <meta_attributes id="ms1-ma">
          <nvpair id="ms1-ma-p" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="s1" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="s1-m1" name="monitor" interval="10s" role="Promoted"/>
            <op id="s1-m2" name="monitor" interval="11s" role="Unpromoted"/>
          </operations>
        </primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="l1" rsc="d1" node="node2" score="100"/>
      <rsc_location id="cli-prefer-d1" rsc="d1" role="Started" node="node3" score="INFINITY"/>
      <rsc_location id="cli-ban-d1-on-node1" rsc="d1" role="Started">
        <rule id="r-x" score="-INFINITY" boolean-op="and">
          <expression id="r-x-e" attribute="#uname" operation="eq" value="node1"/>
          <date_expression id="r-x-d" operation="lt" end="2026-01-01 00:00:00Z"/>
        </rule>
      </rsc_location>
      <rsc_location id="lr" rsc="d3">
        <rule id="lr-r" score="50" boolean-op="and">
          <expression id="lr-e" attribute="#uname" operation="eq" value="node1"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="c1" score="INFINITY" rsc="d2n" with-rsc="d1"/>
      <rsc_colocation id="c2" score="100" rsc="g1" with-rsc="d2n"/>
      <rsc_order id="o1" kind="Mandatory" first="d1" then="d2n"/>
      <rsc_ticket id="k1" rsc="d1" ticket="tick" loss-policy="stop"/>
      <rsc_location id="ld" rsc="cl1">
        <rule id="ld-r" score="-INFINITY" boolean-op="and">
          <date_expression id="ld-d" operation="gt" start="2030-01-01"/>
        </rule>
      </rsc_location>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair id="rsc-options-rs" name="resource-stickiness" value="10"/>
      </meta_attributes>
    </rsc_defaults>
    <tags>
      <tag id="tg">
        <obj_ref id="d1"/>
        <obj_ref id="d2n"/>
      </tag>
    </tags>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" crm-debug-origin="x" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-master-s1" name="master-s1" value="10"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="d1" type="Dummy" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="5:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:7;5:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node1" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1795000005" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d3" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="d3_last_0" operation_key="d3_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;6:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node1" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1795000006" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d4" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="d4_last_0" operation_key="d4_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="7:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;7:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node1" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1795000007" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="dc" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="dc_last_0" operation_key="dc_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;8:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node1" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1795000008" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="s1" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="s1_last_0" operation_key="s1_promote_0" operation="promote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="9:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;9:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node1" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1795000009" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="s1_monitor_10000" operation_key="s1_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="10:1:8:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:8;10:1:8:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node1" call-id="10" rc-code="8" op-status="0" interval="10000" last-rc-change="1795000010" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" crm-debug-origin="x" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-master-s1" name="master-s1" value="5"/>
          <nvpair id="status-2-fc" name="fail-count-t1#monitor_0" value="1"/>
          <nvpair id="status-2-lf" name="last-failure-t1#monitor_0" value="1795000017"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="d1" type="Dummy" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;11:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node2" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1795000011" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d1_monitor_10000" operation_key="d1_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;12:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node2" call-id="12" rc-code="0" op-status="0" interval="10000" last-rc-change="1795000012" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="dc" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="dc_last_0" operation_key="dc_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="13:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;13:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node2" call-id="13" rc-code="0" op-status="0" interval="0" last-rc-change="1795000013" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="s1" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="s1_last_0" operation_key="s1_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="14:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;14:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node2" call-id="14" rc-code="0" op-status="0" interval="0" last-rc-change="1795000014" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="s1_monitor_11000" operation_key="s1_monitor_11000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="15:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;15:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node2" call-id="15" rc-code="0" op-status="0" interval="11000" last-rc-change="1795000015" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="t1" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="t1_last_0" operation_key="t1_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="16:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;16:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node2" call-id="16" rc-code="0" op-status="0" interval="0" last-rc-change="1795000016" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="t1_last_failure_0" operation_key="t1_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="17:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:1;17:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" exit-reason="it broke" on_node="node2" call-id="17" rc-code="1" op-status="0" interval="0" last-rc-change="1795000017" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" crm-debug-origin="x" join="member" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-master-s1" name="master-s1" value="5"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="d1" type="Dummy" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="18:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;18:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node3" call-id="18" rc-code="0" op-status="0" interval="0" last-rc-change="1795000018" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="dc" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="dc_last_0" operation_key="dc_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="19:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;19:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node3" call-id="19" rc-code="0" op-status="0" interval="0" last-rc-change="1795000019" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="s1" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="s1_last_0" operation_key="s1_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="20:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;20:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node3" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1795000020" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="s1_monitor_11000" operation_key="s1_monitor_11000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="21:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;21:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" on_node="node3" call-id="21" rc-code="0" op-status="0" interval="11000" last-rc-change="1795000021" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <tickets>
      <ticket_state id="tick" granted="true" last-granted="1795000000" standby="false"/>
    </tickets>
  </status>
</cib>
