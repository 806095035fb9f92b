<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.koi</groupId><artifactId>koi</artifactId><version>0.6.0</version></parent>
  <artifactId>testkit</artifactId>
  <name>koi testkit</name>
  <description>Settings and fixed seeds for the tests of the other modules. Not shipped.</description>
  <dependencies>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>compile</scope></dependency>
  </dependencies>
  <profiles>
    <profile>
      <!-- For bin/lint, which reads this module's class path. -->
      <id>tests</id>
      <dependencies>
        <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version><scope>test</scope></dependency>
        <dependency><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version><scope>test</scope></dependency>
        <dependency><groupId>com.google.googlejavaformat</groupId><artifactId>google-java-format</artifactId><version>2.0.0</version><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
