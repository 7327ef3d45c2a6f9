<primitive id="n1" class="ocf" provider="heartbeat" type="Dummy"/>
