<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.koi</groupId><artifactId>koi</artifactId><version>0.6.0</version></parent>
  <artifactId>etcd</artifactId>
  <name>koi etcd</name>
  <description>The daemon's client of etcd. It has a class loader of its own, since its Protobuf is not the daemon's Protobuf Lite.</description>
  <properties>
    <jetcd.version>0.8.7</jetcd.version>
    <grpc.version>1.86.0</grpc.version>
  </properties>
  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <!-- The daemon's class loader supplies these four, and none of their libraries. -->
    <dependency>
      <groupId>dev.koi</groupId><artifactId>node</artifactId><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>dev.koi</groupId><artifactId>config</artifactId><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>dev.koi</groupId><artifactId>wire</artifactId><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>dev.koi</groupId><artifactId>core</artifactId><scope>provided</scope></dependency>
    <dependency>
      <!-- jetcd's messages and stubs, without Vert.x, which only its high-level client needs. -->
      <groupId>io.etcd</groupId><artifactId>jetcd-grpc</artifactId><version>${jetcd.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId><version>${grpc.version}</version></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId><version>${grpc.version}</version></dependency>
    <dependency>
      <groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId><version>${grpc.version}</version>
      <!-- 2.7 MB of Google's API types, which etcd does not use. -->
      <exclusions><exclusion><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- SourceTest in sim reads this module's sources, and needs the list of its libraries. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions><execution><phase>process-classes</phase><goals><goal>build-classpath</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
