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
      <bundle id="a">
        <podman image="i" replicas="3" promoted-max="1"/>
        <network ip-range-start="192.0.2.10"/>
        <primitive id="a0" class="ocf" provider="pacemaker" type="Stateful">
          <meta_attributes id="m-a0-meta_attributes">
            <nvpair id="m-m-a0-meta_attributes-container-attribute-target" name="container-attribute-target" value="host"/>
          </meta_attributes>
          <operations>
            <op id="a0-monitor" name="monitor" interval="10s"/>
            <op id="a0-promoted" name="monitor" interval="9s" role="Promoted"/>
          </operations>
        </primitive>
      </bundle>
      <group id="c">
        <primitive id="c9" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="c9-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_colocation id="c-a-with" rsc="c" with-rsc="a" with-rsc-role="Promoted" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="m-status-2-master-a0" name="master-a0" value="1000"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
