<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.koi</groupId>
  <artifactId>koi</artifactId>
  <version>0.6.0</version>
  <packaging>pom</packaging>
  <name>koi</name>
  <description>A high-availability cluster manager: at most one master, always.</description>
  <licenses><license><name>Apache-2.0</name></license></licenses>

  <modules>
    <module>testkit</module>
    <module>core</module>
    <module>wire</module>
    <module>config</module>
    <module>services</module>
    <module>node</module>
    <module>etcd</module>
    <module>cli</module>
    <module>drivers/kit</module>
    <module>drivers/postgresql</module>
    <module>drivers/mariadb</module>
    <module>sim</module>
  </modules>

  <properties>
    <!-- The names of local variables would take megabytes of the package. For a debugger, add ",vars". -->
    <maven.compiler.debuglevel>source,lines</maven.compiler.debuglevel>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- The same sources give the same jars, so that the AOT caches named after them can be kept. -->
    <project.build.outputTimestamp>2026-11-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- The names of local variables would enlarge the packages. For a debugger, add vars. -->
    <maven.compiler.debuglevel>source,lines</maven.compiler.debuglevel>
    <!-- Dynamic agents: Jazzer is one. -->
    <tests.jvm>--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED
      -XX:+EnableDynamicAgentLoading -Djazzer.hooks=${tests.instrumented} -XX:+UseSerialGC
      -XX:+UseTransparentHugePages -Xlog:pagesize=off</tests.jvm>
    <!-- Jazzer instruments all classes first, which takes longer than the tests if all that is tried is known. -->
    <tests.instrumented>false</tests.instrumented>
    <!-- The quick tier: a JUnit tag expression, and fewer seeds. -->
    <tests.tags>!slow &amp; !long</tests.tags>
    <koi.quick>true</koi.quick>
    <!-- bin/test runs the simulations beside all other tests, in a Maven of their own. -->
    <maven.test.skip>false</maven.test.skip>
    <tests.skipUnits>${maven.test.skip}</tests.skipUnits>
    <tests.skipSimulations>${maven.test.skip}</tests.skipSimulations>
    <tests.reports>${project.build.directory}/surefire-reports</tests.reports>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <jspecify.version>1.0.1</jspecify.version>
    <protobuf.version>4.37.1</protobuf.version>
    <avaje.version>3.11</avaje.version>
    <picocli.version>4.7.7</picocli.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <netty.version>4.2.22.Final</netty.version>
    <prometheus.version>1.10.0</prometheus.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <jqwik.version>1.10.1</jqwik.version>
    <jazzer.version>0.30.0</jazzer.version>
    <archunit.version>1.5.1</archunit.version>
    <xz.version>1.13</xz.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>dev.koi</groupId><artifactId>core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.koi</groupId><artifactId>wire</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.koi</groupId><artifactId>config</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.koi</groupId><artifactId>services</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.koi</groupId><artifactId>node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.koi</groupId><artifactId>cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.koi</groupId><artifactId>testkit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-javalite</artifactId><version>${protobuf.version}</version></dependency>
      <dependency>
        <groupId>io.avaje</groupId><artifactId>avaje-jsonb</artifactId><version>${avaje.version}</version>
        <exclusions>
          <!-- Drags in an injection framework that nothing here uses, and breaks jdeps. -->
          <exclusion><groupId>io.avaje</groupId><artifactId>avaje-jsonb-inject-plugin</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId><version>${netty.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-bom</artifactId><version>${prometheus.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- All of JUnit in one version: Jazzer asks for the platform of an older one. -->
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><version>${jqwik.version}</version></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><version>${jazzer.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.tukaani</groupId><artifactId>xz</artifactId><version>${xz.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin>
          <!-- Programs read their version from the manifest. -->
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version>
          <configuration>
            <archive>
              <manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest>
              <!-- A jar is then written only when one of its classes or resources has changed. -->
              <addMavenDescriptor>false</addMavenDescriptor>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
          <configuration>
            <!-- For bin/build: what a module runs with, in order. -->
            <includeScope>runtime</includeScope>
            <outputFile>${project.build.directory}/classpath</outputFile>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
          <configuration>
            <!-- Most tests are over before the second JIT compiler pays. -->
            <argLine>${tests.jvm} -XX:TieredStopAtLevel=1</argLine>
            <includes><include>**/*Test.java</include></includes>
            <groups>${tests.tags}</groups>
            <skip>${tests.skipUnits}</skip>
            <runOrder>alphabetical</runOrder>
            <systemPropertyVariables><koi.quick>${koi.quick}</koi.quick></systemPropertyVariables>
            <reportsDirectory>${tests.reports}</reportsDirectory>
            <forkedProcessTimeoutInSeconds>3600</forkedProcessTimeoutInSeconds>
          </configuration>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId><version>5.1.14</version>
          <configuration><protoc>${protobuf.version}</protoc><liteOnly>true</liteOnly></configuration>
          <executions><execution><goals><goal>generate</goal></goals></execution></executions>
        </plugin>
        <plugin><groupId>org.pitest</groupId><artifactId>pitest-maven</artifactId><version>1.30.2</version></plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration><rules><requireMavenVersion><version>3.10</version></requireMavenVersion></rules></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Maven itself may run on 17: what compiles and tests is always a JDK 25. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-toolchains-plugin</artifactId><version>3.3.0</version>
        <executions>
          <execution>
            <goals><goal>select-jdk-toolchain</goal></goals>
            <configuration><version>[25,26)</version></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
        <configuration>
          <!-- Error Prone and NullAway run in bin/lint, beside the tests: here they would triple the time of a build. -->
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <arg>-Xlint:all,-processing</arg>
            <arg>-Werror</arg>
            <!-- Else the first time that a text is put together costs milliseconds, in the middle of a failover. -->
            <arg>-XDstringConcat=inline</arg>
          </compilerArgs>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- For bin/test, after bin/build: nothing is written again, so that several runs can test side by side. -->
      <id>built</id>
      <properties>
        <protobuf.skip>true</protobuf.skip>
        <mdep.skip>true</mdep.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId>
              <configuration><skip>true</skip></configuration>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
              <configuration><skipMain>true</skipMain><skip>true</skip></configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- For bin/lint: what each module's tests run with. -->
      <id>tests</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>test-classpath</id>
                <phase>package</phase>
                <goals><goal>build-classpath</goal></goals>
                <configuration>
                  <includeScope>test</includeScope>
                  <outputFile>${project.build.directory}/test-classpath</outputFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- JAZZER_FUZZ=1 bin/test ScanFuzzTest: looks for new inputs, for a minute. -->
      <id>fuzz</id>
      <activation><property><name>env.JAZZER_FUZZ</name></property></activation>
      <properties><tests.instrumented>true</tests.instrumented></properties>
    </profile>
  </profiles>
</project>
