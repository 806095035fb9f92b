<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.koi</groupId><artifactId>koi</artifactId><version>0.6.0</version></parent>
  <artifactId>sim</artifactId>
  <name>koi sim</name>
  <description>Whole daemons on a simulated clock, network, disk and scripts.</description>
  <dependencies>
    <dependency><groupId>dev.koi</groupId><artifactId>node</artifactId></dependency>
    <dependency><groupId>dev.koi</groupId><artifactId>cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <!-- The house reads every module's sources, and so needs what their tests need. -->
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.tukaani</groupId><artifactId>xz</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.koi</groupId><artifactId>testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <configuration><skip>${tests.skipSimulations}</skip></configuration>
        <executions>
          <execution>
            <!-- Each mutant is code that the JVM has never seen, and the rules of the house run once. -->
            <id>default-test</id>
            <configuration><groups>(${tests.tags}) &amp; cold</groups></configuration>
          </execution>
          <execution>
            <!-- Simulated worlds run the same code for long enough that the second JIT compiler pays.
                 With its default inlining it would take as much CPU time as the tests. -->
            <id>simulations</id>
            <goals><goal>test</goal></goals>
            <configuration>
              <groups>(${tests.tags}) &amp; !cold</groups>
              <argLine>${tests.jvm} -XX:MaxInlineLevel=4 -XX:FreqInlineSize=60 -XX:InlineSmallCode=600</argLine>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
