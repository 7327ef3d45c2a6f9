<cib have-quorum="1" dc-uuid="1" execution-date="1700000000" validate-with="pacemaker-4.0" admin_epoch="0" epoch="1" num_updates="0" crm_feature_set="3.20.0">
  <configuration>
    <crm_config>
      <cluster_property_set id="m--cluster_property_set"/>
    </crm_config>
    <nodes>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_xvm"/>
      <clone id="a">
        <meta_attributes id="m-a-meta_attributes"/>
        <group id="a0">
          <primitive id="a02" class="ocf" provider="pacemaker" type="Stateful">
            <operations>
              <op id="a02-monitor" name="monitor" interval="10s"/>
              <op id="a02-promoted" name="monitor" interval="9s" role="Promoted"/>
            </operations>
          </primitive>
          <primitive id="a03" class="ocf" provider="pacemaker" type="Stateful">
            <instance_attributes id="m-a03-instance_attributes"/>
            <operations>
              <op id="a03-monitor" name="monitor" interval="10s"/>
              <op id="a03-promoted" name="monitor" interval="9s" role="Promoted"/>
            </operations>
          </primitive>
        </group>
      </clone>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fence" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="7:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;7:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a02" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="a02_last_0" operation_key="a02_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="28:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;28:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a02_monitor_10000" operation_key="a02_monitor_10000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="29:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;29:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="a03" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="a03_last_0" operation_key="a03_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="30:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;30:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a03_monitor_10000" operation_key="a03_monitor_10000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="31:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:6;31:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="3" rc-code="6" op-status="0" interval="10000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
            <lrm_rsc_op id="a03_last_failure_0" operation_key="a03_monitor_10000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="31:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:6;31:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="3" rc-code="6" op-status="0" interval="10000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="m-status-2-fail-count-a03.monitor_10000" name="fail-count-a03#monitor_10000" value="1"/>
          <nvpair id="m-status-2-last-failure-a03.monitor_10000" name="last-failure-a03#monitor_10000" value="1700000000"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
