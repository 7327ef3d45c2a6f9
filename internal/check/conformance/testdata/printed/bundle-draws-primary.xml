<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <!-- What a bundle must be with goes to a node that the bundle may use. -->
  <configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o-s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
    <resources>
      <primitive id="fs" class="ocf" provider="heartbeat" type="Dummy"/>
      <bundle id="box"><podman image="web"/></bundle>
    </resources>
    <constraints>
      <rsc_location id="l" rsc="box" node="n1" score="-INFINITY"/>
      <rsc_colocation id="c" rsc="box" with-rsc="fs" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
