<cib have-quorum="1" dc-uuid="1" execution-date="1700000000" validate-with="pacemaker-4.0" admin_epoch="0" epoch="1" num_updates="0" crm_feature_set="3.20.0">
  <configuration>
    <crm_config>
      <cluster_property_set id="m--cluster_property_set">
        <nvpair id="m-m--cluster_property_set-enable-startup-probes" name="enable-startup-probes" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="3" uname="n3"/>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_xvm"/>
      <clone id="c">
        <meta_attributes id="m-c-meta_attributes">
          <nvpair id="m-m-c-meta_attributes-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <group id="c0">
          <primitive id="c03" class="ocf" provider="pacemaker" type="Stateful">
            <instance_attributes id="m-c03-instance_attributes"/>
            <operations>
              <op id="c03-monitor" name="monitor" interval="10s"/>
              <op id="c03-promoted" name="monitor" interval="9s" role="Promoted"/>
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
          <nvpair id="m-status-1-master-c03" name="master-c03" value="1000"/>
          <nvpair id="m-status-1-master-c01" name="master-c01" value="10"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
