<cib crm_feature_set="3.0.7" validate-with="pacemaker-1.2" epoch="4" num_updates="1" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o-acl" name="enable-acl" value="true"/>
        <nvpair id="o-cn" name="cluster-name" value="shop"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1" type="normal"/>
    </nodes>
    <resources>
      <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2"/>
    </resources>
    <constraints/>
    <acls>
      <acl_role id="ro">
        <write id="row" tag="resources"/>
        <read id="ror" xpath="/cib"/>
      </acl_role>
      <acl_user id="games">
        <read id="gr" xpath="/cib"/>
      </acl_user>
      <acl_user id="news">
        <role_ref id="ro"/>
      </acl_user>
    </acls>
  </configuration>
  <status/>
</cib>
