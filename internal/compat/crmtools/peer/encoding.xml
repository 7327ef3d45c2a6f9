<?xml version="1.0" encoding="klingon"?><primitive id="n1" class="ocf" provider="heartbeat" type="Dummy"/>
