<?xml version="1.0" encoding="ISO-8859-1"?>
<primitive id="n1" class="ocf" provider="heartbeat" type="Dummy" description="café"/>
