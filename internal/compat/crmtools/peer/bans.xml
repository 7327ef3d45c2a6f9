<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" crm_feature_set="3.16.1">
 <configuration>
  <crm_config/>
  <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
  <resources><primitive id="a1" class="ocf" provider="pacemaker" type="Dummy"/>
  <primitive id="a2" class="ocf" provider="pacemaker" type="Dummy"/><group id="g"><primitive id="g1" class="ocf" provider="pacemaker" type="Dummy"/></group><clone id="c"><meta_attributes id="cm"><nvpair id="cm1" name="promotable" value="true"/></meta_attributes><primitive id="b" class="ocf" provider="pacemaker" type="Stateful"/></clone></resources>
  <constraints><rsc_location id="p1" rsc="a1" node="n1" score="-5"/>
<rsc_location id="p2" rsc="a2" node="n2" score="-6"/>
<rsc_location id="p3" rsc="c" node="n2" score="-7" role="Promoted"/>
<rsc_location id="p4" rsc="g" node="n2" score="-7" role="Started"/>
<rsc_location id="p5" rsc="g1" node="n2" score="-8"/>
<rsc_location id="p6" rsc="b" node="n2" score="-8"/>
<rsc_location id="s1" node="n2" score="-9"><resource_set id="ss"><resource_ref id="a1"/><resource_ref id="a2"/></resource_set></rsc_location>
<rsc_location id="s2" node="n2" score="-9"><resource_set id="ss2" score="-77"><resource_ref id="a1"/></resource_set></rsc_location>
<rsc_location id="r1" rsc="a1"><rule id="rr" score="-INFINITY"><expression id="e" attribute="#uname" operation="eq" value="n1"/></rule></rsc_location>
<rsc_location id="r2" rsc="a2"><rule id="rr2" score="-3"><expression id="e2" attribute="#uname" operation="defined"/></rule></rsc_location>
<rsc_location id="q1" rsc-pattern="!a.*" node="n1" score="-1"/>
<rsc_location id="q2" rsc-pattern="a(.*)" node="n1" score="-1" role="Promoted"/>
<rsc_location id="z1" rsc-pattern="zz.*" node="n1" score="-INFINITY"/>
<rsc_location id="z2" rsc="a1" node="nonode" score="-10"/>
<rsc_ticket id="t1" ticket="T-only" rsc="a1" loss-policy="stop"/>
</constraints>
 </configuration>
 <status/>
</cib>
