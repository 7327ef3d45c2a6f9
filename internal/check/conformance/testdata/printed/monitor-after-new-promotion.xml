<cib have-quorum="1" dc-uuid="1" execution-date="1700000000" validate-with="pacemaker-4.0" admin_epoch="0" epoch="1" num_updates="0" crm_feature_set="3.20.0">
  <configuration>
    <crm_config>
      <cluster_property_set id="m--cluster_property_set"/>
    </crm_config>
    <nodes>
      <node id="1" uname="n1">
        <utilization id="m-1-utilization"/>
      </node>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_xvm">
        <utilization id="m-fence-utilization"/>
      </primitive>
      <clone id="c">
        <meta_attributes id="m-c-meta_attributes">
          <nvpair id="m-m-c-meta_attributes-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <group id="c0">
          <primitive id="c01" class="ocf" provider="pacemaker" type="Stateful">
            <meta_attributes id="m-c01-meta_attributes"/>
            <utilization id="m-c01-utilization"/>
            <operations>
              <op id="c01-monitor" name="monitor" interval="10s"/>
              <op id="c01-promoted" name="monitor" interval="9s" role="Promoted"/>
            </operations>
          </primitive>
          <primitive id="c02" class="ocf" provider="pacemaker" type="Stateful">
            <operations>
              <op id="c02-monitor" name="monitor" interval="10s"/>
              <op id="c02-promoted" name="monitor" interval="9s" role="Promoted"/>
            </operations>
          </primitive>
        </group>
      </clone>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="m-status-1-master-b0" name="master-b0" value="5"/>
          <nvpair id="m-status-1-master-c02" name="master-c02" value="10"/>
          <nvpair id="m-status-1-master-c01" name="master-c01" value="5"/>
          <nvpair id="m-status-1-fail-count-c01.monitor_9000" name="fail-count-c01#monitor_9000" value="1"/>
          <nvpair id="m-status-1-last-failure-c01.monitor_9000" name="last-failure-c01#monitor_9000" value="1700000000"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fence" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_stop_0" operation="stop" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="14:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;14:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c01" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="c01_last_0" operation_key="c01_promote_0" operation="promote" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="63:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;63:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c01_monitor_9000" operation_key="c01_monitor_9000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="64:-1:8:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;64:-1:8:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="4" rc-code="7" op-status="0" interval="9000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
            <lrm_rsc_op id="c01_last_failure_0" operation_key="c01_monitor_9000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="64:-1:8:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;64:-1:8:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="4" rc-code="7" op-status="0" interval="9000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="c02" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="c02_last_0" operation_key="c02_promote_0" operation="promote" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="66:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;66:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c02_monitor_9000" operation_key="c02_monitor_9000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="67:-1:8:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:8;67:-1:8:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="4" rc-code="8" op-status="0" interval="9000" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
