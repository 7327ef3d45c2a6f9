<diff format="7">
  <version>
    <source admin_epoch="0" epoch="40" num_updates="12"/>
    <target admin_epoch="0" epoch="41" num_updates="12"/>
  </version>
  <change operation="delete" path="/cib/configuration/resources/primitive[@id=&apos;d2&apos;]"/>
  <change operation="delete" path="/cib/configuration/tags/tag[@id=&apos;tg&apos;]/obj_ref[@id=&apos;d2&apos;]"/>
  <change operation="modify" path="/cib">
    <change-list>
      <change-attr name="epoch" operation="set" value="41"/>
    </change-list>
    <change-result>
      <cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="41" num_updates="12" admin_epoch="0" cib-last-written="Sat Nov 21 11:12:54 2026" update-origin="node1" update-client="cibadmin" update-user="root" have-quorum="1" dc-uuid="1"/>
    </change-result>
  </change>
  <change operation="modify" path="/cib/configuration/resources/primitive[@id=&apos;d1&apos;]/instance_attributes[@id=&apos;d1-ia&apos;]/nvpair[@id=&apos;d1-ia-fake&apos;]">
    <change-list>
      <change-attr name="value" operation="set" value="three"/>
    </change-list>
    <change-result>
      <nvpair id="d1-ia-fake" name="fake" value="three"/>
    </change-result>
  </change>
  <change operation="create" path="/cib/configuration/resources" position="1">
    <primitive id="d2n" class="ocf" provider="heartbeat" type="Dummy">
      <meta_attributes id="d2-ma">
        <nvpair id="d2-ma-tr" name="target-role" value="Stopped"/>
      </meta_attributes>
    </primitive>
  </change>
  <change operation="modify" path="/cib/configuration/constraints/rsc_colocation[@id=&apos;c1&apos;]">
    <change-list>
      <change-attr name="rsc" operation="set" value="d2n"/>
    </change-list>
    <change-result>
      <rsc_colocation id="c1" score="INFINITY" rsc="d2n" with-rsc="d1"/>
    </change-result>
  </change>
  <change operation="modify" path="/cib/configuration/constraints/rsc_colocation[@id=&apos;c2&apos;]">
    <change-list>
      <change-attr name="with-rsc" operation="set" value="d2n"/>
    </change-list>
    <change-result>
      <rsc_colocation id="c2" score="100" rsc="g1" with-rsc="d2n"/>
    </change-result>
  </change>
  <change operation="modify" path="/cib/configuration/constraints/rsc_order[@id=&apos;o1&apos;]">
    <change-list>
      <change-attr name="then" operation="set" value="d2n"/>
    </change-list>
    <change-result>
      <rsc_order id="o1" kind="Mandatory" first="d1" then="d2n"/>
    </change-result>
  </change>
  <change operation="create" path="/cib/configuration/tags/tag[@id=&apos;tg&apos;]" position="1">
    <obj_ref id="d2n"/>
  </change>
</diff>
