<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config/>
    <nodes/>
    <resources>
      <primitive id="unit" class="systemd" type="cron"/>
      <primitive id="device" class="stonith" type="fence_dummy"/>
    </resources>
    <constraints/>
  </configuration>
  <status/>
</cib>
