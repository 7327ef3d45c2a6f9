<cib dc-uuid="1" have-quorum="1" execution-date="1700000000" validate-with="pacemaker-3.10" crm_feature_set="3.20.5">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="opt-fencing-enabled" name="fencing-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1" type="member"/>
      <node id="2" uname="n2" type="member"/>
    </nodes>
    <resources>
      <primitive id="disk" class="ocf" provider="heartbeat" type="Dummy">
        <meta_attributes id="disk-meta"/>
        <operations/>
      </primitive>
      <primitive id="base" class="ocf" provider="heartbeat" type="Dummy">
        <meta_attributes id="base-meta"/>
        <operations/>
      </primitive>
      <primitive id="addr" class="ocf" provider="heartbeat" type="Dummy">
        <meta_attributes id="addr-meta"/>
        <operations/>
      </primitive>
    </resources>
    <constraints>
      <rsc_order id="o1" first="disk" then="base"/>
      <rsc_order id="o2" first="base" then="addr"/>
      <rsc_location id="l" rsc="disk" node="n2" score="INFINITY"/>
    </constraints>
    <op_defaults/>
    <tags/>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="disk" class="ocf" type="Dummy" provider="heartbeat">
            <lrm_rsc_op id="disk_start_0_1" operation_key="disk_start_0" operation="start" interval="0" rc-code="0" op-status="0" call-id="1" last-rc-change="1699990001" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
          </lrm_resource>
          <lrm_resource id="base" class="ocf" type="Dummy" provider="heartbeat">
            <lrm_rsc_op id="base_start_0_2" operation_key="base_start_0" operation="start" interval="0" rc-code="0" op-status="0" call-id="2" last-rc-change="1699990002" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
          </lrm_resource>
          <lrm_resource id="addr" class="ocf" type="Dummy" provider="heartbeat">
            <lrm_rsc_op id="addr_start_0_3" operation_key="addr_start_0" operation="start" interval="0" rc-code="0" op-status="0" call-id="3" last-rc-change="1699990003" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
            <lrm_rsc_op id="addr_stop_0_4" operation_key="addr_stop_0" operation="stop" interval="0" rc-code="1" op-status="4" call-id="4" last-rc-change="1699990004" transition-key="1:1:0:x" transition-magic="4:1;1:1:0:x"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="disk" class="ocf" type="Dummy" provider="heartbeat">
            <lrm_rsc_op id="disk_monitor_0_5" operation_key="disk_monitor_0" operation="monitor" interval="0" rc-code="7" op-status="0" call-id="5" last-rc-change="1699990005" transition-key="1:1:7:x" transition-magic="0:7;1:1:7:x"/>
          </lrm_resource>
          <lrm_resource id="base" class="ocf" type="Dummy" provider="heartbeat">
            <lrm_rsc_op id="base_monitor_0_6" operation_key="base_monitor_0" operation="monitor" interval="0" rc-code="7" op-status="0" call-id="6" last-rc-change="1699990006" transition-key="1:1:7:x" transition-magic="0:7;1:1:7:x"/>
          </lrm_resource>
          <lrm_resource id="addr" class="ocf" type="Dummy" provider="heartbeat">
            <lrm_rsc_op id="addr_monitor_0_7" operation_key="addr_monitor_0" operation="monitor" interval="0" rc-code="7" op-status="0" call-id="7" last-rc-change="1699990007" transition-key="1:1:7:x" transition-magic="0:7;1:1:7:x"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
