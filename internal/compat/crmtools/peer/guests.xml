<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="43" num_updates="25" admin_epoch="0" cib-last-written="Sat Nov 21 11:12:54 2026" update-origin="node1" update-client="cibadmin" update-user="root" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o-ci" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="o-cn" name="cluster-name" value="shop"/>
        <nvpair id="o-dv" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="o-hs" name="node-health-strategy" value="custom"/>
      </cluster_property_set>
      <cluster_property_set id="more-options" score="10">
        <nvpair id="more-bl" name="batch-limit" value="7"/>
        <nvpair id="more-cn" name="cluster-name" value="other"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-color" name="color" value="red"/>
          <nvpair id="nodes-1-health" name="#health-disk" value="green"/>
        </instance_attributes>
        <utilization id="nodes-1-utilization">
          <nvpair id="nodes-1-utilization-cpu" name="cpu" value="4"/>
        </utilization>
      </node>
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-color" name="color" value="blue"/>
        </instance_attributes>
        <instance_attributes id="nodes-2-more" score="5">
          <nvpair id="nodes-2-more-color" name="color" value="green"/>
        </instance_attributes>
      </node>
      <node id="3" uname="node3">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
      <node id="rem1" uname="rem1" type="remote">
        <instance_attributes id="nodes-rem1">
          <nvpair id="nodes-rem1-zone" name="zone" value="far"/>
        </instance_attributes>
      </node>
      <node id="guest1" uname="guest1" type="remote"/>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_xvm">
        <instance_attributes id="fence-ia">
          <nvpair id="fence-ia-hl" name="pcmk_host_list" value="node1 node2 node3"/>
        </instance_attributes>
      </primitive>
      <primitive id="rem1" class="ocf" provider="pacemaker" type="remote">
        <instance_attributes id="rem1-ia">
          <nvpair id="rem1-ia-server" name="server" value="192.0.2.1"/>
        </instance_attributes>
        <operations>
          <op id="rem1-monitor-60s" name="monitor" interval="60s"/>
        </operations>
      </primitive>
      <primitive id="vm1" class="ocf" provider="heartbeat" type="VirtualDomain">
        <instance_attributes id="vm1-ia">
          <nvpair id="vm1-ia-config" name="config" value="/etc/vm1.xml"/>
        </instance_attributes>
        <meta_attributes id="vm1-ma">
          <nvpair id="vm1-ma-rn" name="remote-node" value="guest1"/>
          <nvpair id="vm1-ma-am" name="allow-migrate" value="true"/>
        </meta_attributes>
        <utilization id="vm1-u">
          <nvpair id="vm1-u-cpu" name="cpu" value="2"/>
        </utilization>
      </primitive>
      <template id="web" class="ocf" provider="heartbeat" type="apache">
        <instance_attributes id="web-ia">
          <nvpair id="web-ia-port" name="port" value="80"/>
          <nvpair id="web-ia-client" name="client" value="wget"/>
        </instance_attributes>
        <operations>
          <op id="web-monitor-10s" name="monitor" interval="10s" timeout="20s"/>
        </operations>
      </template>
      <primitive id="web1" template="web">
        <instance_attributes id="web1-ia" score="2">
          <rule id="web1-ia-r" score="INFINITY">
            <expression id="web1-ia-re" attribute="#uname" operation="eq" value="node2"/>
          </rule>
          <nvpair id="web1-ia-port" name="port" value="8080"/>
        </instance_attributes>
        <instance_attributes id="web1-ia2" score="1">
          <nvpair id="web1-ia2-port" name="port" value="81"/>
        </instance_attributes>
      </primitive>
      <primitive id="web2" template="web">
        <meta_attributes id="web2-ma">
          <nvpair id="web2-ma-m" name="maintenance" value="true"/>
        </meta_attributes>
      </primitive>
      <group id="shop">
        <meta_attributes id="shop-ma">
          <nvpair id="shop-ma-rs" name="resource-stickiness" value="5"/>
        </meta_attributes>
        <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="vip-ia">
            <nvpair id="vip-ia-ip" name="ip" value="192.0.2.10"/>
          </instance_attributes>
          <operations>
            <op id="vip-monitor-10s" name="monitor" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="db" class="systemd" type="mariadb">
          <meta_attributes id="db-ma">
            <nvpair id="db-ma-rs" name="resource-stickiness" value="50"/>
          </meta_attributes>
        </primitive>
        <primitive id="off" class="lsb" type="cron">
          <meta_attributes id="off-ma">
            <nvpair id="off-ma-tr" name="target-role" value="Stopped"/>
          </meta_attributes>
        </primitive>
      </group>
      <clone id="ping-clone">
        <primitive id="ping" class="ocf" provider="pacemaker" type="ping">
          <instance_attributes id="ping-ia">
            <nvpair id="ping-ia-hl" name="host_list" value="192.0.2.1 192.0.2.2"/>
            <nvpair id="ping-ia-m" name="multiplier" value="100"/>
          </instance_attributes>
        </primitive>
      </clone>
      <clone id="uniq">
        <meta_attributes id="uniq-ma">
          <nvpair id="uniq-ma-gu" name="globally-unique" value="true"/>
          <nvpair id="uniq-ma-cm" name="clone-max" value="3"/>
          <nvpair id="uniq-ma-cnm" name="clone-node-max" value="2"/>
        </meta_attributes>
        <primitive id="u" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
      <clone id="drbd-clone">
        <meta_attributes id="drbd-clone-ma">
          <nvpair id="drbd-clone-ma-p" name="promotable" value="true"/>
          <nvpair id="drbd-clone-ma-n" name="notify" value="true"/>
          <nvpair id="drbd-clone-ma-cm" name="clone-max" value="2"/>
        </meta_attributes>
        <primitive id="drbd" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="drbd-m1" name="monitor" interval="10s" role="Promoted"/>
            <op id="drbd-m2" name="monitor" interval="11s" role="Unpromoted"/>
          </operations>
        </primitive>
      </clone>
      <clone id="gc">
        <group id="cg">
          <primitive id="c1" class="ocf" provider="pacemaker" type="Dummy"/>
          <primitive id="c2" class="ocf" provider="pacemaker" type="Dummy"/>
        </group>
      </clone>
      <bundle id="httpd">
        <podman image="localhost/httpd:latest" replicas="2" replicas-per-host="1"/>
        <network ip-range-start="192.0.2.100" host-netmask="24">
          <port-mapping id="httpd-port" port="80"/>
        </network>
        <storage>
          <storage-mapping id="httpd-root" source-dir="/srv" target-dir="/srv"/>
        </storage>
        <primitive id="apache" class="ocf" provider="heartbeat" type="apache"/>
      </bundle>
      <bundle id="plain">
        <docker image="busybox"/>
      </bundle>
    </resources>
    <constraints>
      <rsc_location id="l-web1" rsc="web1" node="node2" score="100"/>
      <rsc_location id="l-tag" rsc="pair" node="node1" score="20"/>
      <rsc_location id="l-pat" rsc-pattern="^web" node="rem1" score="-INFINITY"/>
      <rsc_location id="l-disc" rsc="vip" node="guest1" score="-INFINITY" resource-discovery="never"/>
      <rsc_location id="l-zone" rsc="db">
        <rule id="l-zone-r" score="-INFINITY" boolean-op="or">
          <expression id="l-zone-e1" attribute="zone" operation="eq" value="far"/>
          <expression id="l-zone-e2" attribute="color" operation="not_defined"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="c-vip-drbd" score="INFINITY" rsc="shop" with-rsc="drbd-clone" with-rsc-role="Promoted"/>
      <rsc_colocation id="c-web1-shop" score="50" rsc="web1" with-rsc="shop"/>
      <rsc_colocation id="c-loop1" score="5" rsc="web2" with-rsc="web1"/>
      <rsc_colocation id="c-loop2" score="5" rsc="web1" with-rsc="web2"/>
      <rsc_colocation id="c-set" score="10">
        <resource_set id="c-set-1" sequential="false">
          <resource_ref id="web1"/>
          <resource_ref id="web2"/>
        </resource_set>
        <resource_set id="c-set-2">
          <resource_ref id="vip"/>
        </resource_set>
      </rsc_colocation>
      <rsc_order id="o-drbd-shop" kind="Mandatory" first="drbd-clone" first-action="promote" then="shop" then-action="start"/>
      <rsc_ticket id="t-drbd" rsc="drbd-clone" rsc-role="Promoted" ticket="siteA" loss-policy="demote"/>
      <rsc_ticket id="t-web2" rsc="web2" ticket="siteB" loss-policy="stop"/>
    </constraints>
    <fencing-topology>
      <fencing-level id="fl-1" target="node1" index="1" devices="fence"/>
    </fencing-topology>
    <tags>
      <tag id="pair">
        <obj_ref id="web1"/>
        <obj_ref id="web2"/>
      </tag>
      <tag id="racks">
        <obj_ref id="1"/>
        <obj_ref id="2"/>
      </tag>
    </tags>
    <acls>
      <acl_role id="reader">
        <acl_permission id="reader-r" kind="read" xpath="/cib"/>
      </acl_role>
      <acl_role id="narrow">
        <acl_permission id="narrow-r" kind="read" object-type="resources"/>
      </acl_role>
      <acl_target id="games">
        <role id="reader"/>
      </acl_target>
      <acl_target id="news">
        <role id="narrow"/>
      </acl_target>
    </acls>
    <alerts>
      <alert id="al" path="/usr/bin/true">
        <recipient id="al-r" value="me"/>
      </alert>
    </alerts>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair id="rsc-options-rs" name="resource-stickiness" value="10"/>
        <nvpair id="rsc-options-mt" name="migration-threshold" value="3"/>
      </meta_attributes>
    </rsc_defaults>
    <op_defaults>
      <meta_attributes id="op-options">
        <nvpair id="op-options-t" name="timeout" value="30s"/>
      </meta_attributes>
    </op_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member" crm-debug-origin="crm_simulate">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fence" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="rem1" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="rem1_last_0" operation_key="rem1_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="rem1_monitor_60000" operation_key="rem1_monitor_60000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:u" transition-magic="0:0;3:-1:0:u" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="60000" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="web1" class="ocf" provider="heartbeat" type="apache">
            <lrm_rsc_op id="web1_last_0" operation_key="web1_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:u" transition-magic="0:7;1:-1:7:u" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="web1_last_failure_0" operation_key="web1_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="9:5:0:v" transition-magic="0:5;9:5:0:v" exit-reason="" on_node="node1" call-id="99" rc-code="5" op-status="0" interval="0" last-rc-change="1795000000" exec-time="1210" queue-time="3"/>
          </lrm_resource>
          <lrm_resource id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="vip_last_0" operation_key="vip_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="vip_monitor_10000" operation_key="vip_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:u" transition-magic="0:0;3:-1:0:u" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="vip_last_failure_0" operation_key="vip_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="9:5:0:v" transition-magic="0:7;9:5:0:v" exit-reason="" on_node="node1" call-id="99" rc-code="7" op-status="0" interval="10000" last-rc-change="1795000000" exec-time="1210" queue-time="3"/>
          </lrm_resource>
          <lrm_resource id="db" class="systemd" type="mariadb">
            <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="db_last_failure_0" operation_key="db_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="9:5:0:v" transition-magic="4:1;9:5:0:v" exit-reason="" on_node="node1" call-id="99" rc-code="1" op-status="4" interval="0" last-rc-change="1795000000" exec-time="1210" queue-time="3"/>
          </lrm_resource>
          <lrm_resource id="ping" class="ocf" provider="pacemaker" type="ping">
            <lrm_rsc_op id="ping_last_0" operation_key="ping_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="drbd" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="drbd_last_0" operation_key="drbd_promote_0" operation="promote" crm_feature_set="3.16.1" transition-key="7:-1:0:u" transition-magic="0:0;7:-1:0:u" exit-reason="" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="drbd_post_notify_start_0" operation_key="drbd_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="3:-1:0:u" transition-magic="0:0;3:-1:0:u" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="drbd_monitor_11000" operation_key="drbd_monitor_11000" operation="monitor" crm_feature_set="3.16.1" transition-key="4:-1:0:u" transition-magic="0:0;4:-1:0:u" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="11000" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="drbd_cancel_11000" operation_key="drbd_cancel_11000" operation="cancel" crm_feature_set="3.16.1" transition-key="5:-1:0:u" transition-magic="0:0;5:-1:0:u" exit-reason="" call-id="5" rc-code="0" op-status="0" interval="11000" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="drbd_pre_notify_promote_0" operation_key="drbd_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="6:-1:0:u" transition-magic="0:0;6:-1:0:u" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="drbd_post_notify_promote_0" operation_key="drbd_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="8:-1:0:u" transition-magic="0:0;8:-1:0:u" exit-reason="" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="drbd_monitor_10000" operation_key="drbd_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="9:-1:8:u" transition-magic="0:8;9:-1:8:u" exit-reason="" call-id="9" rc-code="8" op-status="0" interval="10000" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="c1_last_failure_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.16.1" transition-key="9:5:0:v" transition-magic="0:5;9:5:0:v" exit-reason="no binary" on_node="node1" call-id="99" rc-code="5" op-status="0" interval="0" last-rc-change="1795000000" exec-time="1210" queue-time="3"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="httpd-ip-192.0.2.100" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="httpd-ip-192.0.2.100_last_0" operation_key="httpd-ip-192.0.2.100_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="httpd-ip-192.0.2.100_monitor_60000" operation_key="httpd-ip-192.0.2.100_monitor_60000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:u" transition-magic="0:0;3:-1:0:u" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="60000" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="httpd-podman-0" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="httpd-podman-0_last_0" operation_key="httpd-podman-0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="httpd-podman-0_monitor_60000" operation_key="httpd-podman-0_monitor_60000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:u" transition-magic="0:0;3:-1:0:u" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="60000" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="httpd-0" class="ocf" provider="pacemaker" type="remote" container="httpd-podman-0">
            <lrm_rsc_op id="httpd-0_last_0" operation_key="httpd-0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="httpd-0_monitor_30000" operation_key="httpd-0_monitor_30000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:u" transition-magic="0:0;3:-1:0:u" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="30000" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-master-drbd" name="master-drbd" value="100"/>
          <nvpair id="status-1-pingd" name="pingd" value="200"/>
          <nvpair id="status-1-_health-cpu" name="#health-cpu" value="green"/>
          <nvpair id="status-1-_feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-fail-count-vip_monitor_10000" name="fail-count-vip#monitor_10000" value="2"/>
          <nvpair id="status-1-last-failure-vip_monitor_10000" name="last-failure-vip#monitor_10000" value="1795000000"/>
          <nvpair id="status-1-fail-count-c1_start_0" name="fail-count-c1#start_0" value="INFINITY"/>
          <nvpair id="status-1-last-failure-c1_start_0" name="last-failure-c1#start_0" value="1795000000"/>
          <nvpair id="status-1-fail-count-db_stop_0" name="fail-count-db#stop_0" value="INFINITY"/>
          <nvpair id="status-1-last-failure-db_stop_0" name="last-failure-db#stop_0" value="1795000000"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member" crm-debug-origin="crm_simulate">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="vm1" class="ocf" provider="heartbeat" type="VirtualDomain">
            <lrm_rsc_op id="vm1_last_0" operation_key="vm1_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="web1" class="ocf" provider="heartbeat" type="apache">
            <lrm_rsc_op id="web1_last_0" operation_key="web1_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="web1_monitor_10000" operation_key="web1_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:u" transition-magic="0:0;3:-1:0:u" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="web1_last_failure_0" operation_key="web1_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="9:5:0:v" transition-magic="0:1;9:5:0:v" exit-reason="it is gone" on_node="node2" call-id="99" rc-code="1" op-status="0" interval="10000" last-rc-change="1795000000" exec-time="1210" queue-time="3"/>
          </lrm_resource>
          <lrm_resource id="ping" class="ocf" provider="pacemaker" type="ping">
            <lrm_rsc_op id="ping_last_0" operation_key="ping_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="drbd" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="drbd_last_0" operation_key="drbd_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="drbd_post_notify_start_0" operation_key="drbd_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="3:-1:0:u" transition-magic="0:0;3:-1:0:u" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="drbd_monitor_11000" operation_key="drbd_monitor_11000" operation="monitor" crm_feature_set="3.16.1" transition-key="4:-1:0:u" transition-magic="0:0;4:-1:0:u" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="11000" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="drbd_pre_notify_promote_0" operation_key="drbd_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="5:-1:0:u" transition-magic="0:0;5:-1:0:u" exit-reason="" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="drbd_post_notify_promote_0" operation_key="drbd_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="6:-1:0:u" transition-magic="0:0;6:-1:0:u" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="drbd_last_failure_0" operation_key="drbd_promote_0" operation="promote" crm_feature_set="3.16.1" transition-key="9:5:0:v" transition-magic="2:1;9:5:0:v" exit-reason="" on_node="node2" call-id="99" rc-code="1" op-status="2" interval="0" last-rc-change="1795000000" exec-time="1210" queue-time="3"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="httpd-ip-192.0.2.101" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="httpd-ip-192.0.2.101_last_0" operation_key="httpd-ip-192.0.2.101_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="httpd-ip-192.0.2.101_monitor_60000" operation_key="httpd-ip-192.0.2.101_monitor_60000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:u" transition-magic="0:0;3:-1:0:u" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="60000" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="httpd-podman-1" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="httpd-podman-1_last_0" operation_key="httpd-podman-1_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="httpd-podman-1_monitor_60000" operation_key="httpd-podman-1_monitor_60000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:u" transition-magic="0:0;3:-1:0:u" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="60000" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="guest1" class="ocf" provider="pacemaker" type="remote" container="vm1">
            <lrm_rsc_op id="guest1_last_0" operation_key="guest1_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="guest1_monitor_30000" operation_key="guest1_monitor_30000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:u" transition-magic="0:0;3:-1:0:u" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="30000" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="httpd-1" class="ocf" provider="pacemaker" type="remote" container="httpd-podman-1">
            <lrm_rsc_op id="httpd-1_last_0" operation_key="httpd-1_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="httpd-1_monitor_30000" operation_key="httpd-1_monitor_30000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:u" transition-magic="0:0;3:-1:0:u" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="30000" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-master-drbd" name="master-drbd" value="50"/>
          <nvpair id="status-2-pingd" name="pingd" value="100"/>
          <nvpair id="status-2-_feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-fail-count-web1_monitor_10000" name="fail-count-web1#monitor_10000" value="1"/>
          <nvpair id="status-2-last-failure-web1_monitor_10000" name="last-failure-web1#monitor_10000" value="1795000000"/>
          <nvpair id="status-2-fail-count-drbd_promote_0" name="fail-count-drbd#promote_0" value="1"/>
          <nvpair id="status-2-last-failure-drbd_promote_0" name="last-failure-drbd#promote_0" value="1795000000"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member" crm-debug-origin="crm_simulate">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="drbd" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="drbd_last_0" operation_key="drbd_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:u" transition-magic="0:7;1:-1:7:u" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          </lrm_resources>
      </lrm>
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-_feature-set" name="#feature-set" value="3.16.1"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <tickets>
      <ticket_state id="siteA" granted="true"/>
      <ticket_state id="siteB" granted="true"/>
    </tickets>
    <node_state id="rem1" uname="rem1" remote_node="true" in_ccm="true" crm-debug-origin="x">
      <lrm id="rem1">
        <lrm_resources>
          <lrm_resource id="web2" class="ocf" provider="heartbeat" type="apache">
            <lrm_rsc_op id="web2_last_0" operation_key="web2_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:u" transition-magic="0:7;1:-1:7:u" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="web2_last_failure_0" operation_key="web2_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="9:5:0:v" transition-magic="7:5;9:5:0:v" exit-reason="" on_node="rem1" call-id="99" rc-code="5" op-status="7" interval="0" last-rc-change="1795000000" exec-time="1210" queue-time="3"/>
          </lrm_resource>
          <lrm_resource id="ping" class="ocf" provider="pacemaker" type="ping">
            <lrm_rsc_op id="ping_last_0" operation_key="ping_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="u:1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="u:1_last_0" operation_key="u:1_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="drbd" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="drbd_last_0" operation_key="drbd_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:u" transition-magic="0:7;1:-1:7:u" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="plain-docker-0" class="ocf" provider="heartbeat" type="docker">
            <lrm_rsc_op id="plain-docker-0_last_0" operation_key="plain-docker-0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:u" transition-magic="0:0;2:-1:0:u" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="plain-docker-0_monitor_60000" operation_key="plain-docker-0_monitor_60000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:u" transition-magic="0:0;3:-1:0:u" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="60000" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="rem1">
        <instance_attributes id="status-rem1">
          <nvpair id="status-rem1-pingd" name="pingd" value="0"/>
          <nvpair id="status-rem1-_feature-set" name="#feature-set" value="3.16.1"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="guest1" uname="guest1" remote_node="true" in_ccm="true" crm-debug-origin="x">
      <lrm id="guest1">
        <lrm_resources>
          <lrm_resource id="ping" class="ocf" provider="pacemaker" type="ping">
            <lrm_rsc_op id="ping_last_0" operation_key="ping_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:-1:0:u" transition-magic="0:0;1:-1:0:u" exit-reason="" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
            <lrm_rsc_op id="ping_last_failure_0" operation_key="ping_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="9:5:0:v" transition-magic="-1:0;9:5:0:v" exit-reason="" on_node="guest1" call-id="-1" rc-code="0" op-status="-1" interval="0" last-rc-change="1795000000" exec-time="1210" queue-time="3"/>
          </lrm_resource>
          <lrm_resource id="u:0" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="u:0_last_0" operation_key="u:0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:-1:0:u" transition-magic="0:0;1:-1:0:u" exit-reason="" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="u:2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="u:2_last_0" operation_key="u:2_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:-1:0:u" transition-magic="0:0;1:-1:0:u" exit-reason="" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:-1:0:u" transition-magic="0:0;1:-1:0:u" exit-reason="" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:-1:0:u" transition-magic="0:0;1:-1:0:u" exit-reason="" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="drbd" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="drbd_last_0" operation_key="drbd_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:u" transition-magic="0:7;1:-1:7:u" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
          </lrm_resources>
      </lrm>
      <transient_attributes id="guest1">
        <instance_attributes id="status-guest1">
          <nvpair id="status-guest1-pingd" name="pingd" value="200"/>
          <nvpair id="status-guest1-_feature-set" name="#feature-set" value="3.16.1"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="httpd-0" uname="httpd-0" remote_node="true" in_ccm="true" crm-debug-origin="x">
      <lrm id="httpd-0">
        <lrm_resources>
          <lrm_resource id="apache" class="ocf" provider="heartbeat" type="apache">
            <lrm_rsc_op id="apache_last_0" operation_key="apache_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:-1:0:u" transition-magic="0:0;1:-1:0:u" exit-reason="" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="httpd-0">
        <instance_attributes id="status-httpd-0">
          <nvpair id="status-httpd-0-_feature-set" name="#feature-set" value="3.16.1"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="httpd-1" uname="httpd-1" remote_node="true" in_ccm="true" crm-debug-origin="x">
      <lrm id="httpd-1">
        <lrm_resources>
          <lrm_resource id="apache" class="ocf" provider="heartbeat" type="apache">
            <lrm_rsc_op id="apache_last_0" operation_key="apache_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:-1:0:u" transition-magic="0:0;1:-1:0:u" exit-reason="" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1795100000" exec-time="0" queue-time="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="httpd-1">
        <instance_attributes id="status-httpd-1">
          <nvpair id="status-httpd-1-_feature-set" name="#feature-set" value="3.16.1"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
