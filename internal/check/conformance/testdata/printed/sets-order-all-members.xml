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
      <primitive id="a" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="m-a-meta_attributes"/>
        <operations>
          <op id="a-monitor" name="monitor" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="b" class="ocf" provider="pacemaker" type="Dummy">
        <operations>
          <op id="b-monitor" name="monitor" interval="10s"/>
        </operations>
      </primitive>
      <clone id="c">
        <meta_attributes id="m-c-meta_attributes">
          <nvpair id="m-m-c-meta_attributes-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="c0" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="c0-monitor" name="monitor" interval="10s"/>
            <op id="c0-promoted" name="monitor" interval="9s" role="Promoted"/>
          </operations>
        </primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_order id="sets" kind="Serialize">
        <resource_set id="set-a">
          <resource_ref id="a"/>
          <resource_ref id="b"/>
        </resource_set>
        <resource_set id="set-c" sequential="false">
          <resource_ref id="c"/>
        </resource_set>
      </rsc_order>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="m-status-1-master-c0" name="master-c0" value="5"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
