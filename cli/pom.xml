<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.koi</groupId><artifactId>koi</artifactId><version>0.6.0</version></parent>
  <artifactId>cli</artifactId>
  <name>koi cli</name>
  <description>The command koi.</description>
  <dependencies>
    <dependency><groupId>dev.koi</groupId><artifactId>services</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>dev.koi</groupId><artifactId>testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
