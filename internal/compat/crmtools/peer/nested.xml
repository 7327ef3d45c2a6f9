<?xml version="1.0"?>
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="1" uname="node1"/>
    </nodes>
    <resources>
      <group id="g">
        <instance_attributes id="g-p">
          <nvpair id="g-p-e" name="e" value="1"/>
        </instance_attributes>
        <meta_attributes id="g-m">
          <nvpair id="g-m-b" name="b" value="1"/>
        </meta_attributes>
        <primitive id="p1" class="ocf" provider="pacemaker" type="Dummy">
          <instance_attributes id="p1-p">
            <nvpair id="p1-p-d" name="d" value="1"/>
            <nvpair id="p1-p-e" name="e" value="1"/>
          </instance_attributes>
          <meta_attributes id="p1-m">
            <nvpair id="p1-m-a" name="a" value="1"/>
            <nvpair id="p1-m-b" name="b" value="1"/>
          </meta_attributes>
          <utilization id="p1-u">
            <nvpair id="p1-u-u" name="u" value="1"/>
          </utilization>
        </primitive>
        <primitive id="p2" class="ocf" provider="pacemaker" type="Dummy">
          <instance_attributes id="p2-p">
            <nvpair id="p2-p-d" name="d" value="1"/>
          </instance_attributes>
          <meta_attributes id="p2-m">
            <nvpair id="p2-m-a" name="a" value="1"/>
            <nvpair id="p2-m-c" name="c" value="1"/>
          </meta_attributes>
          <utilization id="p2-u">
            <nvpair id="p2-u-u" name="u" value="1"/>
          </utilization>
        </primitive>
      </group>
      <clone id="c">
        <meta_attributes id="c-m">
          <nvpair id="c-m-b" name="b" value="1"/>
        </meta_attributes>
        <group id="h">
          <meta_attributes id="h-m">
            <nvpair id="h-m-c" name="c" value="1"/>
          </meta_attributes>
          <primitive id="q1" class="ocf" provider="pacemaker" type="Dummy">
            <instance_attributes id="q1-p">
              <nvpair id="q1-p-d" name="d" value="1"/>
            </instance_attributes>
            <meta_attributes id="q1-m">
              <nvpair id="q1-m-a" name="a" value="1"/>
              <nvpair id="q1-m-b" name="b" value="1"/>
            </meta_attributes>
            <utilization id="q1-u">
              <nvpair id="q1-u-u" name="u" value="1"/>
            </utilization>
          </primitive>
          <primitive id="q2" class="ocf" provider="pacemaker" type="Dummy">
            <instance_attributes id="q2-p">
              <nvpair id="q2-p-d" name="d" value="1"/>
              <nvpair id="q2-p-e" name="e" value="1"/>
            </instance_attributes>
            <meta_attributes id="q2-m">
              <nvpair id="q2-m-a" name="a" value="1"/>
            </meta_attributes>
          </primitive>
        </group>
      </clone>
      <clone id="k">
        <instance_attributes id="k-p">
          <nvpair id="k-p-e" name="e" value="1"/>
        </instance_attributes>
        <meta_attributes id="k-m">
          <nvpair id="k-m-b" name="b" value="1"/>
          <nvpair id="k-m-c" name="c" value="1"/>
        </meta_attributes>
        <primitive id="r" class="ocf" provider="pacemaker" type="Dummy">
          <instance_attributes id="r-p">
            <nvpair id="r-p-d" name="d" value="1"/>
            <nvpair id="r-p-e" name="e" value="1"/>
          </instance_attributes>
          <meta_attributes id="r-m">
            <nvpair id="r-m-a" name="a" value="1"/>
            <nvpair id="r-m-b" name="b" value="1"/>
          </meta_attributes>
          <utilization id="r-u">
            <nvpair id="r-u-u" name="u" value="1"/>
          </utilization>
        </primitive>
      </clone>
    </resources>
    <constraints/>
  </configuration>
  <status/>
</cib>
