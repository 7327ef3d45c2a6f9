<cib have-quorum="1" dc-uuid="1" execution-date="1700000000" validate-with="pacemaker-4.0" admin_epoch="0" epoch="1" num_updates="0" crm_feature_set="3.20.0">
  <configuration>
    <crm_config>
      <cluster_property_set id="m--cluster_property_set"/>
    </crm_config>
    <nodes>
      <node id="1" uname="n1">
        <instance_attributes id="m-1-instance_attributes">
          <nvpair id="m-m-1-instance_attributes-rack" name="rack" value="0"/>
        </instance_attributes>
      </node>
      <node id="2" uname="n2">
        <instance_attributes id="m-2-instance_attributes">
          <nvpair id="m-m-2-instance_attributes-rack" name="rack" value="0"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_xvm"/>
      <group id="b">
        <primitive id="b2" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="b2-monitor" name="monitor" interval="10s"/>
            <op id="b2-start" name="start" interval="0"/>
            <op id="b2-stop" name="stop" interval="0"/>
          </operations>
        </primitive>
        <primitive id="b3" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="b3-monitor" name="monitor" interval="10s"/>
            <op id="b3-start" name="start" interval="0"/>
            <op id="b3-stop" name="stop" interval="0"/>
          </operations>
        </primitive>
      </group>
      <clone id="c">
        <meta_attributes id="m-c-meta_attributes">
          <nvpair id="m-m-c-meta_attributes-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="c0" class="ocf" provider="pacemaker" type="Stateful">
          <instance_attributes id="m-c0-instance_attributes"/>
          <operations>
            <op id="c0-monitor" name="monitor" interval="10s"/>
            <op id="c0-start" name="start" interval="0"/>
            <op id="c0-stop" name="stop" interval="0"/>
            <op id="c0-promoted" name="monitor" interval="9s" role="Promoted"/>
          </operations>
        </primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_colocation id="c-b-with" rsc="c" with-rsc="b" rsc-role="Promoted" node-attribute="rack" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="m-status-1-master-c0" name="master-c0" value="1000"/>
          <nvpair id="m-status-1-master-a0" name="master-a0" value="10"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fence" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="25:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;25:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b2_last_0" operation_key="b2_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="4:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;4:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b3_last_0" operation_key="b3_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="5:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;5:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c0" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="c0_last_0" operation_key="c0_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="56:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;56:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c0_monitor_10000" operation_key="c0_monitor_10000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="57:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;57:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="m-status-2-master-a0" name="master-a0" value="10"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fence" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="7:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;7:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b2_last_0" operation_key="b2_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="45:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;45:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b2_monitor_10000" operation_key="b2_monitor_10000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="46:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;46:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b3_last_0" operation_key="b3_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="47:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;47:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b3_monitor_10000" operation_key="b3_monitor_10000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="48:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;48:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="c0" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="c0_last_0" operation_key="c0_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="60:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;60:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c0_monitor_10000" operation_key="c0_monitor_10000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="61:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;61:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
