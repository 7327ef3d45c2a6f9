<cib crm_feature_set="3.0.9" validate-with="pacemaker-1.3" epoch="3" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o-st" name="stonith-enabled" value="false"/>
        <nvpair id="o-1" name="default-action-timeout" value="20s"/>
        <nvpair id="o-2" name="is-managed-default" value="true"/>
        <nvpair id="o-3" name="default-migration-threshold" value="3"/>
        <nvpair id="o-4" name="no_quorum_policy" value="ignore"/>
        <nvpair id="o-5" name="default_resource_stickiness" value="7"/>
        <nvpair id="o-6" name="stonith-action" value="poweroff"/>
        <nvpair id="o-7" name="cluster-infrastructure" value="cman"/>
        <nvpair id="o-8" name="expected-quorum-votes" value="2"/>
        <nvpair id="o-9" name="dc_deadtime" value="2"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1" type="normal"/>
      <node id="2" uname="n2" type="ping"/>
    </nodes>
    <resources>
      <primitive id="d" class="ocf" provider="heartbeat" type="Dummy">
        <meta_attributes id="d-ma">
          <nvpair id="d-ma-tr" name="target-role" value="Started"/>
          <nvpair id="d-ma-iso" name="isolation" value="x"/>
          <nvpair id="d-ma-rfs" name="resource_failure_stickiness" value="7"/>
          <nvpair id="d-ma-rs" name="resource_stickiness" value="7"/>
        </meta_attributes>
        <operations>
            <op id="d-m1" name="monitor" interval="10s" requires="nothing"/>
            <op id="d-st" name="start" interval="0" requires="fencing"/>
            
        </operations>
      </primitive>
      <primitive id="f" class="stonith" type="fence_dummy">
        <instance_attributes id="f-ia">
          <nvpair id="f-a" name="pcmk_arg_map" value="domain:uuid"/>
          <nvpair id="f-b" name="pcmk_list_cmd" value="list"/>
          <nvpair id="f-c" name="pcmk_poweroff_action" value="off"/>
        </instance_attributes>
      </primitive>
      <clone id="c1">
        <meta_attributes id="c1-m">
          <nvpair id="c1-m1" name="clone_max" value="2"/>
        </meta_attributes>
        <primitive id="e" class="ocf" provider="heartbeat" type="Dummy"/>
      </clone>
      <master id="m1">
        <meta_attributes id="m1-m">
          <nvpair id="m1-m1" name="master_max" value="1"/>
        </meta_attributes>
        <primitive id="g" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="g-m1" name="monitor" interval="10s" role="Master"/>
          </operations>
        </primitive>
      </master>
    </resources>
    <constraints>
      <rsc_location id="l1" rsc="d">
        
        <rule id="l1r" score="5"><expression id="l1e" attribute="#uname" operation="eq" value="n1"/></rule>
      </rsc_location>
      <rsc_colocation id="c" score="INFINITY" rsc="d" with-rsc="f"/>
      <rsc_order id="o" first="d" then="e" score="0"/>
      <rsc_colocation id="c2" score="INFINITY" rsc="d" with-rsc="m1" with-rsc-role="Master"/>
      <rsc_order id="o2" first="d" then="f" score="INFINITY"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rd"><nvpair id="rd1" name="migration-threshold" value="9"/></meta_attributes>
    </rsc_defaults>
    <acls>
      <acl_role id="reader">
        <read id="reader-all" xpath="/cib"/>
      </acl_role>
      <acl_user id="ann">
        <write id="ann-d" ref="d"/>
        <read id="ann-c" tag="crm_config" attribute="id"/>
      </acl_user>
      <acl_user id="bob">
        <role_ref id="reader"/>
      </acl_user>
    </acls>
  </configuration>
  <status/>
</cib>
