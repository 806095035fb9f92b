<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.koi</groupId><artifactId>koi</artifactId><version>0.6.0</version></parent>
  <artifactId>node</artifactId>
  <name>koi node</name>
  <description>The daemon.</description>
  <dependencies>
    <dependency><groupId>dev.koi</groupId><artifactId>services</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId></dependency>
    <dependency>
      <groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId>
      <!-- Only for exemplars, which koi does not use. -->
      <exclusions>
        <exclusion><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-tracer-otel</artifactId></exclusion>
        <exclusion><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-tracer-otel-agent</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.tukaani</groupId><artifactId>xz</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.koi</groupId><artifactId>testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
