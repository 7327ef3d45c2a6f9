<cib have-quorum="1" dc-uuid="1" execution-date="1700000000" validate-with="pacemaker-4.0" admin_epoch="0" epoch="1" num_updates="0" crm_feature_set="3.20.0">
  <configuration>
    <crm_config>
      <cluster_property_set id="m--cluster_property_set"/>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_xvm"/>
      <clone id="a">
        <meta_attributes id="m-a-meta_attributes">
          <nvpair id="m-m-a-meta_attributes-promotable" name="promotable" value="true"/>
          <nvpair id="m-m-a-meta_attributes-globally-unique" name="globally-unique" value="true"/>
        </meta_attributes>
        <primitive id="a0" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="a0-monitor" name="monitor" interval="10s"/>
            <op id="a0-promoted" name="monitor" interval="9s" role="Promoted"/>
          </operations>
        </primitive>
      </clone>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fence" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="22:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;22:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a0:0" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="a0:0_last_0" operation_key="a0:0_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="2:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:1;2:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="1" rc-code="1" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a0:0_last_failure_0" operation_key="a0:0_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="2:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:1;2:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="1" rc-code="1" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a0:1" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="a0:1_last_0" operation_key="a0:1_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="3:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;3:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a0:2" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="a0:2_last_0" operation_key="a0:2_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="27:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;27:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a0:2_monitor_10000" operation_key="a0:2_monitor_10000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="28:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;28:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="m-status-1-fail-count-a0:0.monitor_0" name="fail-count-a0:0#monitor_0" value="INFINITY"/>
          <nvpair id="m-status-1-last-failure-a0:0.monitor_0" name="last-failure-a0:0#monitor_0" value="1700000000"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
