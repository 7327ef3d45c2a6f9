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
      <clone id="a">
        <meta_attributes id="m-a-meta_attributes">
          <nvpair id="m-m-a-meta_attributes-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="a0" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="a0-monitor" name="monitor" interval="10s"/>
            <op id="a0-promoted" name="monitor" interval="9s" role="Promoted"/>
          </operations>
        </primitive>
      </clone>
      <clone id="b">
        <meta_attributes id="m-b-meta_attributes">
          <nvpair id="m-m-b-meta_attributes-interleave" name="interleave" value="true"/>
          <nvpair id="m-m-b-meta_attributes-notify" name="notify" value="true"/>
        </meta_attributes>
        <primitive id="b0" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="b0-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_order id="b-a-after" first="a" then="b" first-action="promote" then-action="start"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="m-status-2-master-a0" name="master-a0" value="10"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
