<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>koi API</short>
  <description>koi's HTTP API, metrics and dashboard, on the default port of api.listen.</description>
  <port protocol="tcp" port="4280"/>
</service>
