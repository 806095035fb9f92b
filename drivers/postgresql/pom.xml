<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.koi</groupId><artifactId>koi</artifactId><version>0.6.0</version><relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>drivers-postgresql</artifactId>
  <name>koi PostgreSQL driver</name>
  <description>Carries out the actions of the template postgresql.</description>
  <dependencies>
    <dependency><groupId>dev.koi</groupId><artifactId>drivers-kit</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.avaje</groupId><artifactId>avaje-json-core</artifactId><version>${avaje.version}</version></dependency>
    <dependency><groupId>dev.koi</groupId><artifactId>testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
