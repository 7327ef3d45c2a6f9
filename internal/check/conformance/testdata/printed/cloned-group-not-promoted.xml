<cib have-quorum="1" dc-uuid="1" execution-date="1700000000" validate-with="pacemaker-4.0" admin_epoch="0" epoch="1" num_updates="0" crm_feature_set="3.20.0">
  <configuration>
    <crm_config>
      <cluster_property_set id="m--cluster_property_set"/>
    </crm_config>
    <nodes>
      <node id="3" uname="n3"/>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_xvm"/>
      <clone id="a">
        <meta_attributes id="m-a-meta_attributes"/>
        <primitive id="a0" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="a0-monitor" name="monitor" interval="10s"/>
            <op id="a0-promoted" name="monitor" interval="9s" role="Promoted"/>
          </operations>
        </primitive>
      </clone>
      <clone id="b">
        <meta_attributes id="m-b-meta_attributes">
          <nvpair id="m-m-b-meta_attributes-promotable" name="promotable" value="true"/>
          <nvpair id="m-m-b-meta_attributes-interleave" name="interleave" value="true"/>
        </meta_attributes>
        <group id="b0">
          <primitive id="b03" class="ocf" provider="pacemaker" type="Stateful">
            <operations>
              <op id="b03-monitor" name="monitor" interval="10s"/>
              <op id="b03-promoted" name="monitor" interval="9s" role="Promoted"/>
            </operations>
          </primitive>
        </group>
      </clone>
    </resources>
    <constraints>
      <rsc_colocation id="b-a-with" rsc="b" with-rsc="a" rsc-role="Promoted" score="-INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="m-status-3-master-b02" name="master-b02" value="1000"/>
          <nvpair id="m-status-3-master-b01" name="master-b01" value="10"/>
          <nvpair id="m-status-3-master-b03" name="master-b03" value="10"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
