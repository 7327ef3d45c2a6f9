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
      <bundle id="b">
        <podman image="i" replicas="1"/>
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
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fence" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="22:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;22:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b-ip-192.0.2.20" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="b-ip-192.0.2.20_last_0" operation_key="b-ip-192.0.2.20_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="5:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;5:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="1efb3e3b290651abb1ff2f3ec3cfe756"/>
          </lrm_resource>
          <lrm_resource id="b-podman-0" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="b-podman-0_last_0" operation_key="b-podman-0_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="6:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;6:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="0e6f7e1ea9bc0ca3c4f822e5f5097046"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-fail-count-a2.start_0" name="fail-count-a2#start_0" value="INFINITY"/>
          <nvpair id="status-2-last-failure-a2.start_0" name="last-failure-a2#start_0" value="1700000000"/>
          <nvpair id="status-2-fail-count-a1.stop_0" name="fail-count-a1#stop_0" value="INFINITY"/>
          <nvpair id="status-2-last-failure-a1.stop_0" name="last-failure-a1#stop_0" value="1700000000"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fence" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="8:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;8:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b-ip-192.0.2.20" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="b-ip-192.0.2.20_last_0" operation_key="b-ip-192.0.2.20_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="18:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;18:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="1efb3e3b290651abb1ff2f3ec3cfe756"/>
          </lrm_resource>
          <lrm_resource id="b-podman-0" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="b-podman-0_last_0" operation_key="b-podman-0_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.20.5" transition-key="13:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;13:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" exec-time="0" queue-time="0" op-digest="0e6f7e1ea9bc0ca3c4f822e5f5097046"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
