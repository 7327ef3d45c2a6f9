<!DOCTYPE x [<!ENTITY e "Dummy">]><primitive id="n1" class="ocf" provider="heartbeat" type="&e;"/>
