<cib have-quorum="1" dc-uuid="1" execution-date="1700000000" validate-with="pacemaker-4.0" admin_epoch="0" epoch="1" num_updates="0" crm_feature_set="3.20.0">
  <configuration>
    <crm_config>
      <cluster_property_set id="m--cluster_property_set"/>
    </crm_config>
    <nodes>
      <node id="3" uname="n3">
        <instance_attributes id="m-3-instance_attributes"/>
      </node>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_xvm"/>
      <group id="a">
        <primitive id="a3" class="ocf" provider="pacemaker" type="Dummy">
          <instance_attributes id="m-a3-instance_attributes"/>
          <meta_attributes id="m-a3-meta_attributes"/>
          <operations>
            <op id="a3-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
      </group>
      <bundle id="b">
        <meta_attributes id="m-b-meta_attributes">
          <nvpair id="m-m-b-meta_attributes-is-managed" name="is-managed" value="false"/>
        </meta_attributes>
        <podman image="i" replicas="1"/>
        <network ip-range-start="192.0.2.20"/>
      </bundle>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="fence" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="15:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;15:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a3_last_0" operation_key="a3_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="18:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;18:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b-ip-192.0.2.20" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="b-ip-192.0.2.20_last_0" operation_key="b-ip-192.0.2.20_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="40:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;40:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="1efb3e3b290651abb1ff2f3ec3cfe756"/>
            <lrm_rsc_op id="b-ip-192.0.2.20_monitor_60000" operation_key="b-ip-192.0.2.20_monitor_60000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="41:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;41:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="3" rc-code="0" op-status="0" interval="60000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="6e227adc01c0df9f44d1c6e6db0118d4"/>
          </lrm_resource>
          <lrm_resource id="b-podman-0" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="b-podman-0_last_0" operation_key="b-podman-0_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="27:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;27:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="0e6f7e1ea9bc0ca3c4f822e5f5097046"/>
            <lrm_rsc_op id="b-podman-0_monitor_60000" operation_key="b-podman-0_monitor_60000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="6" rc-code="0" op-status="0" interval="60000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="3cdecea179786428ae31bb10b805a65a"/>
          </lrm_resource>
          <lrm_resource id="b-0" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="b-0_last_0" operation_key="b-0_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="29:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;29:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="1aceebfba0362e175b81899bc4b646eb"/>
            <lrm_rsc_op id="b-0_monitor_30000" operation_key="b-0_monitor_30000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n3" call-id="6" rc-code="0" op-status="0" interval="30000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="c73e0c07f96600d03f60690be44ed2dd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="b-0" uname="b-0" remote_node="true" crm-debug-origin="crm_simulate">
      <lrm id="b-0">
        <lrm_resources/>
      </lrm>
      <transient_attributes id="b-0">
        <instance_attributes id="status-b-0">
          <nvpair id="m-status-b-0-fail-count-b0.monitor_10000" name="fail-count-b0#monitor_10000" value="1"/>
          <nvpair id="m-status-b-0-last-failure-b0.monitor_10000" name="last-failure-b0#monitor_10000" value="1700000000"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
