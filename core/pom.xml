<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.koi</groupId><artifactId>koi</artifactId><version>0.6.0</version></parent>
  <artifactId>core</artifactId>
  <name>koi core</name>
  <description>Decides. Pure: no clock, socket, file, thread or random number.</description>
  <properties>
    <!-- The JSON generator of wire needs the variables of compact constructors. -->
    <maven.compiler.debuglevel>source,lines,vars</maven.compiler.debuglevel>
  </properties>
  <dependencies>
    <dependency><groupId>dev.koi</groupId><artifactId>testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
  <profiles>
    <profile>
      <!-- What of this code could be changed without any test noticing; bin/test (all) says how it is run, and for what. Maven itself
           must run on a JDK 25: on 17 PIT finds no test and calls that a success, hence the threshold, in percent. Without the
           properties, which play for seconds with each of the mutants. -->
      <id>mutants</id>
      <properties><mutants>dev.koi.core.*</mutants><unmutated>dev.koi.core.reason.*</unmutated><killed>80</killed>
        <slowTests>dev.koi.core.runner.GroupRunnerPropertyTest</slowTests></properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId><artifactId>pitest-maven</artifactId>
            <configuration>
              <targetClasses><param>${mutants}</param></targetClasses>
              <targetTests><param>dev.koi.core.*</param></targetTests>
              <excludedClasses>${unmutated}</excludedClasses>
              <excludedTestClasses>
                <param>${slowTests}</param>
                <param>dev.koi.core.lease.RivalLeadersTest</param>
              </excludedTestClasses>
              <threads>2</threads>
              <!-- PIT would split the tag expression at its spaces. -->
              <parseSurefireConfig>false</parseSurefireConfig>
              <!-- Most of these JVMs live for seconds. -->
              <jvmArgs><arg>-XX:TieredStopAtLevel=1</arg><arg>-XX:+UseSerialGC</arg></jvmArgs>
              <timestampedReports>false</timestampedReports>
              <outputFormats><param>CSV</param><param>HTML</param></outputFormats>
              <mutationThreshold>${killed}</mutationThreshold>
            </configuration>
            <dependencies>
              <dependency><groupId>org.pitest</groupId><artifactId>pitest-junit5-plugin</artifactId><version>1.2.3</version></dependency>
            </dependencies>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
