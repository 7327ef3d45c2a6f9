<cib have-quorum="1" dc-uuid="1" execution-date="1700000000" validate-with="pacemaker-4.0" admin_epoch="0" epoch="1" num_updates="0" crm_feature_set="3.20.0">
  <configuration>
    <crm_config>
      <cluster_property_set id="m--cluster_property_set"/>
    </crm_config>
    <nodes>
      <node id="2" uname="n2"/>
      <node id="3" uname="n3"/>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_xvm"/>
      <bundle id="b">
        <podman image="i" replicas="2"/>
        <network ip-range-start="192.0.2.20"/>
        <primitive id="b0" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="b0-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
      </bundle>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fence" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="15:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;15:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b-ip-192.0.2.20" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="b-ip-192.0.2.20_last_0" operation_key="b-ip-192.0.2.20_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="17:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;17:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="1efb3e3b290651abb1ff2f3ec3cfe756"/>
          </lrm_resource>
          <lrm_resource id="b-podman-0" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="b-podman-0_last_0" operation_key="b-podman-0_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="18:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;18:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="e162757d3bca9c5167f06ba2bcc78e3f"/>
          </lrm_resource>
          <lrm_resource id="b-ip-192.0.2.21" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="b-ip-192.0.2.21_last_0" operation_key="b-ip-192.0.2.21_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="20:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;20:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="eadc71421c0891504e509a774a508d2c"/>
          </lrm_resource>
          <lrm_resource id="b-0" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="b-0_last_0" operation_key="b-0_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="19:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;19:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="1aceebfba0362e175b81899bc4b646eb"/>
          </lrm_resource>
          <lrm_resource id="b-1" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="b-1_last_0" operation_key="b-1_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="22:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:1;22:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="1" rc-code="1" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="af116882160745c2be53205f4a053c3c"/>
            <lrm_rsc_op id="b-1_last_failure_0" operation_key="b-1_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="22:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:1;22:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="1" rc-code="1" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="af116882160745c2be53205f4a053c3c"/>
          </lrm_resource>
          <lrm_resource id="b-podman-1" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="b-podman-1_last_0" operation_key="b-podman-1_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="18:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;18:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="6849a4ae3e8dec5d56a00b477dfda874"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="m-status-2-fail-count-b-1.monitor_0" name="fail-count-b-1#monitor_0" value="INFINITY"/>
          <nvpair id="m-status-2-last-failure-b-1.monitor_0" name="last-failure-b-1#monitor_0" value="1700000000"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="fence" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="29:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;29:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b-ip-192.0.2.20" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="b-ip-192.0.2.20_last_0" operation_key="b-ip-192.0.2.20_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="46:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;46:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="1efb3e3b290651abb1ff2f3ec3cfe756"/>
            <lrm_rsc_op id="b-ip-192.0.2.20_monitor_60000" operation_key="b-ip-192.0.2.20_monitor_60000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="47:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;47:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="3" rc-code="0" op-status="0" interval="60000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="6e227adc01c0df9f44d1c6e6db0118d4"/>
          </lrm_resource>
          <lrm_resource id="b-podman-0" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="b-podman-0_last_0" operation_key="b-podman-0_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="48:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;48:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="e162757d3bca9c5167f06ba2bcc78e3f"/>
            <lrm_rsc_op id="b-podman-0_monitor_60000" operation_key="b-podman-0_monitor_60000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="49:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;49:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="3" rc-code="0" op-status="0" interval="60000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="5924fd90c5a0f37643852eae9dd16d43"/>
          </lrm_resource>
          <lrm_resource id="b-ip-192.0.2.21" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="b-ip-192.0.2.21_last_0" operation_key="b-ip-192.0.2.21_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="34:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;34:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="eadc71421c0891504e509a774a508d2c"/>
          </lrm_resource>
          <lrm_resource id="b-podman-1" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="b-podman-1_last_0" operation_key="b-podman-1_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="35:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;35:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="6849a4ae3e8dec5d56a00b477dfda874"/>
          </lrm_resource>
          <lrm_resource id="b-0" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="b-0_last_0" operation_key="b-0_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="50:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;50:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="1aceebfba0362e175b81899bc4b646eb"/>
            <lrm_rsc_op id="b-0_monitor_30000" operation_key="b-0_monitor_30000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="51:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;51:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="3" rc-code="0" op-status="0" interval="30000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="c73e0c07f96600d03f60690be44ed2dd"/>
          </lrm_resource>
          <lrm_resource id="b-1" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="b-1_last_0" operation_key="b-1_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="36:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;36:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="af116882160745c2be53205f4a053c3c"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="b-0" uname="b-0" remote_node="true" crm-debug-origin="crm_simulate">
      <lrm id="b-0">
        <lrm_resources>
          <lrm_resource id="b0" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b0_last_0" operation_key="b0_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="62:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;62:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="b-0" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b0_monitor_10000" operation_key="b0_monitor_10000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="63:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;63:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="b-0" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="b-1" uname="b-1" remote_node="true" crm-debug-origin="crm_simulate">
      <lrm id="b-1">
        <lrm_resources>
          <lrm_resource id="b0" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b0_last_0" operation_key="b0_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="64:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;64:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="b-1" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b0_monitor_10000" operation_key="b0_monitor_10000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="65:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;65:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="b-1" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
