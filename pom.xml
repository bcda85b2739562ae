<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.pontoon</groupId>
  <artifactId>pontoon</artifactId>
  <version>0.8.0</version>
  <packaging>pom</packaging>
  <name>Pontoon</name>

  <modules>
    <module>common</module>
    <module>node</module>
    <module>router</module>
    <module>ops</module>
    <module>tests</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- All versions of the build are defined here and nowhere else. -->
    <netty.version>4.2.22.Final</netty.version>
    <tcnative.version>2.0.87.Final</tcnative.version>
    <protostuff.version>1.8.0</protostuff.version>
    <hash4j.version>0.32.0</hash4j.version>
    <caffeine.version>3.3.1</caffeine.version>
    <atomix.version>8.1.8</atomix.version>
    <kryo.version>5.7.1</kryo.version>
    <guava.version>33.8.0-jre</guava.version>
    <commons-lang3.version>3.22.0</commons-lang3.version>
    <metrics.version>4.2.40</metrics.version>
    <prometheus.version>1.10.0</prometheus.version>
    <picocli.version>4.7.7</picocli.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jline.version>4.7.1</jline.version>
    <gson.version>2.15.0</gson.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <jackson.version>3.3.1</jackson.version>
    <re2j.version>1.8</re2j.version>
    <lucene.version>10.6.1</lucene.version>
    <commons-codec.version>1.23.0</commons-codec.version>
    <roaring.version>2.0.0</roaring.version>
    <icu.version>79.1</icu.version>
    <jts.version>1.20.0</jts.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <jspecify.version>1.0.1</jspecify.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <junit.version>5.14.5</junit.version>
    <archunit.version>1.5.1</archunit.version>
    <jqwik.version>1.10.1</jqwik.version>
    <jedis.version>8.0.2</jedis.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <bucket4j.version>8.19.0</bucket4j.version>
    <redisson.version>4.9.0</redisson.version>
    <spring-data.version>4.2.1</spring-data.version>
    <spring-session.version>4.2.0</spring-session.version>
    <helm.version>0.0.21</helm.version>
    <kubernetes-client.version>8.0.0</kubernetes-client.version>
    <testcontainers.version>2.0.5</testcontainers.version>

    <compiler-plugin.version>3.16.0</compiler-plugin.version>
    <surefire-plugin.version>3.7.0</surefire-plugin.version>
    <toolchains-plugin.version>3.3.0</toolchains-plugin.version>
    <jar-plugin.version>3.5.1</jar-plugin.version>
    <resources-plugin.version>3.5.0</resources-plugin.version>
    <dependency-plugin.version>3.11.0</dependency-plugin.version>
    <clean-plugin.version>3.5.0</clean-plugin.version>
    <enforcer-plugin.version>3.8.0</enforcer-plugin.version>
    <exec-plugin.version>3.8.1</exec-plugin.version>
    <cyclonedx-plugin.version>2.9.3</cyclonedx-plugin.version>
    <error-prone.version>2.54.0</error-prone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <!-- The data-flow libraries that these versions of Error Prone and NullAway name in their POMs. -->
    <dataflow-errorprone.version>3.41.0-eisop1</dataflow-errorprone.version>
    <dataflow-nullaway.version>4.3.1</dataflow-nullaway.version>
    <google-java-format.version>2.0.0</google-java-format.version>

    <!-- Tests with these tags run only with `mvn verify -Plong`. Other builds also run only every n-th mutation variant. -->
    <tests.left.out>long</tests.left.out>
    <!-- The tag and the classes of the tests that run after packaging. Naming the classes saves a JVM in each module that has none. -->
    <tests.whole>smoke</tests.whole>
    <tests.whole.classes>**/*SmokeTest.java</tests.whole.classes>
    <!-- Surefire's defaults would leave out the property tests. -->
    <tests.classes>**/*Test.java,**/*Properties.java</tests.classes>
    <maven.test.skip>false</maven.test.skip>
    <tests.of.units.left.out>${maven.test.skip}</tests.of.units.left.out>
    <lint.skip>true</lint.skip>
    <lint.tools.skip>false</lint.tools.skip>
    <!-- Long parts that run the same classes for minutes set this to 4, which adds the optimizing compiler. -->
    <tests.jit.level>1</tests.jit.level>
    <variants.turns>150</variants.turns>
    <!-- The share of their tries that the classes named *Properties run, and the numbers of simulated clusters and Raft groups. Each build draws new ones. -->
    <properties.percent>10</properties.percent>
    <sim.cluster.worlds>14</sim.cluster.worlds>
    <sim.raft.worlds>250</sim.raft.worlds>

    <!-- The file with the JVM options that the libraries need, shared by the tests and ops/pontoon. -->
    <jvm.flags>@${maven.multiModuleProjectDirectory}/ops/jvm/libraries.options</jvm.flags>
    <tests.pages/>
    <!-- Extra JVM options for the processes that tests start, and their class archive, which the tests module creates. -->
    <process.flags>-XX:TieredStopAtLevel=1 -XX:-UseZGC -XX:+UseSerialGC -XX:-UseCompressedOops</process.flags>
    <process.classes>${maven.multiModuleProjectDirectory}/tests/target/classes.jsa</process.classes>
    <!-- Where .ci/install puts programs at named versions. -->
    <test.servers>${user.home}/.cache/pontoon/servers</test.servers>
    <!-- The tests' random seed; written by ops/test-seed. -->
    <test.seed.flag>@${maven.multiModuleProjectDirectory}/target/test-seed.options</test.seed.flag>
    <!-- The heap of the tests' JVM and its number of concurrent classes; written by ops/test-jvm. -->
    <test.jvm.flags>@${maven.multiModuleProjectDirectory}/target/test-jvm/${project.artifactId}.options</test.jvm.flags>
    <test.heap.flag/>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.pontoon</groupId><artifactId>common</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.pontoon</groupId><artifactId>common</artifactId><version>${project.version}</version><classifier>sim</classifier></dependency>
      <dependency><groupId>io.pontoon</groupId><artifactId>node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.pontoon</groupId><artifactId>router</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.pontoon</groupId><artifactId>ops</artifactId><version>${project.version}</version></dependency>

      <!-- All sockets. -->
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- BoringSSL. Netty's BOM can lag behind its releases; the classes and the native libraries must match. -->
      <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-classes</artifactId><version>${tcnative.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${tcnative.version}</version><classifier>linux-x86_64</classifier></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${tcnative.version}</version><classifier>linux-aarch_64</classifier></dependency>
      <!-- Peer messages off the data path and stored metadata. -->
      <dependency><groupId>io.protostuff</groupId><artifactId>protostuff-core</artifactId><version>${protostuff.version}</version></dependency>
      <!-- XXH3, the hash of DIGEST and XADD IDMPAUTO. -->
      <dependency><groupId>com.dynatrace.hash4j</groupId><artifactId>hash4j</artifactId><version>${hash4j.version}</version></dependency>
      <!-- The router's caches. -->
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${caffeine.version}</version></dependency>
      <!-- Membership by gossip: Atomix's SWIM, as maintained by Camunda. Releases from 8.3 on contain code under a non-open licence. -->
      <dependency>
        <groupId>io.camunda</groupId><artifactId>zeebe-atomix-cluster</artifactId><version>${atomix.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>io.camunda</groupId><artifactId>zeebe-atomix-utils</artifactId><version>${atomix.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <!-- Serializes Atomix's messages. It deserializes only registered classes. -->
      <dependency><groupId>com.esotericsoftware</groupId><artifactId>kryo</artifactId><version>${kryo.version}</version></dependency>
      <!-- Atomix's collections and pairs. -->
      <dependency>
        <groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>failureaccess</artifactId><version>1.0.3</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>${commons-lang3.version}</version></dependency>
      <!-- Metrics registry, and its JMX reporter. -->
      <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>${metrics.version}</version></dependency>
      <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-jmx</artifactId><version>${metrics.version}</version></dependency>
      <!-- Metrics as Prometheus text. -->
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${prometheus.version}</version></dependency>
      <!-- Command line. -->
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <!-- The percentiles of pontoon bench; no server loads it. -->
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <!-- Line editing in pontoon cli; no server loads it. -->
      <dependency><groupId>org.jline</groupId><artifactId>jline-reader</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-terminal-ffm</artifactId><version>${jline.version}</version></dependency>
      <!-- All JSON except stored documents. Each process reads the command table as it starts, five times as fast as with the YAML library. -->
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
      <!-- Configuration files. -->
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>${snakeyaml-engine.version}</version></dependency>
      <!-- Tests only: an independent JSON parser and CBOR encoder, with which Pontoon's own are compared. -->
      <dependency><groupId>tools.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency>
        <groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-cbor</artifactId><version>${jackson.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <!-- Regular expressions in JSONPath filters, in linear time. Logged writes use them, so the version must keep its Unicode tables; 1.9 has others. -->
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <!-- Search: Snowball stemmers, Double Metaphone, and sets of matching documents. -->
      <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId><version>${lucene.version}</version></dependency>
      <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId><version>${commons-codec.version}</version></dependency>
      <dependency><groupId>org.roaringbitmap</groupId><artifactId>RoaringBitmap</artifactId><version>${roaring.version}</version></dependency>
      <!-- Search: Chinese words and Unicode's case folding; the relations of GEOSHAPE polygons. -->
      <dependency><groupId>com.ibm.icu</groupId><artifactId>icu4j</artifactId><version>${icu.version}</version></dependency>
      <dependency><groupId>org.locationtech.jts</groupId><artifactId>jts-core</artifactId><version>${jts.version}</version></dependency>
      <!-- S3 for archives and dumps, and STS for web identity tokens. Only ops uses them, through the JDK's HTTP client. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${aws-sdk.version}</version></dependency>
      <!-- Nullness annotations. -->
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>

      <!-- JUnit stays at 5, because jqwik's engine is built for its platform. -->
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- Checks the architecture rules. -->
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version><scope>test</scope></dependency>
      <!-- Property tests against models. -->
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><version>${jqwik.version}</version><scope>test</scope></dependency>
      <!-- Unmodified Redis clients, run against the router. -->
      <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><version>${jedis.version}</version><scope>test</scope></dependency>
      <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><version>${lettuce.version}</version><scope>test</scope></dependency>
      <!-- Java's collections on a Redis, run against the router. -->
      <dependency><groupId>org.redisson</groupId><artifactId>redisson</artifactId><version>${redisson.version}</version><scope>test</scope></dependency>
      <!-- A rate limiter made of scripts, run against the router. -->
      <dependency><groupId>com.bucket4j</groupId><artifactId>bucket4j_jdk17-lettuce</artifactId><version>${bucket4j.version}</version><scope>test</scope></dependency>
      <!-- Spring's templates and transactions, run against the router. -->
      <dependency><groupId>org.springframework.data</groupId><artifactId>spring-data-redis</artifactId><version>${spring-data.version}</version><scope>test</scope></dependency>
      <!-- Sessions of web applications, kept in a cluster while it changes. -->
      <dependency><groupId>org.springframework.session</groupId><artifactId>spring-session-data-redis</artifactId><version>${spring-session.version}</version><scope>test</scope></dependency>
      <!-- Helm as a library, so that the chart's tests need only Maven. -->
      <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><version>${helm.version}</version><scope>test</scope></dependency>
      <!-- Kubernetes resource types, and a client for the tests on a real cluster. -->
      <dependency>
        <groupId>io.fabric8</groupId><artifactId>kubernetes-client</artifactId><version>${kubernetes-client.version}</version><scope>test</scope>
        <exclusions><exclusion><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-vertx-5</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-jdk</artifactId><version>${kubernetes-client.version}</version><scope>test</scope></dependency>
      <!-- Runs the image in containers on separate networks. -->
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><version>${testcontainers.version}</version><scope>test</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>${exec-plugin.version}</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>${jar-plugin.version}</version>
          <!-- Each jar records its version, which members report to each other. -->
          <configuration><archive><manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest></archive></configuration>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>${resources-plugin.version}</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>${dependency-plugin.version}</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>${clean-plugin.version}</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${compiler-plugin.version}</version>
          <configuration>
            <release>${maven.compiler.release}</release>
            <fork>true</fork>
            <proc>none</proc>
            <!-- Error Prone runs in ops/lint: here it would more than double the time of each of ten compilations. -->
            <compilerArgs>
              <arg>-Xlint:all,-processing,-serial,-incubating</arg>
              <arg>--add-modules=jdk.incubator.vector</arg>
              <arg>-Werror</arg>
              <!-- The launcher of javac starts with a heap of 8 MB, which costs many full collections. -->
              <arg>-J-Xms400m</arg>
              <arg>-J-XX:+UseSerialGC</arg>
              <arg>-J-XX:TieredStopAtLevel=1</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire-plugin.version}</version>
          <configuration>
            <!-- Use only the C1 compiler, because most tests end before C2's work pays off. That includes the simulations.
                 The serial collector saves a sixth of their processor time. The code cache is as large as with both compilers: each variant loads all classes anew.
                 Netty tracks every buffer for leaks, but takes no stack trace at each read and write, because that slows tests with sockets. LeakCheck fails the run for a leak. -->
            <argLine>${jvm.flags} ${test.seed.flag} ${test.jvm.flags} ${test.heap.flag} -ea -Xms1g -XX:+UseSerialGC ${tests.pages} -XX:TieredStopAtLevel=${tests.jit.level} -XX:ReservedCodeCacheSize=240m -Dio.netty.leakDetection.level=paranoid -Dio.netty.leakDetection.acquireAndReleaseOnly=true -Dio.netty.customResourceLeakDetector=io.pontoon.common.leak.RecordedLeaks</argLine>
            <includes><include>${tests.classes}</include></includes>
            <trimStackTrace>false</trimStackTrace>
            <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
            <systemPropertyVariables>
              <variants.turns>${variants.turns}</variants.turns>
              <properties.percent>${properties.percent}</properties.percent>
              <sim.cluster.worlds>${sim.cluster.worlds}</sim.cluster.worlds>
              <sim.raft.worlds>${sim.raft.worlds}</sim.raft.worlds>
            </systemPropertyVariables>
            <!-- The processes that tests start also use only C1, or most of their work would be compiling. Their collector does nothing
                 in an idle process, whereas ZGC wakes about a hundred times per second. Their classes come from an archive that the tests module creates. -->
            <environmentVariables>
              <PONTOON_JAVA_OPTS>${process.flags} -XX:SharedArchiveFile=${process.classes} -Xlog:cds*=off,aot*=off</PONTOON_JAVA_OPTS>
              <!-- Puts Redis 7.0 first on the PATH, in case the system has another version. -->
              <PATH>${test.servers}/bin${path.separator}${env.PATH}</PATH>
              <!-- Disables Testcontainers' helper containers, whose images would come from a registry. The tests clean up themselves. -->
              <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
              <TESTCONTAINERS_CHECKS_DISABLE>true</TESTCONTAINERS_CHECKS_DISABLE>
            </environmentVariables>
            <!-- This directory has the configuration that makes the property tests of all modules use that seed. -->
            <additionalClasspathElements>
              <additionalClasspathElement>${maven.multiModuleProjectDirectory}/common/target/test-classes</additionalClasspathElement>
            </additionalClasspathElements>
            <properties>
              <!-- Disables jqwik's database of earlier failures, so that a run depends only on the sources. -->
              <configurationParameters>
                junit.jupiter.extensions.autodetection.enabled = true
                junit.jupiter.extensions.autodetection.include = io.pontoon.*
                jqwik.reporting.onlyfailures = true
                jqwik.database =
              </configurationParameters>
            </properties>
          </configuration>
          <executions>
            <execution>
              <id>default-test</id>
              <configuration>
                <skip>${tests.of.units.left.out}</skip>
                <excludedGroups>integration,kubernetes,${tests.left.out}</excludedGroups>
              </configuration>
            </execution>
            <execution>
              <!-- Whole clusters, simulated and real. They start the jars, so they run after packaging. -->
              <id>integration</id>
              <phase>integration-test</phase>
              <goals><goal>test</goal></goals>
              <configuration>
                <includes combine.self="override"><include>${tests.whole.classes}</include></includes>
                <groups>${tests.whole}</groups>
                <excludedGroups>${tests.left.out}</excludedGroups>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${enforcer-plugin.version}</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Pontoon needs Maven 3.10 or newer: https://maven.apache.org/download.cgi</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The formatter must read Java 25, so it runs on the JDK that compiles and not inside Maven. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>formatter</id>
            <phase>verify</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <skip>${lint.tools.skip}</skip>
              <artifactItems>
                <artifactItem>
                  <groupId>com.google.googlejavaformat</groupId>
                  <artifactId>google-java-format</artifactId>
                  <version>${google-java-format.version}</version>
                  <classifier>all-deps</classifier>
                  <destFileName>google-java-format.jar</destFileName>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/formatter</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <inherited>false</inherited>
        <executions>
          <execution>
            <!-- Runs before the toolchain is chosen. If there is no suitable JDK, it prints how to get one. -->
            <id>find-jdk</id>
            <phase>validate</phase>
            <goals><goal>exec</goal></goals>
            <configuration><executable>${project.basedir}/ops/find-jdk</executable></configuration>
          </execution>
          <execution>
            <id>detach-jars</id>
            <phase>validate</phase>
            <goals><goal>exec</goal></goals>
            <configuration><executable>${project.basedir}/ops/detach-jars</executable></configuration>
          </execution>
          <execution>
            <id>test-seed</id>
            <phase>validate</phase>
            <goals><goal>exec</goal></goals>
            <configuration><executable>${project.basedir}/ops/test-seed</executable></configuration>
          </execution>
          <execution>
            <id>test-jvm</id>
            <phase>validate</phase>
            <goals><goal>exec</goal></goals>
            <configuration><executable>${project.basedir}/ops/test-jvm</executable></configuration>
          </execution>
          <execution>
            <id>format</id>
            <phase>verify</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <skip>${lint.skip}</skip>
              <executable>${project.basedir}/ops/format</executable>
              <arguments><argument>--check</argument></arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Maven may run on an older JDK: compile and test on an installed 25. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>${toolchains-plugin.version}</version>
        <executions>
          <execution>
            <goals><goal>select-jdk-toolchain</goal></goals>
            <configuration><version>[25,)</version><useJdk>Never</useJdk></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Enables huge pages, as ops/jvm/pages does for servers. The option exists only on Linux. -->
      <id>huge-pages</id>
      <activation><file><exists>/sys/kernel/mm/transparent_hugepage/enabled</exists></file></activation>
      <properties><tests.pages>-XX:+UseTransparentHugePages -Xlog:pagesize=off</tests.pages></properties>
    </profile>
    <profile>
      <id>own-servers</id>
      <activation><property><name>env.PONTOON_TEST_SERVERS</name></property></activation>
      <properties><test.servers>${env.PONTOON_TEST_SERVERS}</test.servers></properties>
    </profile>
    <profile>
      <!-- -Dtest=NAME also finds an integration test. The profiles below override this one. -->
      <id>named-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <tests.whole>integration</tests.whole>
        <tests.whole.classes>${tests.classes}</tests.whole.classes>
      </properties>
    </profile>
    <profile>
      <!-- Everything that a change must pass, in one build. -->
      <id>full</id>
      <properties>
        <tests.whole>integration</tests.whole>
        <tests.whole.classes>${tests.classes}</tests.whole.classes>
        <lint.skip>false</lint.skip>
      </properties>
    </profile>
    <profile>
      <!-- The tests of "full" that a plain `mvn verify` has not run. .ci/run uses it, and runs lint and the format check beside it. -->
      <id>rest</id>
      <properties>
        <tests.whole>integration</tests.whole>
        <tests.whole.classes>${tests.classes}</tests.whole.classes>
        <tests.left.out>long,smoke</tests.left.out>
        <tests.of.units.left.out>true</tests.of.units.left.out>
        <!-- Copying the tools again would break the checks that have them open. -->
        <lint.tools.skip>true</lint.tools.skip>
      </properties>
    </profile>
    <profile>
      <!-- All tests, including those that take long or need a quiet machine. -->
      <id>long</id>
      <properties>
        <tests.whole>integration</tests.whole>
        <tests.whole.classes>${tests.classes}</tests.whole.classes>
        <tests.left.out>none</tests.left.out>
        <variants.turns>1</variants.turns>
        <properties.percent>100</properties.percent>
        <sim.cluster.worlds>80</sim.cluster.worlds>
        <sim.raft.worlds>500</sim.raft.worlds>
        <!-- The model of a thousand nodes alone needs more than the 1 GB that two processors get. -->
        <test.heap.flag>-Xmx4g</test.heap.flag>
      </properties>
    </profile>
    <profile>
      <!-- The chart on the Kubernetes that KUBECONFIG names, and nothing else; see charts/pontoon/README.md. -->
      <id>kubernetes</id>
      <properties>
        <tests.whole>kubernetes</tests.whole>
        <tests.whole.classes>${tests.classes}</tests.whole.classes>
        <tests.of.units.left.out>true</tests.of.units.left.out>
      </properties>
    </profile>
  </profiles>
</project>
