<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="o">
        <nvpair id="o-1" name="stonith-enabled" value="false"/>
        <nvpair id="o-2" name="node-health-strategy" value="only-green"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2">
        <instance_attributes id="n2"><nvpair id="n2-1" name="#health-disk" value="yellow"/></instance_attributes>
      </node>
    </nodes>
    <resources>
      <bundle id="box"><podman image="web" replicas="2"/></bundle>
      <primitive id="off" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="off-m"><nvpair id="off-m-1" name="target-role" value="stopped"/></meta_attributes>
      </primitive>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="box-podman-0" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="box-podman-0_last_0" operation_key="box-podman-0_start_0" operation="start" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-0000-0000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
