<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>koi</short>
  <description>The traffic between the nodes of a koi cluster, on the default node.port.</description>
  <port protocol="udp" port="42012"/>
</service>
