<cib have-quorum="1" dc-uuid="1" execution-date="1700000000" validate-with="pacemaker-4.0" admin_epoch="0" epoch="1" num_updates="0" crm_feature_set="3.20.0">
  <configuration>
    <crm_config>
      <cluster_property_set id="m--cluster_property_set"/>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_xvm"/>
      <bundle id="c">
        <podman image="i" replicas="3" promoted-max="1"/>
        <network ip-range-start="192.0.2.30"/>
        <primitive id="c0" class="ocf" provider="pacemaker" type="Stateful">
          <meta_attributes id="m-c0-meta_attributes">
            <nvpair id="m-m-c0-meta_attributes-container-attribute-target" name="container-attribute-target" value="host"/>
          </meta_attributes>
          <operations>
            <op id="c0-monitor" name="monitor" interval="10s"/>
            <op id="c0-promoted" name="monitor" interval="9s" role="Promoted"/>
          </operations>
        </primitive>
      </bundle>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fence" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="12:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;12:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c-ip-192.0.2.30" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="c-ip-192.0.2.30_last_0" operation_key="c-ip-192.0.2.30_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="135:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;135:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="798ce8463eb24f2d7a37acdf65840b74"/>
            <lrm_rsc_op id="c-ip-192.0.2.30_monitor_60000" operation_key="c-ip-192.0.2.30_monitor_60000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="136:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;136:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="3" rc-code="0" op-status="0" interval="60000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="aea486fff651ba89e94253c3f81375d3"/>
          </lrm_resource>
          <lrm_resource id="c-podman-0" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="c-podman-0_last_0" operation_key="c-podman-0_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="137:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;137:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="46adfc60d15a039a8444ef03df2ccd57"/>
            <lrm_rsc_op id="c-podman-0_monitor_60000" operation_key="c-podman-0_monitor_60000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="138:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;138:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="3" rc-code="0" op-status="0" interval="60000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="ef8d82ba607bf0079fdc9932de4e89b4"/>
          </lrm_resource>
          <lrm_resource id="c-ip-192.0.2.31" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="c-ip-192.0.2.31_last_0" operation_key="c-ip-192.0.2.31_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="20:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;20:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="a99544ad4dc109ddaa7d562e950fddf4"/>
          </lrm_resource>
          <lrm_resource id="c-podman-1" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="c-podman-1_last_0" operation_key="c-podman-1_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="21:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;21:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="de48d2c7f41210a5e3e17cf66b0ef6fd"/>
          </lrm_resource>
          <lrm_resource id="c-ip-192.0.2.32" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="c-ip-192.0.2.32_last_0" operation_key="c-ip-192.0.2.32_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="23:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;23:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="adfae581b090da0a66d4a970a5864180"/>
          </lrm_resource>
          <lrm_resource id="c-podman-2" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="c-podman-2_last_0" operation_key="c-podman-2_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="24:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;24:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f5f07f05c0f26cf840d1226038b02aeb"/>
          </lrm_resource>
          <lrm_resource id="c-0" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="c-0_last_0" operation_key="c-0_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="139:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;139:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="3db18ca538bfe0aef22a18fbcb89ed5c"/>
            <lrm_rsc_op id="c-0_monitor_30000" operation_key="c-0_monitor_30000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="140:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;140:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="3" rc-code="0" op-status="0" interval="30000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="e9a46ae99b9b52bd9a3ae1b7cac3c0cc"/>
          </lrm_resource>
          <lrm_resource id="c-1" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="c-1_last_0" operation_key="c-1_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="22:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;22:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="e08fdb57acb87188bd0735ba18925c01"/>
          </lrm_resource>
          <lrm_resource id="c-2" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="c-2_last_0" operation_key="c-2_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="25:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;25:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="1e66c358d9e4409675415f0eeb53e635"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="m-status-1-master-c0" name="master-c0" value="10"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="c-0" uname="c-0" remote_node="true" crm-debug-origin="crm_simulate">
      <lrm id="c-0">
        <lrm_resources>
          <lrm_resource id="c0" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="c0_last_0" operation_key="c0_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="160:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;160:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="c-0" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c0_monitor_10000" operation_key="c0_monitor_10000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="161:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;161:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="c-0" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="c-1" uname="c-1" remote_node="true" crm-debug-origin="crm_simulate">
      <lrm id="c-1">
        <lrm_resources>
          <lrm_resource id="c0" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="c0_last_0" operation_key="c0_promote_0" operation="promote" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="158:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;158:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="c-1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c0_monitor_9000" operation_key="c0_monitor_9000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="159:-1:8:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:8;159:-1:8:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="c-1" call-id="3" rc-code="8" op-status="0" interval="9000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="c-2" uname="c-2" remote_node="true" crm-debug-origin="crm_simulate">
      <lrm id="c-2">
        <lrm_resources>
          <lrm_resource id="c0" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="c0_last_0" operation_key="c0_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="162:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;162:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="c-2" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c0_monitor_10000" operation_key="c0_monitor_10000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="163:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;163:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="c-2" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <tickets>
      <ticket_state id="site" granted="false" standby="true"/>
    </tickets>
  </status>
</cib>
