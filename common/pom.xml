<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.pontoon</groupId>
    <artifactId>pontoon</artifactId>
    <version>0.8.0</version>
  </parent>
  <artifactId>common</artifactId>
  <name>Pontoon :: common</name>

  <dependencies>
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <!-- /health, /ready and /metrics, without a thread for each slow client. Nothing is compressed. -->
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId>
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-codec-compression</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
    <!-- BoringSSL, for TLS at a fraction of the JDK's cost. Each of its jars would bring those of all other platforms. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-classes</artifactId></dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope>
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope>
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.protostuff</groupId><artifactId>protostuff-core</artifactId></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-jmx</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId></dependency>
    <!-- Not shipped. The build below extracts only the classes that gossip needs. -->
    <dependency><groupId>io.camunda</groupId><artifactId>zeebe-atomix-cluster</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.camunda</groupId><artifactId>zeebe-atomix-utils</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId></dependency>
    <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId></dependency>
    <dependency><groupId>com.ibm.icu</groupId><artifactId>icu4j</artifactId></dependency>
    <dependency><groupId>com.esotericsoftware</groupId><artifactId>kryo</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>failureaccess</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Every other module waits for this one, so it runs several test classes at a time. Not in a junit-platform.properties: all modules have this one's test classes. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <junit.jupiter.execution.parallel.enabled>true</junit.jupiter.execution.parallel.enabled>
            <junit.jupiter.execution.parallel.mode.classes.default>concurrent</junit.jupiter.execution.parallel.mode.classes.default>
            <junit.jupiter.execution.parallel.config.strategy>fixed</junit.jupiter.execution.parallel.config.strategy>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <!-- The simulated disk, the command sampler and the launcher of Redis are a second artifact: no server needs them, and the tests of node cannot depend on the module of tests. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <configuration><excludes><exclude>io/pontoon/common/env/sim/**</exclude><exclude>io/pontoon/common/command/sample/**</exclude><exclude>io/pontoon/common/testing/**</exclude></excludes></configuration>
          </execution>
          <execution>
            <id>sim</id>
            <goals><goal>jar</goal></goals>
            <configuration>
              <classifier>sim</classifier>
              <includes><include>io/pontoon/common/env/sim/**</include><include>io/pontoon/common/command/sample/**</include><include>io/pontoon/common/testing/**</include></includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- Only Atomix's SWIM and its dependencies are shipped. The jar also has a Raft implementation, with three classes under a non-open licence. -->
            <id>swim</id>
            <phase>process-resources</phase>
            <goals><goal>unpack</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>io.camunda</groupId>
                  <artifactId>zeebe-atomix-cluster</artifactId>
                  <includes>
                    META-INF/maven/**,
                    io/atomix/cluster/BootstrapService.class,
                    io/atomix/cluster/Member*.class,
                    io/atomix/cluster/Node*.class,
                    io/atomix/cluster/discovery/NodeDiscovery*.class,
                    io/atomix/cluster/impl/AddressSerializer.class,
                    io/atomix/cluster/messaging/MessagingService.class,
                    io/atomix/cluster/messaging/UnicastService.class,
                    io/atomix/cluster/protocol/*.class
                  </includes>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.outputDirectory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
